// A correct marketplace with a file for each part. Each write has a key, and is one transaction.
import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const routes = {};
for (const file of readdirSync('routes')) Object.assign(routes, (await import(`./routes/${file}`)).routes);

createServer(async (request, response) => {
  try {
    const route = routes[`${request.method} ${request.url}`];
    const body = JSON.parse((await text(request)) || '{}');
    const given = { ...body, user: request.headers['x-user'], key: request.headers['idempotency-key'] };
    response.writeHead(route === undefined ? 404 : ((await route(given)) ?? 201));
  } catch {
    response.writeHead(503);
  }
  response.end();
}).listen(8080);
