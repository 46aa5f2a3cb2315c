/** Appends to the log of an exploration, and writes the files of its run. */

export { changeSince, currentCommit, digestOfCode } from './change.ts';
export {
  addToJournal,
  journalIn,
  readEarlier,
  readJournal,
} from './journal.ts';
export {
  claim,
  claimAfter,
  claimOf,
  claimOfOutage,
  type FirstLane,
  folderOfLane,
  isTaken,
  type LaneMessage,
  laneMessageIn,
  type OtherLane,
  type OtherLanes,
  restFileIn,
  seenFrom,
  soakClaim,
  tellerOf,
  type Work,
} from './lanes.ts';
export { type LessonStore, lessonStoreOf, type Singles } from './lessons.ts';
export { awaitFile, postFile } from './mailbox.ts';
export { confirmedBy, progressOf, reportsDue, resultAfter, roughly } from './progress.ts';
export { Recorder, type RecorderOptions } from './recorder.ts';
