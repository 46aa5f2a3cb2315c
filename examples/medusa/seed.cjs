// A region, a key for the storefront, and one digital product. The target reads their ids from seeded.json.
const flows = require('@medusajs/medusa/core-flows');
exports.default = async ({ container }) => {
  const run = async (name, input) => (await flows[`${name}Workflow`](container).run({ input })).result;
  const [channel] = await run('createSalesChannels', { salesChannelsData: [{ name: 'Web' }] });
  const [region] = await run('createRegions', {
    regions: [{ name: 'Europe', currency_code: 'eur', countries: ['de'], payment_providers: ['pp_system_default'] }],
  });
  const [key] = await run('createApiKeys', { api_keys: [{ title: 'Web', type: 'publishable', created_by: '' }] });
  await run('linkSalesChannelsToApiKey', { id: key.id, add: [channel.id] });
  const variants = [
    {
      title: 'PDF',
      manage_inventory: false,
      options: { Format: 'PDF' },
      prices: [{ amount: 10, currency_code: 'eur' }],
    },
  ];
  const [book] = await run('createProducts', {
    products: [
      {
        title: 'Book',
        status: 'published',
        options: [{ title: 'Format', values: ['PDF'] }],
        variants,
        sales_channels: [{ id: channel.id }],
      },
    ],
  });
  require('node:fs').writeFileSync(
    'seeded.json',
    JSON.stringify({ key: key.token, region: region.id, variant: book.variants[0].id }),
  );
};
