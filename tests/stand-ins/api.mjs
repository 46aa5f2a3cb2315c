/** A set. It pays for each element, and adds it when the provider's webhook reports the charge. */
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const charges = new Map();
const paid = new EventEmitter();
const providers = ['https://pay.example', 'http://pay.example', 'https://pay.example:8443'];

async function add(value) {
  const reported = once(paid, String(value));
  const headers = { 'idempotency-key': `add-${value}`, authorization: 'Bearer live-credential' };
  const charge = () => fetch(`${providers[value % 3]}/charges`, { method: 'POST', headers, body: String(value) });
  await (await charge().catch(charge).catch(charge)).text();
  await reported;
}

async function respond(request) {
  if (request.method === 'GET') return [...charges.values()];
  const body = await json(request);
  if (request.url === '/set') return add(body);
  charges.set(body.id, body.value);
  return paid.emit(String(body.value));
}

await fetch('https://mail.example').catch(() => undefined);
createServer((request, response) => {
  respond(request).then(
    (result) => response.end(JSON.stringify(result ?? {})),
    () => response.writeHead(503).end(),
  );
}).listen(8080);
