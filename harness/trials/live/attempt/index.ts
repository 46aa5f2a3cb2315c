/** One customer's journey under a failure or in a race, until its ending is clear. Begin with `attempt.ts`. */

export { makeAttempt } from './attempt.ts';
export * from './crowd/index.ts';
export { recordEnds, recordLateEnds } from './ends.ts';
export { type Examples, watchForExamples } from './examples/index.ts';
export { pausePointsOf, UsualDelays } from './held/index.ts';
export { Instances, type InstancesOptions, type SecondNode } from './instances.ts';
export { allBrokenSince, stillBroken, withCheck } from './invariants.ts';
export { DataLost } from './kinds/between.ts';
export { kindOf } from './kinds/index.ts';
export { waitUntil } from './kinds/periodic.ts';
export { readLateChanges, recordLate } from './late.ts';
export type { PlannedPause, UnderLoad } from './load.ts';
export { circumstancesOf } from './look.ts';
export { CheckBrokenForGood, learnOrders, NoRace } from './races/learn.ts';
export { apartForNoReason } from './races/visit.ts';
export { readBack, readOddly, withReadings } from './read-back.ts';
export { Sightings, signatureOf } from './sightings.ts';
export * from './task.ts';
export { seePeriod, seeTimers } from './timers.ts';
export * from './types.ts';
