// The bug: one SMTP connection, made at the start and never made again.
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { serve } from '../lib/serve.mjs';

const socket = connect(1025, 'mail').on('error', () => {});
const lines = createInterface({ input: socket }).on('error', () => {});
const replies = lines[Symbol.asyncIterator]();

async function say(...texts) {
  for (const text of texts) {
    if (!socket.writable) throw new Error('not connected');
    socket.write(`${text}\r\n`);
    if ((await replies.next()).done) throw new Error('not connected');
  }
}

await replies.next();
await say('HELO api');
serve({
  'POST /orders': async ({ id }) => {
    const mail = ['MAIL FROM:<shop@shop.example>', `RCPT TO:<${id}@customer.example>`, 'DATA', 'Welcome\r\n.'];
    await say(...mail).catch(console.error);
    return [202];
  },
});
