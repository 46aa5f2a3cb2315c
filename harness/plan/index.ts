/** Finds the seams of a journey, and says which failures and races are tried there, in which order. */

export { occurrencesAt } from './aim.ts';
export { assign } from './assignment.ts';
export { type CodeChange, changeMarker } from './change.ts';
export {
  endsNode,
  type FailureKind,
  failureKinds,
  jobError,
  type NodeCount,
  pausesNode,
  stormKindAt,
} from './failures.ts';
export { pausePointsIn, questionOnSecondNode, type RankedPoint } from './jobs.ts';
export { callAround, seamsWhileServing, unawaitedWrites, writesAfterAnswers } from './landmarks.ts';
export { leaveSenderInDoubt } from './mail-senders.ts';
export { gating, type SeamFinder, seamFinder, sharing } from './narrowing.ts';
export type { ExploreOptions, LanePlace } from './options.ts';
export { Pairs } from './pairs.ts';
export { namesJobTrial, onlyFramesTransaction, promptJobMs, trialOfJob } from './periodic.ts';
export { inOrder, type PeriodicJob, type PlannedFailure, type PlannedTrial, trialsAt } from './plan.ts';
export { isAlike, type Overlap } from './races/overlaps.ts';
export { automaticRaces, raceKinds, schedulesOf, seamOfActor } from './races/plan.ts';
export {
  isSentTwice,
  keyOf,
  labelOf,
  otherSide,
  type Point,
  type Race,
  raceInWords,
  type Schedule,
  type Side,
  serialSchedulesOf,
  type Trace,
  traceIn,
} from './races/race.ts';
export { Ranking } from './ranking.ts';
export { gapMax, type SampleGroup, sample } from './sampling.ts';
export { questionOnUnreadLink, traitsOf } from './seam-kinds.ts';
export {
  bringsWork,
  fanOutNs,
  isDurable,
  isTableOf,
  objectsOf,
  SeamWatch,
  type SeenSeam,
  seamName,
  stepOf,
  turnName,
  turnsMax,
  withAliasesOfScripts,
} from './seams.ts';
export * from './selection.ts';
export { changedSince, type Earlier } from './since.ts';
export { kindOfStep, requestOf, stepsIn, withPlaces } from './steps.ts';
export { everyTryTrialsAt, isPlannedUnderLoad, whyNotPlanned } from './under-load.ts';
