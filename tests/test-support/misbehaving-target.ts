import path from 'node:path';
import { always, defineChecker, defineTarget, defineWorkload, refused, sometimes } from 'seamproof';

const hoard: unknown[] = [];

/** What the client does instead of its operation, by the number of the operation. */
const misdeeds: Readonly<Record<number, (signal: AbortSignal) => unknown>> = {
  // As `fetch` does when its signal is aborted.
  1: (signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
  3: () => {
    throw new TypeError('a mistake in the client');
  },
  5: () => new Promise(() => undefined),
  15: () => {
    for (;;);
  },
  60: () => {
    for (;;) hoard.push(new Array(1e6).fill(hoard.length));
  },
  7: () => {
    throw refused('nothing was done');
  },
  9: () => {
    queueMicrotask(() => {
      throw new Error('nobody listens');
    });
  },
  40: () => process.exit(3),
  11: () => () => 'no data',
};

export default defineTarget({
  name: 'misbehaving',
  nodes: { store: 1 },
  start: (_node, { host, port, nodeExecutable }) => ({
    argv: [nodeExecutable, path.join(import.meta.dirname, 'promises.mjs'), host, String(port), 'kept'],
  }),
  client: { connect: ({ url }) => ({ url }), close: () => Promise.reject(new Error('it is closed already')) },
  options: {
    given: { default: 1, description: 'The run sets it' },
    usual: { default: 'kept', description: 'The run leaves it' },
  },
  setup: (_session, { initial }) => {
    console.log(`initial: ${JSON.stringify(initial)}`);
  },
  operations: {
    act: async ({ value }, { url }, { signal, options }) => {
      always('the client knows the options', options['given'] === 2 && options['usual'] === 'kept', options);
      sometimes('an operation is performed');
      always('values grow', value >= 0, { value });
      await fetch(`${url}/ids`, { method: 'POST', signal });
      return misdeeds[value]?.(signal);
    },
  },
});

export const acts = defineWorkload({
  name: 'acts',
  description: 'Operations that are numbered.',
  operations: { act: {} },
  initial: { ready: true },
  rate: 5,
  clients: 3,
  deadlineMs: 1000,
  next: ({ index }) => ({ f: 'act', value: index }),
});

export const counted = defineChecker({
  name: 'counted',
  question: 'Was every number used once?',
  workloads: ['acts'],
  check: ({ calls }) => ({
    examined: calls.length,
    violations: calls
      .filter(({ invocation }, at) => invocation.value !== at)
      .map((call) => ({ summary: 'A number is missing.', calls: [call] })),
  }),
});
