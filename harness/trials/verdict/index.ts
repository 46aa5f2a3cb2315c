/** The log of an exploration, and the pure functions that read it: what is due, and what was found. */

export {
  hasSlowRepair,
  isRepairable,
  mayBeRepaired,
  missesAgedRows,
  mustWaitAlone,
  patienceMsFor,
  type Suspect,
  startUpMsIn,
  suspectsIn,
  timersMsIn,
  toWaitFor,
} from './absences.ts';
export { crashedByFaultsIn } from './crashes.ts';
export { type DueGroup, likelyOutagesIn, repairedIn, sortOf, unexplainedIn, unrepeatedIn } from './crowds.ts';
export { endingsIn, type Standing, standingIn } from './endings.ts';
export { type Estimate, estimateIn, leftMsIn, timeLeftOf } from './estimate.ts';
export { explorationOf, waitingIn } from './exploration.ts';
export { lateMsOf, servedAfterFaultsMs, spoiltLaterIn } from './late-changes.ts';
export {
  type AttemptOfTrial,
  attemptIn,
  type Check,
  type Entry,
  entriesOf,
  type Fact,
  type Harm,
  horizonMsIn,
  isFault,
  isRepetitionOf,
  isUnderLoad,
  type Log,
  lanesIn,
  type Planned,
  type Proof,
  type Sort,
  watchMsIn,
} from './log.ts';
export { withDumpedSites } from './logged-sites.ts';
export { type Due, type DueTry, next } from './next.ts';
export { examplesIn, isTooLateForCopy, type Place } from './order.ts';
export { type Recheck, recheckedIn, widening } from './recheck.ts';
export { canRejudge, rejudge } from './rejudge.ts';
export { stillHeldIn } from './resume.ts';
export { assertFollows } from './transitions.ts';
