import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

/**
 * Serves routes such as `GET /things/:id`. A handler gets the JSON body, the id and the request, and returns
 * `[status, body, headers]`. If it throws, the status is 503.
 */
export function serve(routes) {
  createServer(async (request, response) => {
    const [, first, id] = request.url.split('?')[0].split('/');
    const handler = routes[`${request.method} /${first}${id ? '/:id' : ''}`] ?? (() => [404]);
    try {
      const [status, body = {}, headers] = await handler(JSON.parse((await text(request)) || '{}'), id, request);
      response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(body));
    } catch (error) {
      console.log('request failed:', error.message);
      response.writeHead(503).end();
    }
  }).listen(8080);
}

/** Serves the journey of base/: 201 once `place` has done its work for the order's id. */
export function serveOrders(place) {
  serve({
    'POST /orders': async ({ id }, _, request) => {
      await place(id, request);
      return [201];
    },
  });
}
