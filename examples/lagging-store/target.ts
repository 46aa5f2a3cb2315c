/**
 * The store in `store.py`, as Seamproof needs to know it.
 * Try it: npx harness test --target examples/lagging-store/target.ts --workload registers
 */
import { fileURLToPath } from 'node:url';
import { defineTarget } from 'seamproof/target';

const program = fileURLToPath(new URL('store.py', import.meta.url));

export default defineTarget({
  name: 'lagging-store',
  description: 'Registers on a primary and two followers that lag behind it, in Python.',
  nodes: { store: 3 },
  clientRole: 'store',
  calls: { store: ['store'] },
  files: [program],
  options: { readFrom: { default: 'any', description: 'Who answers reads: any node, or the primary' } },
  start: (_node, { host, port, pathOf, peers }, { targetOptions }) => ({
    argv: ['python3', pathOf(program)],
    env: {
      HOST: host,
      PORT: String(port),
      // The first is the primary: it has no such peer.
      PRIMARY_URL: peers('store').get('store-1') ?? '',
      READ_FROM: String(targetOptions['readFrom']),
    },
  }),
  requests: {
    read: ({ key }) => ({
      method: 'GET',
      path: `/kv/${key}`,
      statuses: { 404: 'ok' },
      accept: (body, status) => (status === 404 ? null : body.value),
    }),
    write: ({ key, value }) => ({ method: 'PUT', path: `/kv/${key}`, body: { value } }),
  },
});
