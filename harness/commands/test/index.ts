/**
 * `harness test`, and `harness explore`, which only has another default plan. Begin with `run-test.ts`. Each folder
 * imports only those before it:
 *
 * 1. `budget/`: when a run must end.
 * 2. `coverage/`: which faults the flags ask for, and what became of each.
 * 3. `inject/`: the faults that aim by themselves, in one window of a load.
 * 4. `drive/`: a load of operations, and what is measured of any load.
 * 5. `findings/`: from the journal to findings, known ones, rechecks and a second judgement.
 * 6. `parts/`: one plan in several runs: lanes, shards, and a run that continues another.
 * 7. `plan/`: the trials of each nemesis.
 * 8. `customers/`: runs those through the scheduler, for a command or journeys.
 * 9. `several/`: commands that make several runs.
 */

export type { Wishes } from './parts/index.ts';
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
