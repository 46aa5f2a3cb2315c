// A shop of four forms. With MISTAKE=pays-again, a payment is booked once more if Redis doesn't answer.
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

const forms = ['account', 'newsletter', 'review', 'payment'];

const redis = (...words) =>
  new Promise((done) => {
    const socket = connect(6379, 'redis');
    socket.on('error', () => done(false)).on('close', () => done(false));
    socket.setTimeout(500, () => socket.destroy());
    socket.once('data', () => {
      done(true);
      socket.end();
    });
    socket.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
  });

function save(form, name) {
  const paysAgain = form === 'payment' && process.env.MISTAKE === 'pays-again';
  const write = () => (paysAgain ? redis('INCRBY', `paid:${name}`, '12') : redis('SET', `${form}:${name}`, 'done'));
  return write().then((isDone) => isDone || write());
}

// The assets and the two reads arrive in any order.
const page = (body) => `<!doctype html><title>Shop</title><link rel="stylesheet" href="/shop.css">
  <img src="/logo.png" alt=""><img src="/banner.png" alt="">${body}
  <script>for (const list of ['offers', 'news']) setTimeout(() => fetch('/api/' + list), 30 * Math.random())</script>`;

createServer(async (request, response) => {
  const form = request.url.slice(1);
  const show = (body) => response.writeHead(200, { 'content-type': 'text/html' }).end(page(body));
  if (request.method === 'POST') {
    const name = new URLSearchParams(await text(request)).get('name');
    if (await save(form, name)) response.writeHead(303, { location: '/thanks' }).end();
    else show('<h1>Please try again later</h1>');
  } else if (forms.includes(form)) show('<form method="post"><input name="name"><button>Send</button></form>');
  else if (form === '' || form === 'thanks') show(`<h1>${form === '' ? 'Welcome' : 'Thank you'}</h1>`);
  else response.writeHead(form.startsWith('api/') ? 200 : 404).end('{}');
}).listen(8080);
