import { expect, it } from 'vitest';
import { smallInput, smallResult } from '../../../reports/test-support/small.ts';
import { runScore } from '../../commands/test/several/score/index.ts';
import { describeOutcome, describeScore } from './words.ts';

const bug = { name: 'skips', description: '', nemesis: 'pause-leader', workload: 'orders', caughtBy: 'fencing' };

it.each([
  ['valid', 'survived: fencing found no violation, only saga did', 'missed it in 1'],
  ['unknown', 'survived: fencing said unknown. The machine starved the run.', 'said unknown in 1'],
] as const)('says why a bug survived when its checker said %s, and another found it', async (verdict, words, total) => {
  const report = smallInput({
    fencing: smallResult({ verdict, summary: 'The machine starved the run.' }),
    saga: smallResult({ verdict: 'invalid' }),
  });
  const score = await runScore({
    plan: [{ bug, seed: 1, flags: {} }],
    run: () =>
      Promise.resolve({ exitCode: 1, verdict: 'invalid', summary: '', violated: ['saga'], durationMs: 1, report }),
    signal: new AbortController().signal,
    onBegin: () => undefined,
    onScored: () => undefined,
  });
  expect(score.runs.map(describeOutcome)).toEqual([words]);
  expect(describeScore(score, false)).toContain(`in 0 of 1 run (killed) and ${total} (survived)`);
});
