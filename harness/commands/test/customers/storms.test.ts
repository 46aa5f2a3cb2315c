import { expect, it } from 'vitest';
import { screeningOf } from './storms.ts';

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
