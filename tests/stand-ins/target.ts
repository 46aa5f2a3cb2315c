/**
 * With `NODES=plain`, the same node without a compose file. With `KEYS=ignored`, a retry is charged again. With
 * `MISTAKE=yes`, the handler also calls a role that doesn't exist.
 */
import { fileURLToPath } from 'node:url';
import { compose, defineTarget, standIn, type TargetDefinition } from 'seamproof';

const program = fileURLToPath(new URL('api.mjs', import.meta.url));
const plain: Omit<TargetDefinition, 'name'> = {
  nodes: { api: 1 },
  ports: { api: { port: 8080 } },
  files: [program],
  start: (_node, { nodeExecutable, pathOf }) => ({ argv: [nodeExecutable, pathOf(program)] }),
};

export default defineTarget({
  name: 'paid-set',
  ...(process.env['NODES'] === 'plain' ? plain : compose(new URL('compose.yaml', import.meta.url))),
  clientRole: 'api',
  requests: {
    add: ({ value }) => ({ method: 'POST', path: '/set', body: value }),
    read: () => ({ method: 'GET', path: '/set', accept: (body) => body }),
  },
  standIns: {
    'pay.example': standIn({
      ...(process.env['KEYS'] === 'ignored' ? {} : { idempotency: 'Idempotency-Key' }),
      routes: {
        'POST /charges': async (request, { id, webhook }) => {
          webhook('api', '/paid', { json: { id, value: await request.json() } });
          if (process.env['MISTAKE'] === 'yes') webhook('shop', '/paid');
          return Response.json({ id });
        },
      },
    }),
  },
});
