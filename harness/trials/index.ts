/**
 * The scheduler of `harness test` and `harness explore`. `verdict/` reads the log and says what is due, and touches no
 * system. `live/` makes the attempts on one. `earlier/` says what an earlier run still means after a fix.
 */
export * from './earlier/index.ts';
export * from './live/index.ts';
export {
  canRejudge,
  crashedByFaultsIn,
  type Entry,
  entriesOf,
  estimateIn,
  explorationOf,
  type Fact,
  type Log,
  lanesIn,
  type Proof,
  recheckedIn,
  rejudge,
  standingIn,
  stillHeldIn,
  timeLeftOf,
  waitingIn,
  withDumpedSites,
} from './verdict/index.ts';
