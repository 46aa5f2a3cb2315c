// An API and a ledger that speak a protocol of their own, with a handshake on each new connection.
// RESEND says after which loss the API sends a charge again: `reset` or `close`.
import http from 'node:http';
import net from 'node:net';
import { setTimeout } from 'node:timers/promises';

const { RESEND, POLL, QUOTES } = process.env;

function ledgerClient() {
  let socket;
  let pending;
  const ask = (line) =>
    new Promise((resolve, reject) => {
      pending = { resolve, reject };
      socket.write(`~${line}\n`);
    });
  return async (line) => {
    if (socket === undefined) {
      socket = net.connect(7000, 'ledger');
      socket.on('data', () => pending.resolve());
      socket.on('error', console.log);
      socket.on('close', (hadError) => {
        socket = undefined;
        pending.reject(new Error(hadError ? 'reset' : 'close'));
      });
      await ask('hello');
    }
    await ask(line);
  };
}

async function api() {
  const [send, poll] = [ledgerClient(), ledgerClient()];
  const pay = async () => {
    for (let left = Number(QUOTES); left > 0; left -= 1) await send('quote');
    await send('charge').catch((error) => (error.message === RESEND ? send('charge') : Promise.reject(error)));
    return 201;
  };
  http
    .createServer(async ({ method }, response) => {
      response.writeHead(method === 'POST' ? await pay().catch(() => 503) : 200).end();
    })
    .listen(8080);
  while (POLL === 'on') await Promise.allSettled([poll('news'), setTimeout(300)]);
}

function ledger() {
  const server = net.createServer((socket) => {
    socket.on('error', console.log);
    socket.on('data', async (line) => {
      if (line.includes('charge')) await fetch('http://pay.example/charges', { method: 'POST' }).catch(console.log);
      socket.write('~ok\n');
    });
  });
  server.listen(7000);
}

await { api, ledger }[process.argv[2]]();
