/** `harness explore`. `logic/` plans and judges, and touches no system. `live/` makes the attempts on one. */

export * from './live/index.ts';
export {
  addRuling,
  canRejudge,
  type ExploreOptions,
  type ExploreSettings,
  explorationOf,
  type FailureKind,
  failureKinds,
  heldIn,
  knownFileOf,
  type Log,
  type NodeCount,
  readRulings,
  recordKnown,
  rejudge,
  type SeenSeam,
  seamName,
  trialsAt,
  turnName,
  usualAcceptFile,
  whyOutdated,
} from './logic/index.ts';
