import { assert, expect, it } from 'vitest';
import type { NemesisContext } from '../nemesis.ts';
import { createWorld } from '../test-support/index.ts';
import { stormOfCallees } from './index.ts';
import { isStillGrowing } from './length.ts';
import { loopsOf } from './loops.ts';
import type { Failed } from './tries.ts';

const edge = { from: 'order-1', to: 'payment-1' };
const outage = { cutAt: 0, healedAt: 8e9, customers: 30 };
const roleOf = (node: string): string => node.replace(/-\d$/, '');

it.each([
  ['fail', ['order-1->payment-1']],
  ['stall', []],
])('with how=%s, cuts the open connections of %j', async (how, expected) => {
  const { context, run, signal } = createWorld();
  const load = { customers: { arrived: [], served: [] }, links: [] };
  const connected: NemesisContext = {
    ...context,
    target: { ...context.target, traffic: { roleOf, usual: () => ({ from: 0, to: 1 }), load: () => load } },
    plane: {
      ...context.plane,
      breakConnections({ chooses, broke }) {
        const edges = [edge, { ...edge, from: 'client' }, { ...edge, to: 'order-2' }];
        const open = edges.map((one) => ({ edge: one, port: 1, isNew: false, isInUse: true }));
        for (const one of open.filter(chooses)) broke(one);
        return () => undefined;
      },
    },
  };
  const { inject } = stormOfCallees.create({ recoverWithinMs: 1000, horizonMs: 1000 });
  assert(inject);
  const fault = { id: 'storm', nemesis: 'retry-storm', atMs: 0, options: { to: 'payment', how } };
  expect((await run(inject(fault, connected, signal))).targets).toEqual(expected);
});

it.each([
  ['a sweeper', [33, 3, 3, 3], 200, 30],
  ['retries of every job', [33, 33, 33, 33], 200, 0],
  ['a loop without back-off', [400, 3, 3, 3], 20, 0],
])('counts the attempts at the head of the line for %s', (_, attempts, pauseMs, expected) => {
  const failed = attempts.flatMap((length, job) =>
    Array.from({ length }, (_, at): Failed => ({ ...edge, idempotencyKey: `${job}`, receivedAt: at * pauseMs * 1e6 })),
  );
  expect(loopsOf(failed, [], outage, roleOf)['order->payment']?.headOfLine).toHaveLength(expected);
});

it.each([
  ['has most failures', ['POST /a', 'POST /b', 'POST /b'], { name: 'POST /b' }],
  ['stands out from no other', ['POST /a', 'POST /b'], undefined],
])('knows the request that was multiplied unless it is in doubt: one %s', (_, names, expected) => {
  const failed = names.map((name, at): Failed => ({ ...edge, name, receivedAt: at * 1e9 }));
  expect(loopsOf(failed, [], outage, roleOf)['order->payment']?.mostTried).toEqual(expected);
});

it.each([
  ['at once', 5, 1, 6],
  ['with a back-off', 200, 1, undefined],
  ['side by side', 5, 100, undefined],
  ['for each retry of its customer', 5, 1, undefined],
])('counts the tries in a row of a job that sends %s', (how, apartMs, tookMs, expected) => {
  const failed = Array.from({ length: 6 }, (_one, at) => at * apartMs * 1e6).map(
    (receivedAt): Failed => ({
      ...edge,
      idempotencyKey: 'k',
      requestDigest: 'd',
      receivedAt,
      endedAt: receivedAt + tookMs * 1e6,
    }),
  );
  const ofCustomer = failed.map((one) => ({ ...one, from: 'client', receivedAt: one.receivedAt - 1e6 }));
  expect(
    loopsOf([...failed, ...(how.endsWith('customer') ? ofCustomer : [])], [], outage, roleOf)['order->payment']
      ?.withoutPause?.inRow,
  ).toBe(expected);
});

it.each([
  ['goes on while the tries add up', [1, 1, 2, 2, 3, 3, 4, 4], true],
  ['ends when they have stopped growing', [1, 3, 3, 3, 3, 3, 3, 3], false],
  ['goes on while one layer could make as many', [2, 3, 4, 5, 6, 7, 8, 9], true],
  ['ends when they are clearly too many', [3, 6, 9, 12, 15, 18, 21, 24], false],
])('%s', (_, tries, expected) => {
  const counts = (before: number, factors: readonly number[]) => [
    ...Array(10).fill(before),
    ...factors.map((one) => 4 * one),
  ];
  const link = { from: 'order', to: 'payment', failedConnects: [], broken: [] };
  const arrived = Array(18).fill(4);
  const load = {
    customers: { arrived, served: counts(4, []) },
    links: [{ ...link, requests: counts(4, tries), failed: counts(0, tries) }],
  };
  const facts = { callee: 'payment', usual: { from: 0, to: 10 }, failing: { from: 10, to: 18 }, oneLayerMax: 12 };
  expect(isStillGrowing(facts, load)).toBe(expected);
});

it.each([
  ['customers come unevenly', [5, 8, 8, 13, 10, 13, 11, 16, 15, 17]],
  ['the machine stalls', [4, 5, 9, 10, 14, 11, 11, 9, 19, 18, 14, 0]],
])('goes on during the long pause of a back-off, although %s', (_, tries) => {
  const before = Array(10).fill(2);
  const counts = { requests: [...before, ...tries], failed: [...before.map(() => 0), ...tries] };
  const load = {
    customers: { arrived: [...before, 4, 4, 4, 4, 3, 5, 3, 4, 4, 4, 4, 4], served: before },
    links: [{ from: 'order', to: 'payment', failedConnects: [], broken: [], ...counts }],
  };
  const facts = {
    callee: 'payment',
    usual: { from: 0, to: 10 },
    failing: { from: 10, to: 10 + tries.length },
    oneLayerMax: 12,
  };
  expect(isStillGrowing(facts, load)).toBe(true);
});
