/**
 * `harness test`: load and faults at the same time, and commands that make several such runs. Begin with `run-test.ts`.
 */

export { carryOut } from './run-test.ts';
export type { CountedRun, CountedRunWithReport } from './several/counted-run.ts';
export type { Repetition } from './several/repeat.ts';
export { planScore, runScore, type Score, type ScoredRun, type ScoreRun } from './several/score/index.ts';
export {
  type Candidate,
  candidateConfig,
  openSubject,
  type ShrinkResult,
  type Shrunk,
  saveShrunk,
  shrink,
  shrunkDirectory,
  type Tally,
} from './several/shrink/index.ts';
