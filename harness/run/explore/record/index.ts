/** What an exploration has found so far, and the files in which it keeps that. */

export { currentCommit } from './commit.ts';
export { Findings, type FindingsOptions, type TrialResult } from './findings.ts';
export { openJournal, readEarlier, readJournal } from './journal.ts';
export { claim, claimOf, type FirstLane, folderOfLane, type LanePart, type OtherLanes, seenFrom } from './lanes.ts';
export { publish } from './publish.ts';
export { commandFor, testFor } from './repeat.ts';
