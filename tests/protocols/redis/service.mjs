// A counter in Redis behind a lock that expires. A holder that is paused loses its lock without knowing it.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const redis = new Redis({ host: process.env.REDIS });
const leaseMs = 1000;
const whileHeld = (script) => `if redis.call('get', KEYS[1]) == ARGV[1] then return ${script} end`;
const fencedWrite = whileHeld("redis.call('set', KEYS[2], ARGV[2])");

/** Returns `undefined` if it has changed nothing. */
async function next() {
  const token = randomUUID();
  for (let tries = 0; (await redis.set('lock', token, 'PX', leaseMs, 'NX')) === null; tries += 1) {
    if (tries === 20) return undefined;
    await sleep(20);
  }
  const id = Number(await redis.get('counter')) + 1;
  const written = await (process.env.MODE === 'fenced'
    ? redis.eval(fencedWrite, 2, 'lock', 'counter', token, id)
    : redis.set('counter', id));
  await redis.eval(whileHeld("redis.call('del', KEYS[1])"), 1, 'lock', token);
  return written === null ? undefined : id;
}

createServer(async (request, response) => {
  if (request.method === 'GET') return response.end();
  const id = await next();
  response.writeHead(id === undefined ? 409 : 200).end(JSON.stringify({ id }));
}).listen(8080, process.env.HOST);
