// Connects to its store well before it listens, as servers do, so that the connection can't count as being ready.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [pong] = await once(connect(6390, 'cache').end('PING\r\n'), 'data');
await sleep(2000);
createServer(({ headers }, response) => response.end(`${headers.host} ${pong}`)).listen(
  process.env.PORT,
  process.env.LISTEN_AT,
);
