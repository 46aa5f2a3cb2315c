/** One visit under a failure or in a race, from arming the fault until the ending is clear. */

export { AttemptRunner, type AttemptRunnerOptions } from './attempt-runner.ts';
export { DataLost } from './between.ts';
export { CheckBrokenForGood, RaceLearner } from './races/learn.ts';
export { type Attempt, type AttemptContext, type Outcome, type TrialAttempt, watchKey } from './types.ts';
