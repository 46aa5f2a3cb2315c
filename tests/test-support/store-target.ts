/** `store.cjs` as a target that takes no files along: the image it starts from has all that it needs. */
import { defineTarget } from 'seamproof/target';
import example from '../../examples/lagging-store/target.ts';

export default defineTarget({
  ...example,
  files: [],
  start: (_node, { host, port, peers }) => ({
    argv: ['node', '/seamproof/store.cjs'],
    env: { HOST: host, PORT: String(port), PRIMARY_URL: peers('store').get('store-1') ?? '' },
  }),
});
