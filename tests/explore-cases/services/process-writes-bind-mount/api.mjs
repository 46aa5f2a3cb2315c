// Keeps its orders in data/, as with SQLite, uploads or LevelDB.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

createServer(async (request, response) => {
  const { id } = await json(request).catch(() => ({}));
  if (!id) return response.writeHead(400).end();
  appendFileSync('data/orders.txt', `${id}\n`);
  response.writeHead(201).end();
}).listen(8080);
