import { expect, it } from 'vitest';
import { doubtOfBaseline } from './baseline.ts';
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
