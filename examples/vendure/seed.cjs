const { bootstrap } = require('@vendure/core');
const { populate } = require('@vendure/core/cli');
const { config } = require('./vendure-config.cjs');
populate(
  () => bootstrap({ ...config, dbConnectionOptions: { ...config.dbConnectionOptions, synchronize: true } }),
  {
    defaultLanguage: 'en',
    defaultZone: 'Europe',
    countries: [{ name: 'Germany', code: 'DE', zone: 'Europe' }],
    taxRates: [{ name: 'Standard Tax', percentage: 20 }],
    shippingMethods: [{ name: 'Standard', price: 500 }],
    paymentMethods: [
      { name: 'card', handler: { code: 'card', arguments: [] } },
      {
        name: 'stripe',
        handler: {
          code: 'stripe',
          arguments: [
            { name: 'apiKey', value: 'sk_test_only' },
            { name: 'webhookSecret', value: 'whsec_test_only' },
          ],
        },
      },
    ],
    collections: [],
  },
  `${__dirname}/products.csv`,
)
  .then((app) => app.close())
  .then(
    () => process.exit(0),
    (e) => {
      console.error(e);
      process.exit(1);
    },
  );
