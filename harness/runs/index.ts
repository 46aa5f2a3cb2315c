/**
 * What all runs share, with a folder for each phase: prepare → deploy → settle → gather → judge. `run.ts` is the object
 * that the phases work on, and `exercise.ts` lends the deployed target to a test or an exploration.
 */

export { openClient, runOnce } from './clients/client.ts';
export { type Contact, watchFirstContact } from './deploy/first-contact.ts';
export { type Deployment, deploy } from './deploy/index.ts';
export { collectLog, followLog, lastLogLines } from './deploy/logs.ts';
export { overtimeFactor } from './deploy/overtime.ts';
export { withTwinsAsReplicas } from './deploy/twins.ts';
export { exercise, stopCopy, tearDown, type Use } from './exercise.ts';
export { type AimedFaults, type ArmedFault, openAimedFaults } from './faults/aimed-faults.ts';
export { contextFor, limitsOf } from './faults/context.ts';
export { type FaultRunnerOptions, type FaultTurns, runFaults, runOne } from './faults/fault-runner.ts';
export { flush } from './gather/flush.ts';
export { gather } from './gather/index.ts';
export { readNodeLogs } from './gather/node-logs.ts';
export { trafficFilter } from './gather/traffic.ts';
export type { ObserverSettings, RunIo, RunObserver } from './io.ts';
export { isCutOff, judgeCutOff, writeBeginning } from './judge/cut-off.ts';
export { checkersOf, checkLimits, exitCodeOf, type Judgement, judge } from './judge/index.ts';
export { type RunResult, report, reportError, writeReports } from './judge/report.ts';
export { summarize, sumOfStats } from './judge/summary.ts';
export { formatOf, versioned } from './migrations/format.ts';
export { logIn, readEffects, readExploration } from './migrations/index.ts';
export { withDefinitions } from './own-definitions.ts';
export { controlBugOf, controlsOf } from './prepare/control-bug.ts';
export { defaultWorkloadOf, type PreparedRun, prepare } from './prepare/index.ts';
export { defaultTimeMsFor, mayHavePlan } from './prepare/observed.ts';
export { partsWithoutEffect } from './prepare/without-effect.ts';
export type { Registry } from './registry.ts';
export { entryNamed } from './registry.ts';
export { mindingMistakes, type Remark, takeRemarks } from './remarks.ts';
export { openRun, type Run, type RunPlace, runLimits } from './run.ts';
export { maskedResults, secretsOf } from './secrets.ts';
export { pendingWorkIn, settle } from './settle/index.ts';
export { heal } from './settle/start-all-nodes.ts';
export { hasNoRoute, isBrokenStep, pastBrokenPools } from './stage/broken-steps.ts';
export { askAll, type Check, checksOf, evidenceOf, settleChecks, totalsOf } from './stage/checks.ts';
export { setUp, stageInThread } from './stage/in-thread.ts';
export { openStage, type Stage, statedHorizonMs } from './stage/index.ts';
export { lastRound } from './stage/last-round.ts';
export {
  answerMs,
  compileMs,
  declineMs,
  delayMs,
  everyAttemptMs,
  lastLookAfterMs,
  learningCalmMs,
  lookPauseMs,
  noteAfterMs,
  patienceMsOf,
  pollMs,
  proofWaitMs,
  raceMs,
  requestWaitMs,
} from './stage/patience.ts';
export type { Clock, HorizonWait, Settler, Waited } from './stage/settle.ts';
export { isLongRun, runFiles } from './stored/files.ts';
export { readRunOutline } from './stored/outline.ts';
export { expectOutput, maskAbandonedOutput, maskOutput } from './stored/output.ts';
export { type StoredConfig, withRelativePaths } from './stored/project-paths.ts';
export { copyEvidence, createRunDirectory, createRunsDirectory } from './stored/run-directory.ts';
export {
  type FilesInstead,
  type FinishedRun,
  forReports,
  readRun,
  readRunSetup,
  readStoredConfig,
  readStoredSignals,
  secretsOfStored,
} from './stored/saved-run.ts';
export { lengthMs, readSchedule, scheduleSettings, withRealRequests, writeSchedule } from './stored/schedule-file.ts';
export { carryOverSettings, readOriginals, runOf } from './stored/unmasked.ts';
export { startRunClock } from './time.ts';
