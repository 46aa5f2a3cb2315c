// A shop of one process. Each order says which mistake the shop is to make with it, so one system serves all tests.

import { randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { HOST, PORT, PAY_URL, DATA_DIR } = process.env;
if (existsSync(`${DATA_DIR}/slow`)) await new Promise((resolve) => setTimeout(resolve, 13_000));
const paid = new Set();

async function charge(customer, { mistake }) {
  for (let attempt = 1; attempt <= 3; attempt += 1) {
    const isAnonymous = mistake === 'anonymous';
    const response = await fetch(`${PAY_URL}/charges`, {
      method: 'POST',
      headers: {
        'idempotency-key': ['fresh-key', 'anonymous', 'impatient'].includes(mistake) ? randomUUID() : customer,
      },
      body: JSON.stringify(isAnonymous ? {} : { customer }),
      signal: AbortSignal.timeout(mistake === 'impatient' ? 200 : 60_000),
    }).catch(() => undefined);
    if (response?.ok) return true;
    console.log(`attempt ${attempt} to charge ${customer} failed`);
    if (mistake === 'late-charge') setTimeout(charge, 2500, customer, { mistake: 'fresh-key' });
    if (mistake === 'refuses') break;
  }
  return false;
}

const routes = {
  'POST /login': (_, { user }) => [204, { 'set-cookie': `user=${user}; Secure; HttpOnly; Domain=shop.example` }],
  async 'POST /checkout'(customer, order) {
    if (customer === undefined) return [401];
    if (order.mistake === 'slow-start') writeFileSync(`${DATA_DIR}/slow`, '');
    if (!(await charge(customer, order))) return [order.mistake === 'refuses' ? 402 : 503];
    return [303, { location: '/order' }];
  },
  'POST /paid'(_, { customer }) {
    paid.add(customer);
    return [204];
  },
  'GET /order': (customer) => [200, {}, { customer, isPaid: paid.has(customer) }],
};

createServer(async (request, response) => {
  const customer = /user=(\w+)/.exec(request.headers.cookie ?? '')?.[1];
  const route = routes[`${request.method} ${request.url}`];
  const [status, headers, body] = (await route?.(customer, await json(request).catch(() => ({})))) ?? [404];
  response.writeHead(status, headers).end(JSON.stringify(body));
}).listen(PORT, HOST);
