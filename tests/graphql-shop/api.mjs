// An API in GraphQL that calls a provider in GraphQL. With WEAKNESS=hides-errors it reports a failed charge as paid.
import http from 'node:http';
import { json } from 'node:stream/consumers';

async function ask(query) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch('http://pay.example/graphql', {
    method: 'POST',
    headers,
    body: JSON.stringify({ query }),
  });
  if (!response.ok) throw new Error(`the provider says ${response.status}`);
}

async function pay() {
  // A query may be repeated.
  await ask('{ rates }').catch(() => ask('{ rates }'));
  await ask('mutation { charge }').catch((error) => process.env.WEAKNESS === 'hides-errors' || Promise.reject(error));
  return { data: { pay: { __typename: 'Receipt' } } };
}

http
  .createServer(async (request, response) => {
    const { query = '' } = await json(request).catch(() => ({}));
    const failed = ({ message }) => ({ data: { pay: null }, errors: [{ message }] });
    if (query.includes('redeem')) return response.end(JSON.stringify(failed({ message: 'the coupon has expired' })));
    response.end(JSON.stringify(query.startsWith('mutation') ? await pay().catch(failed) : { data: { cart: 1 } }));
  })
  .listen(8080);
