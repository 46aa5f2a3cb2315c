/** The least that `shop` can be told, with a request to place an order and a function to read it. */
import { fileURLToPath } from 'node:url';
import { defineTarget, shop } from 'seamproof';

export default defineTarget({
  name: 'plain-shop',
  nodes: { api: 1 },
  ready: '/orders',
  options: { forgets: { default: 0, description: 'The id of an order that the shop acknowledges and loses.' } },
  start: (_node, { host, port }, { targetOptions }) => ({
    argv: ['node', fileURLToPath(new URL('server.mjs', import.meta.url))],
    env: { HOST: host, PORT: String(port), FORGETS: String(targetOptions['forgets']) },
  }),
  ...shop({
    place: ({ items }) => ({ method: 'POST', path: '/orders', body: items }),
    order: (body, { headers }) => body ?? { id: headers['location']?.split('/').at(-1), state: 'new', cents: null },
    states: { new: 'PENDING', paid: 'CONFIRMED' },
    records: {
      orders: async (addresses) => (await (await fetch(`${addresses.get('api-1')}/orders`)).json()) as object[],
    },
  }),
  operations: {
    'read-order': async ({ key }, { url }) => {
      const { cents } = (await (await fetch(`${url}/orders/${key}`)).json()) as { cents: number };
      return { orderId: key, status: 'CONFIRMED', amountCents: cents };
    },
  },
});
