/** Runs of the examples of real systems, with a workload of registers. */
import path from 'node:path';
import { expect } from 'vitest';
import { type FinishedRun, runExpecting } from './whole-run.ts';

export const exampleTarget = (name: string): string => path.resolve(import.meta.dirname, `../../examples/${name}.ts`);

export const allValid = { verdict: 'valid', linearizable: 'valid', efficacy: 'valid' } as const;

/** Runs `harness test` with `flags`, and expects its verdict and those of the named checkers. */
export async function expectVerdicts(
  directory: string,
  flags: string,
  expected: { readonly verdict: string; readonly [checker: string]: string },
): Promise<FinishedRun> {
  const run = await runExpecting(expected.verdict, directory, `test ${flags} --seed 3 --json`);
  const { verdict, checkers } = run.report();
  const ofCheckers = Object.fromEntries(Object.entries(checkers).map(([name, result]) => [name, result.verdict]));
  expect({ ...ofCheckers, verdict }, run.stderr).toMatchObject(expected);
  return run;
}
