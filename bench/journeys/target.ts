/** A server that answers at once, and a journey of three steps with a cookie. */
import assert from 'node:assert';
import { defineJourney, defineTarget } from 'seamproof';

export const server = `require('node:http').createServer((request, response) => {
  if (request.url === '/login') response.setHeader('set-cookie', 'session=1');
  response.end('{"id":1}');
}).listen(process.env.PORT, '127.0.0.1', function () { console.log(this.address().port); })`;

export default defineTarget({
  name: 'at-once',
  nodes: { api: 1 },
  start: (_node, { port, nodeExecutable }) => ({ argv: [nodeExecutable, '-e', server], env: { PORT: String(port) } }),
});

export const threeSteps = defineJourney({
  name: 'three-steps',
  async run(t): Promise<unknown> {
    await t.fetch('/login', { method: 'POST', json: { user: t.id('user') } });
    await t.fetch('/cart', { method: 'POST', json: { sku: 'widget' } });
    return (await t.fetch('/checkout', { method: 'POST', json: {} })).json();
  },
  check: (_t, { ok, result }) => assert.ok(!ok || result),
});
