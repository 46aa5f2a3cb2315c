import { expect, it } from 'vitest';
import { checkAvailability } from './availability.ts';
import { doubtOfBaseline } from './baseline.ts';
import { checkLatency } from './latency.ts';
import { type CallRecord, evidenceOf, historyOf } from './test-support/evidence.ts';

const second = 1e9;
const windows = [
  { name: 'clean-before' as const, from: 0, to: 100 * second },
  { name: 'faults' as const, from: 100 * second, to: 200 * second },
];

function doubt(calls: readonly { readonly from: number; readonly code?: string }[]): string | undefined {
  const records = calls.map(
    ({ from, code }): CallRecord => ({
      f: 'read',
      from: from * second,
      to: (from + 0.01) * second,
      ...(code === undefined ? { outcome: 'ok' } : { outcome: 'fail', code }),
    }),
  );
  return doubtOfBaseline(evidenceOf({ history: historyOf(records), windows }));
}

const twenty = (codeOf: (position: number) => string | undefined) =>
  Array.from({ length: 20 }, (_, at) => {
    const code = codeOf(at);
    return { from: at, ...(code === undefined ? {} : { code }) };
  });

it('a clean window in which half of the operations were not served is no baseline', () => {
  expect(doubt(twenty((at) => (at % 2 === 0 ? 'unavailable' : undefined)))).toBe(
    'before the first fault, only 10 of 20 operations were served, so nothing is compared with that time',
  );
  expect(doubt(twenty((at) => (at % 3 === 0 ? 'unavailable' : undefined)))).toBeUndefined();
});

it('refusals for a reason in the request, later failures and single ones cast no doubt on it', () => {
  expect(doubt(twenty(() => 'insufficient-stock'))).toBeUndefined();
  expect(
    doubt([
      ...twenty(() => undefined),
      ...twenty(() => 'unavailable').map((call) => ({ ...call, from: call.from + 100 })),
    ]),
  ).toBeUndefined();
  expect(doubt([{ from: 1, code: 'unavailable' }])).toBeUndefined();
});

const pause = { id: 'pause-1', nemesis: 'pause', targets: [], startedAt: 101 * second, proofs: [], facts: {} };
const quick: CallRecord = { f: 'read', from: second, to: 2 * second, outcome: 'ok' };
const hanging: CallRecord = { f: 'read', from: 99 * second, to: 104 * second, outcome: 'info', code: 'timeout' };
const paused = (calls: readonly CallRecord[]) => evidenceOf({ history: historyOf(calls), windows, faults: [pause] });

it('an operation that the first fault found open counts in the window of the faults', () => {
  const evidence = paused([quick, hanging]);
  expect(checkAvailability(evidence).evidence.slice(0, 2)).toMatchObject([
    { data: { window: 'clean-before', invoked: 1, served: 1 } },
    { data: { window: 'faults', invoked: 1, served: 0 } },
  ]);
  expect(checkLatency(evidence).evidence.slice(1)).toMatchObject([
    { data: { window: 'clean-before', unanswered: 0 } },
    { data: { window: 'faults', unanswered: 1 } },
  ]);
});

it('a target that hangs from the start has no baseline, though no operation failed before the fault', () => {
  expect(doubtOfBaseline(paused([quick, ...Array.from({ length: 19 }, () => hanging)]))).toBe(
    'before the first fault, only 1 of 20 operations was served and 19 were still open, so nothing is compared with that time',
  );
});

it('speaks of no first fault in a run without faults', () => {
  const history = historyOf(Array.from({ length: 20 }, () => hanging));
  expect(doubtOfBaseline(evidenceOf({ history, windows: windows.slice(0, 1) }))).toBe(
    'only 0 of 20 operations were served, without any fault',
  );
});
