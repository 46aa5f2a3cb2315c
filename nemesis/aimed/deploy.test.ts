import { expect, it } from 'vitest';
import { allHold, createWorld } from '../test-support/index.ts';
import { occurrencesOf } from './by-name.ts';
import { AimedFault, type Failure } from './index.ts';

type Point = Pick<Extract<Failure, { name: 'crash-point' }>, 'node' | 'when' | 'wholeRole'>;

/** One request meets a deploy, and each node takes `endsAfterMs` to end. It waits idly after `worksMs`. */
async function deployAt(point: Point, endsAfterMs: number, exit = '0', worksMs?: number) {
  const world = createWorld({ target: { healthy: async () => void steps.push('all ready') } });
  const steps = world.verbs as string[];
  const { context, signal } = world;
  const { stop, status } = context.driver;
  context.driver.stop = (node) => context.sleep(endsAfterMs).then(() => stop(node));
  context.driver.status = async (node) => ({ ...(await status(node)), exit });
  if (worksMs !== undefined) context.driver.isDraining = async () => context.now() / 1e6 > 100 + worksMs;
  const link = { from: 'order-2', to: 'replica-1' };
  const fault = new AimedFault({
    failure: { name: 'crash-point', does: 'deploy', durationMs: 0, ...point },
    occurrences: occurrencesOf({ ...link, name: 'INSERT' }, context.target),
    isSuspended: () => false,
    isConnected: () => true,
    replicasOf: () => ['order-1', 'order-2'],
  });
  world.at(100, () => void world.call({ ...link, name: 'INSERT', mayWrite: true }));
  world.at(60_000, world.abort);
  const record = await world.run(fault.inject({ id: 'a', nemesis: 'a', atMs: 0, options: {} }, context, signal));
  expect(allHold(record)).toBe(true);
  return { steps, request: world.records[0], details: record.proofs.map(({ detail }) => detail) };
}

it.each([
  ['caller', 'before', 20, { arrives: false, outcome: 'dropped' }],
  ['caller', 'before', 900, { arrives: true, outcome: 'completed' }],
  ['caller', 'after', 20, { arrives: true, outcome: 'dropped' }],
  ['caller', 'after', 900, { arrives: true, outcome: 'completed' }],
  ['callee', 'after', 20, { arrives: true, outcome: 'dropped' }],
] as const)(
  'a deploy of the %s %s a request, if it ends after %i ms: %o',
  async (node, when, endsAfterMs, expected) => {
    const { request, details } = await deployAt({ node, when }, endsAfterMs);
    expect({ arrives: request?.forwardedAt !== undefined, outcome: request?.outcome }).toEqual(expected);
    expect(((request?.endedAt ?? 0) - (request?.receivedAt ?? 0)) / 1e6).toBeCloseTo(Math.min(endsAfterMs, 300), -1);
    expect(details).toContain(`it ended by itself after ${endsAfterMs} ms`);
  },
);

it.each([
  ['works until it ends, as on a slow machine', 2000, 2000, { outcome: 'dropped', heldMs: 2000 }],
  ['works, and then waits', 4000, 1000, { outcome: 'completed', heldMs: 1300 }],
  ['never rests', 10_000, 10_000, { outcome: 'completed', heldMs: 5000 }],
])('a deploy waits for a caller that %s', async (_, endsAfterMs, worksMs, expected) => {
  const { request } = await deployAt({ node: 'caller', when: 'before' }, endsAfterMs, '0', worksMs);
  expect(request?.outcome).toBe(expected.outcome);
  expect(((request?.endedAt ?? 0) - (request?.receivedAt ?? 0)) / 1e6).toBeCloseTo(expected.heldMs, -2);
});

it('a deploy of a whole role begins at the request, and goes on once all are ready', async () => {
  const { steps, details } = await deployAt({ node: 'caller', when: 'after', wholeRole: true }, 10_000, 'SIGKILL');
  expect(steps).toEqual(['stop order-2', 'restart order-2', 'all ready', 'stop order-1', 'restart order-1']);
  expect(details).toContain('it was killed at the end of its grace period, after 10000 ms');
});
