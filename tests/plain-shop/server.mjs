// A shop with a catalogue and without idempotency keys. It answers a placement with a Location alone.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { HOST, PORT, FORGETS } = process.env;
const orders = new Map();
let lastId = 0;

createServer(async (request, response) => {
  if (request.method === 'POST') {
    const items = await json(request);
    const id = ++lastId;
    if (String(id) !== FORGETS) orders.set(`/orders/${id}`, { id, state: 'paid', cents: 199 * items.length });
    response.writeHead(201, { location: `/orders/${id}` }).end();
  } else {
    const found = request.url === '/orders' ? [...orders.values()] : orders.get(request.url);
    response.writeHead(found === undefined ? 404 : 200).end(JSON.stringify(found));
  }
}).listen(Number(PORT), HOST);
