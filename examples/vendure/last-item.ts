// Two guests who have the last mug in their carts pay at the same time.
import { defineJourney } from 'seamproof';
import base from './target.ts';

export default base;

export const lastItem = defineJourney({
  name: 'last-item',
  async run(t) {
    await t.sql('database', 'update stock_level set "stockOnHand" = "stockAllocated" + 1');
    const customer = async (who: string) => {
      let token = '';
      const gql = async (name: string, body: string) => {
        const r = await t.fetch('/shop-api', {
          method: 'POST',
          credentials: 'omit',
          headers: token ? { authorization: `Bearer ${token}` } : {},
          json: { operationName: name, query: `mutation ${name} { ${body} { __typename } }` },
        });
        token = r.headers.get('vendure-auth-token') ?? token;
      };
      await gql('AddItem', 'addItemToOrder(productVariantId: 1, quantity: 1)');
      await gql(
        'SetCustomer',
        `setCustomerForOrder(input: { emailAddress: "${t.id(who)}@shop.example", firstName: "Ann", lastName: "Lee" })`,
      );
      await gql('SetAddress', 'setOrderShippingAddress(input: { streetLine1: "Main St 1", countryCode: "DE" })');
      await gql('SetShipping', 'setOrderShippingMethod(shippingMethodId: [1])');
      return async () => {
        await gql('ToPayment', 'transitionOrderToState(state: "ArrangingPayment")');
        await gql('Pay', 'addPaymentToOrder(input: { method: "card", metadata: {} })');
      };
    };
    await t.race({ ann: await customer('ann'), bob: await customer('bob') });
  },
});
