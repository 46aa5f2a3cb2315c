// POST /cart/ID stores a cart, and POST /pay/ID charges. The scripts beside it stand for end-to-end tests.
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** Whether Redis has answered. */
function redis(...words) {
  return new Promise((resolve) => {
    const socket = connect(6379, 'cache').on('error', () => {});
    socket.setTimeout(500, () => socket.destroy()).on('close', () => resolve(false));
    socket.once('data', () => {
      resolve(true);
      socket.end();
    });
    socket.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
  });
}

const charge = () => redis('INCRBY', 'revenue', '12');
const routes = {
  cart: (id) => redis('SET', `cart:${id}`, 'full'),
  // The bug: a blind retry.
  pay: async () => (await charge()) || charge(),
  newsletter: (id) => redis('SET', `reader:${id}`, 'yes').then(() => sleep(1000, true)),
  static: () => true,
};

createServer(async ({ url }, response) => {
  const [, route, id] = url.split('/');
  if (!routes[route]) return response.writeHead(404).end();
  response.writeHead((await routes[route](id)) ? 200 : 503).end();
}).listen(8080);
