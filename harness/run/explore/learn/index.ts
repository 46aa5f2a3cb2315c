/** Learns the baseline of each journey from runs without faults. */

export { awaitCalm, awaitCheck, forgetLastRun, problemOf } from './clean-run.ts';
export { Lateness } from './lateness.ts';
export { type Learned, type Learning, learn, pauseMsOf } from './learn.ts';
