import { expect, it } from 'vitest';
import { RarePolls } from './rare-polls.ts';
import type { RunningSystem } from './running-system.ts';

it.each([
  ['SELECT orders', 60_000],
  ['ROLLBACK', 0],
])('guesses from one %s without rows, a minute after the start, a period of %i ms', (name, ms) => {
  const record = { from: 'worker', name, purpose: 'work', receivedAt: 60e9, isEmpty: true };
  const system = {
    ...{ startedAt: 0, ends: [], clock: { now: () => 70e9 } },
    plane: { onTraffic: (listener: (one: object) => void) => listener(record) },
    settler: { activity: { background: { signatureOf: () => name } } },
  };
  expect(new RarePolls(system as unknown as RunningSystem).longestMs(new Set(), 130_000)).toBe(ms);
});
