// One GET confirms an order, one fills a cache, and one never answers.
import { createServer } from 'node:http';
import Redis from 'ioredis';

const store = new Redis('redis://store').on('error', () => {});
const routes = {
  orders: (id) => store.hsetnx(`order:${id}`, 'state', 'new'),
  confirm: (id) => store.hset(`order:${id}`, 'state', 'confirmed'),
  async show(id) {
    if (!(await store.get(`page:${id}`))) await store.set(`page:${id}`, await store.hget(`order:${id}`, 'state'));
  },
};

createServer(async (request, response) => {
  const [, name, id] = request.url.split('/');
  try {
    await routes[name](id);
    response.end();
  } catch {
    response.destroy();
  }
}).listen(8080);
