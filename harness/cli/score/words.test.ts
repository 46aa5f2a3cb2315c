import { expect, it } from 'vitest';
import { smallInput, smallResult } from '../../../reports/test-support/small.ts';
import { runScore } from '../../run/several/score/index.ts';
import { describeOutcome } from './words.ts';

const bug = { name: 'skips', description: '', nemesis: 'pause-leader', workload: 'orders', caughtBy: 'fencing' };

it.each([
  ['valid', 'survived: fencing found no violation, only saga did'],
  ['unknown', 'survived: fencing said unknown. The machine starved the run.'],
] as const)('says why a bug survived when its checker said %s, and another found it', async (verdict, words) => {
  const report = smallInput({
    fencing: smallResult({ verdict, summary: 'The machine starved the run.' }),
    saga: smallResult({ verdict: 'invalid' }),
  });
  const { runs } = await runScore({
    plan: [{ bug, seed: 1, flags: {} }],
    run: () =>
      Promise.resolve({ exitCode: 1, verdict: 'invalid', summary: '', violated: ['saga'], durationMs: 1, report }),
    signal: new AbortController().signal,
    onBegin: () => undefined,
    onScored: () => undefined,
  });
  expect(runs.map(describeOutcome)).toEqual([words]);
});
