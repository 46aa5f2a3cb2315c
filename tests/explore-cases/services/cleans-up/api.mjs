// POST /accounts/ID charges, and DELETE closes the account. BUG names the one that retries blindly.
import { createServer } from 'node:http';
import { connect } from 'node:net';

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

const { BUG } = process.env;
const retried = async (...words) => (await redis(...words)) || redis(...words);
const routes = {
  POST: (id) => retried(BUG === 'pay' ? 'INCRBY' : 'SET', `paid:${id}`, '12'),
  // Notes the visit, responds, and closes the account a moment later.
  PATCH: (id) => setTimeout(() => retried('DEL', `paid:${id}`), 300) && retried('SET', 'visited', 'yes'),
  DELETE: async (id) =>
    (await retried('DEL', `paid:${id}`)) && (BUG !== 'close' || retried('INCRBY', 'refunded', '12')),
};

createServer(async ({ method, url }, response) => {
  if (!routes[method]) return response.writeHead(404).end();
  response.writeHead((await routes[method](url.split('/')[2])) ? 200 : 503).end();
}).listen(8080);
