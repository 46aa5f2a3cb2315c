/**
 * The scheduler's work on a system. `wiring.ts` puts it together, and `tasks/explorer.ts` tells its course. Each
 * folder imports only those before it:
 *
 * 1. `record/`: appends to the log, and writes the files of a run.
 * 2. `attempt/`: one visit under a failure or in a race, or one crowd, until its ending is clear.
 * 3. `tasks/`: does what the log says is due, from the first trial to the last confirmation.
 */
export {
  type AttemptContext,
  type Crowd,
  groupOf,
  isOfCustomer,
  type PlannedPause,
  type PlayedFault,
  pausePointsOf,
  type SecondNode,
  type Share,
  type Sum,
  signatureOf,
} from './attempt/index.ts';
export {
  addToJournal,
  awaitFile,
  changeSince,
  claim,
  confirmedBy,
  currentCommit,
  digestOfCode,
  type FirstLane,
  folderOfLane,
  isTaken,
  journalIn,
  type LaneMessage,
  laneMessageIn,
  lessonStoreOf,
  type OtherLane,
  type OtherLanes,
  postFile,
  progressOf,
  readEarlier,
  readJournal,
  reportsDue,
  restFileIn,
  resultAfter,
  roughly,
  seenFrom,
  soakClaim,
  tellerOf,
  type Work,
} from './record/index.ts';
export {
  type FailurePath,
  jobTrialsOf,
  type Load,
  type Rehearsal,
  type StormPath,
  trialsOf,
  unplaced,
} from './tasks/index.ts';
export { type WiredExploration, type Wiring, wireExploration } from './wiring.ts';
