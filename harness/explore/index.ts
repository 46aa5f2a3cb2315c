/**
 * The explorer's logic, which touches no system. Each folder imports only those before it:
 *
 * 1. `model/`: effects, answers and options, as plain data.
 * 2. `policy/`: what people have said. The accept file, known libraries, and every list of names.
 * 3. `effects/`: from the changes of stores and the calls of stand-ins to masked effects.
 * 4. `plan/`: seams, failures and races, and which trials are made in which order.
 * 5. `oracle/`: the allowed endings, and the rules that name a difference from them.
 * 6. `verdict/`: the log of observations, what is due by it, and what it has found.
 */

export { brokerReader, changesBetween, Masks, tableOfCall, tablesOfCalls, withNames } from './effects/index.ts';
export {
  type Change,
  digestOf,
  distinct,
  type Effect,
  type ExploreOptions,
  type ExploreSettings,
  exploreOptionsSchema,
  isAmong,
  isOutside,
  isRecord,
  linesOf,
  minus,
  parseLine,
  RequestNames,
  repeatsRead,
  stepInWords,
  withoutCodes,
  withoutPolls,
} from './model/index.ts';
export {
  type Answers,
  type Assessment,
  answerOf,
  type Baseline,
  briefly,
  type Finding,
  formsOn,
  hasFailed,
  isOpen,
  judgementIn,
  loadObservation,
  type Observation,
  Oracle,
  type Order,
  pathOf,
  readRulings,
  storeBaseline,
} from './oracle/index.ts';
export {
  automaticRaces,
  changedSince,
  type Earlier,
  type FailureKind,
  failureKinds,
  fanOutNs,
  inOrder,
  isDurable,
  isNamed,
  keyOf,
  leaveSenderInDoubt,
  leftOutByName,
  type NodeCount,
  type Overlap,
  occurrencesAt,
  otherSide,
  Pairs,
  type PlannedFailure,
  type PlannedTrial,
  type Point,
  type Precaution,
  type Race,
  raceInWords,
  raceKinds,
  refuseImpossible,
  type SampleGroup,
  type Schedule,
  SeamWatch,
  type SeenSeam,
  type Selection,
  type Side,
  schedulesOf,
  seamName,
  seamOfActor,
  select,
  serialSchedulesOf,
  type Trace,
  traceIn,
  traitsOf,
  trialsAt,
  turnName,
  turnsMax,
  withPartsOfNames,
  writesAfterAnswers,
} from './plan/index.ts';
export { addRuling, namesForeignKey, type Rulings, usualAcceptFile } from './policy/index.ts';
export * from './verdict/index.ts';
