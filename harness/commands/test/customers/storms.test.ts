import { expect, it } from 'vitest';
import { stormOver } from '../../../../checkers/test-support/link-storm.ts';
import { hasFailedUnstarved, screeningOf } from './storms.ts';

type Given = Parameters<typeof screeningOf>;

const played = { records: [{ proofs: [{ holds: true }] }] } as unknown as Given[0];
const judged = (clauses: string[], hasDoubts = false) =>
  ({
    result: {
      verdict: 'invalid',
      evidence: clauses.map((clause) => ({ kind: 'violation', data: { clause } })),
    },
    hasDoubts,
    violations: clauses.map((id) => ({ id })),
  }) as unknown as Given[1];

it.each([
  ['a known outage', judged(['no-recovery']), 'no-recovery', 'known'],
  ['a new outage', judged(['no-recovery']), 'amplified', 'undecided'],
  ['new retries behind a known outage', judged(['no-recovery', 'amplified']), 'no-recovery', 'failed'],
  ['a doubt behind known retries', judged(['amplified'], true), 'amplified', 'failed'],
])('screens a storm with %s', (_, one, known, screening) => {
  expect(screeningOf(played, one, ({ id }) => id === known)).toBe(screening);
});

it('excuses a storm that has failed only if the machine was starved at that time', () => {
  const made = { records: stormOver([]).faults } as Given[0];
  const starvedIn = (from: number, to: number) => [{ from, to, others: 0.9, steal: 0, waited: 0.9, stalled: 0 }];
  const samples = [undefined, starvedIn(0, 9e9), starvedIn(10e9, 50e9)];
  expect(samples.map((cpu) => hasFailedUnstarved(made, judged(['metastable']), cpu))).toEqual([true, true, false]);
});
