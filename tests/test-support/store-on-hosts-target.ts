/** `store.cjs` as a target that takes this file along to other hosts. */
import path from 'node:path';
import { defineTarget } from 'seamproof/target';
import example from '../../examples/lagging-store/target.ts';

const store = path.resolve(import.meta.dirname, 'store.cjs');

export default defineTarget({
  ...example,
  files: [store],
  start: (_node, { host, port, nodeExecutable, pathOf, peers }) => ({
    argv: [nodeExecutable, pathOf(store)],
    env: { HOST: host, PORT: String(port), PRIMARY_URL: peers('store').get('store-1') ?? '' },
  }),
});
