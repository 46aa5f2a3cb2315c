// POST /ROUTE/ID. Three routes have a bug that no status shows.
import { createServer } from 'node:http';
import Redis from 'ioredis';

const redis = new Redis('redis://cache', { autoResendUnfulfilledCommands: false, commandTimeout: 2000 });
redis.on('error', () => {});
const stored = (key) => redis.set(key, 'yes').then(Boolean, () => false);

const routes = {
  cart: async (id) => [(await stored(`cart:${id}`)) ? 200 : 503],
  async order(id) {
    if (!(await redis.exists(`cart:${id}`))) return [409];
    return [(await stored(`order:${id}`)) ? 200 : 503];
  },
  // The write may have taken effect.
  book: async (id) => [200, { success: await stored(`seat:${id}`) }],
  // A retry counts too.
  async earn(id) {
    let points = 1;
    while (!(await stored(`member:${id}`))) points += 1;
    return [200, { points }];
  },
  // Nobody asks whether there is a cart.
  ship: async (id) => [(await stored(`shipment:${id}`)) ? 200 : 503],
};

createServer(async ({ url }, response) => {
  const [, route, id] = url.split('/');
  const [status, body] = (await routes[route]?.(id).catch(() => [503])) ?? [404];
  response.writeHead(status).end(JSON.stringify(body));
}).listen(8080);
