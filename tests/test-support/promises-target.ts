import path from 'node:path';
import { defineTarget } from 'seamproof';

export default defineTarget({
  name: 'promises',
  nodes: { store: 1 },
  options: { promises: { default: 'kept', description: 'whether the store keeps its promises: kept or broken' } },
  start: (_node, { host, port, nodeExecutable }, { targetOptions }) => ({
    argv: [
      nodeExecutable,
      path.join(import.meta.dirname, 'promises.mjs'),
      host,
      String(port),
      String(targetOptions['promises']),
    ],
  }),
});
