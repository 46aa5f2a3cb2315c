// A correct service, in one file that its container mounts.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import Redis from 'ioredis';

const redis = new Redis('redis://cache').on('error', () => {});
createServer(async (request, response) => {
  const { id } = await json(request).catch(() => ({}));
  if (!id) return response.writeHead(400).end();
  await redis.set(`order:${id}`, 'paid').then(
    () => response.writeHead(201).end(),
    () => response.writeHead(503).end(),
  );
}).listen(8080);
