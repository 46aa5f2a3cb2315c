import { expect, it } from 'vitest';
import { Periods } from './periods.ts';
import type { RunningSystem } from './running-system.ts';

const gapNs = 71e9;

/** `callsAgoMs`: for each round, for how long a call of that node has been open. */
function periodOf(request: object, callsAgoMs: readonly (number | undefined)[], silenceNs = 0, withDoubted = false) {
  const listeners: ((record: object) => void)[] = [];
  let [now, calls] = [0, [] as object[]];
  const system = {
    ...{ ends: [], startedAt: 0, clock: { now: () => now } },
    plane: { onTraffic: (listener: (record: object) => void) => listeners.push(listener), inFlight: () => calls },
    settler: { activity: { background: { signatureOf: ({ name }: { name: string }) => name } } },
  };
  const periods = new Periods(system as unknown as RunningSystem);
  for (const agoMs of callsAgoMs) {
    now += gapNs;
    calls = agoMs === undefined ? [] : [{ edge: { to: 'payment' }, purpose: 'work', receivedAt: now - agoMs * 1e6 }];
    const sent = { purpose: 'work', outcome: 'completed', faults: [], receivedAt: now, endedAt: now };
    for (const listener of listeners) {
      listener({ ...sent, from: 'worker', name: 'POST /charges', journeys: ['a'] });
      listener({ ...sent, from: 'payment', ...request });
    }
  }
  now += silenceNs;
  return [periods.longestMs(new Set()), periods.jobs(withDoubted).length, periods.unsureForMs(new Set(), 125_000)];
}

const alone = [undefined, undefined, undefined];

it.each([
  ['by itself', alone, [71_000, 1, 0]],
  ['by itself at least once', [5, undefined, 5], [71_000, 1, 0]],
  ['beside a stream that is always open', [9000, 80_000, 151_000], [71_000, 1, 0]],
  ['just after a call, so that the next round must tell', [5, 5, 5], [71_000, 0, 76_000]],
  ['just after a call once more, as on a busy node', [5, 5, 5, 5], [71_000, 1, 0]],
])('a node sends a statement at equal gaps, %s', (_, callsAgoMs, expected) => {
  expect(periodOf({ name: 'SELECT keys' }, callsAgoMs)).toEqual(expected);
});

it('takes a period in doubt for a job in a run that may not wait for the next round', () => {
  expect(periodOf({ name: 'SELECT keys' }, [5, 5, 5], 0, true)[1]).toBe(1);
});

it('forgets equal gaps between calls once the next round is overdue', () => {
  expect(periodOf({ name: 'SELECT keys' }, [5, 5, 5], 80e9)).toEqual([0, 0, 0]);
});

it.each([
  ['UPDATE jobs', [71_000, 1, 0]],
  ['EMPTY', [0, 0, 0]],
  ['COMMIT', [0, 0, 0]],
])('an idle %s that finds nothing has the period and the jobs %j', (name, expected) => {
  expect(periodOf({ name, purpose: 'idle', isEmpty: true }, alone)).toEqual(expected);
});

it('takes no message that is handed back at equal gaps for a job', () => {
  expect(periodOf({ name: 'nack sagas', messages: ['sagas/1'] }, alone)).toEqual([0, 0, 0]);
});
