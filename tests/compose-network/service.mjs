// Gives out ids, as the workload unique-ids expects. `api` also answers GET /findings.
import { randomUUID } from 'node:crypto';
import { lookup, resolve4 } from 'node:dns/promises';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import { homedir, hostname, tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';

const [, , role] = process.argv;
const unlisted = Array.from({ length: 20 }, (_, index) => 4090 + index);
const closing = 5000;
const codeOf = (error) => error.code;

// `wx` fails if the other service has written the same file.
for (const folder of [homedir(), tmpdir()]) writeFileSync(`${folder}/compose-network`, role, { flag: 'wx' });

if (role === 'back') {
  const tellCaller = (socket) => socket.end(socket.remoteAddress.replace('::ffff:', ''));
  for (const port of unlisted) net.createServer(tellCaller).listen(port, port % 2 === 0 ? '0.0.0.0' : undefined);
  const server = net.createServer((socket) => {
    server.close();
    tellCaller(socket);
  });
  await once(server.listen(closing), 'listening');
}

const call = (host, port) => text(net.connect(port, host)).catch(codeOf);

async function findings({ remoteAddress }) {
  const names = ['back_end', 'shop-back', 'store', 'linked'];
  const { address } = await lookup(hostname());
  const seenAs = await Promise.all(names.flatMap((name) => unlisted.map((port) => call(name, port))));
  return {
    hostname: hostname(),
    client: remoteAddress.replace('::ffff:', ''),
    seenAsItself: seenAs.filter((caller) => caller === address).length,
    closed: await call('store', 4000),
    closedAgain: [(await call('store', closing)) === address, await call('store', closing)],
    unknown: await lookup('mail.example').catch(codeOf),
    byDns: (await resolve4('linked')).length,
    older: readFileSync(process.env.OLDER_FILE, 'utf8'),
  };
}

http
  .createServer(async ({ url, socket }, response) =>
    response.end(JSON.stringify(url === '/findings' ? await findings(socket) : { id: randomUUID() })),
  )
  .listen(3000);
