/**
 * The score of the seeded bugs: `planScore` chooses the runs, and `runScore` carries them out and counts the results.
 */
export { planScore, type ScoreRun } from './plan.ts';
export { type RunScoreOptions, runScore } from './run-score.ts';
export type { Score, ScoredRun } from './score.ts';
