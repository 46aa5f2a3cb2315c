import { expect, it } from 'vitest';
import { Periods } from './periods.ts';
import type { RunningSystem } from './running-system.ts';

const gapNs = 71e9;

it.each([
  ['by itself', [false, false, false], 71_000],
  ['by itself at least once', [true, false, true], 71_000],
  ['only while it serves a request', [true, true, true], 0],
])('a node sends a statement at equal gaps, %s', (_, isServing, periodMs) => {
  const listeners: ((record: object) => void)[] = [];
  let round = 0;
  const system = {
    ...{ ends: [], clock: { now: () => round * gapNs } },
    plane: {
      onTraffic: (listener: (record: object) => void) => listeners.push(listener),
      inFlight: () => (isServing[round - 1] ? [{ edge: { from: 'worker', to: 'payment' }, purpose: 'work' }] : []),
    },
    settler: { activity: { background: { signatureOf: ({ name }: { name: string }) => name } } },
  };
  const periods = new Periods(system as unknown as RunningSystem);
  while (round < isServing.length) {
    round += 1;
    const sent = {
      purpose: 'work',
      outcome: 'completed',
      faults: [],
      receivedAt: round * gapNs,
      endedAt: round * gapNs,
    };
    for (const listener of listeners) {
      listener({ ...sent, from: 'worker', name: 'POST /charges', journeys: ['a'] });
      listener({ ...sent, from: 'payment', name: 'SELECT keys' });
    }
  }
  expect([periods.longestMs(new Set()), periods.jobs.length]).toEqual([periodMs, Math.sign(periodMs)]);
});
