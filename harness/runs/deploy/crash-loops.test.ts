import { expect, it } from 'vitest';
import { watchCrashLoops } from './crash-loops.ts';

/** `api` ends 20 times. Returns at which of them it is given up. */
function givenUpAt(
  unreadyAt: (count: number) => string[],
  { others = ['db'], jobs = [''], isBeforeLoad = true, timeoutMs = 30_000, exit = '1' } = {},
) {
  const nodes = ['api', ...others].map((name) => ({ name, role: name }));
  let count = 0;
  const ends = {
    isBeforeLoad,
    isJob: (name: string) => jobs.includes(name),
    restartedAfter: (name: string) => (name === 'api' ? exit : undefined),
    countOf: () => count,
  };
  const target = { nodes: () => nodes, ports: { api: {}, db: {} } };
  const looping = watchCrashLoops({ target, ends, now: () => count * 2e9 } as never, nodes, timeoutMs);
  for (count = 1; count <= 20; count += 1) if (looping(unreadyAt(count)).length > 0) return count;
  return undefined;
}

it('gives up a node that keeps ending once all others are ready', () => {
  expect(givenUpAt(() => ['api'])).toBe(9);
  expect(givenUpAt((count) => (count < 6 ? ['api', 'db'] : ['api']))).toBe(14);
});

it('waits while a node without a port may be at work', () => {
  expect(givenUpAt(() => ['api'], { others: ['db', 'migrate'] })).toBeUndefined();
  expect(givenUpAt(() => ['api'], { others: ['db', 'migrate'], jobs: ['migrate'] })).toBe(9);
});

it('waits for a third of the time for the start', () =>
  expect(givenUpAt(() => ['api'], { timeoutMs: 90_000 })).toBe(16));

it('waits after a fault', () => expect(givenUpAt(() => ['api'], { isBeforeLoad: false })).toBeUndefined());

it('gives up at once if its command is not found, unless another service may still install it', () => {
  expect(givenUpAt(() => ['api'], { exit: '127' })).toBe(2);
  expect(givenUpAt((count) => (count < 6 ? ['api', 'db'] : ['api']), { exit: '127' })).toBe(6);
});
