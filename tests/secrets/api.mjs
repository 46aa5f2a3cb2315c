/** Charges again if a response is lost, and is careless with its secrets. Each has `SECRET` in it. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { API_KEY_MAPS, CHAT_WEBHOOK_URL, PORT, PROVIDER, SHOP, STRIPE_KEY } = process.env;

console.log(`starting with ${STRIPE_KEY}`);
if (SHOP === 'SECRETrevoked') throw new Error(`${SHOP} is refused`);

createServer(async (request, response) => {
  if (request.method === 'GET') return response.end();
  const { order } = await json(request);
  if (request.url.startsWith('/login')) return response.writeHead(409).end('{"token":"SECRETsession"}');
  console.log(`charging ${order} with ${SHOP}`);
  const body = JSON.stringify({ order, note: STRIPE_KEY, password: 'SECRETpassword' });
  const headers = { authorization: `Basic ${btoa(`${STRIPE_KEY}:`)}` };
  const charge = () => fetch(`${PROVIDER}/accounts/${STRIPE_KEY}/charges`, { method: 'POST', headers, body });
  await charge()
    .catch(charge)
    .catch(() => undefined);
  await fetch(`${CHAT_WEBHOOK_URL}/${API_KEY_MAPS}`).catch(() => undefined);
  return response.end();
}).listen(Number(PORT), '127.0.0.1');
