/** The systems that a run can test: those that come with the package, and those that users describe in a file. */

export type { Addresses } from '../../core/contracts/addresses.ts';
export { type Detours, exposureOf } from './application/exposure.ts';
export { canBeFenced, fitsOwnLoopback, refuseUnfenced, takenPorts } from './application/fence.ts';
export type { ApplicationOptions } from './application/index.ts';
export { type Diagnosis, diagnoseRefusals } from './application/missing.ts';
export { firstTestFileFor, runnerIn } from './application/npm-scripts.ts';
export { hasCommands, variablesOfCommands } from './application/on-host.ts';
export { findPlaywrightConfig, namesWebServer, playwrightConfigs } from './application/playwright.ts';
export { linesOfStart } from './application/procfile.ts';
export { mayRunInProcess, proposalFor } from './application/proposal.ts';
export { type ApplicationSurvey, hasOnlyStores, surveyApplication } from './application/survey.ts';
export { completeTarget } from './complete-target.ts';
export { readVariables } from './compose/env-file.ts';
export { compose } from './compose/index.ts';
export { type Obstacle, obstaclesIn } from './compose/obstacles.ts';
export { hostIn } from './compose/outside-hosts.ts';
export { filesChosenIn } from './compose/shell-settings.ts';
export { type ProjectSurvey, surveyProject } from './compose/survey.ts';
export type { TargetConventions } from './conventions.ts';
export { type Correction, correctionIn, FailedStart } from './failed-start.ts';
export { findTarget } from './find-target.ts';
export type { Known } from './known.ts';
export { asFound, rolesNotFound } from './kubernetes.ts';
export { optionValuesOf } from './option-values.ts';
export { expectsHttp, mainPortOf, type Port, type Ports, portNumbers, portsByName } from './ports.ts';
export { isReady } from './readiness.ts';
export { requestsFor } from './requests-for.ts';
export { scaled } from './scale.ts';
export type { HealthCheck, RestartPolicy, ServiceLife } from './services.ts';
export {
  type AwaitedWebhooks,
  awaitedWebhooks,
  isOutsideName,
  providerAt,
  type StartedStandIns,
  startStandIns,
  trustInPython,
  variablesIn,
} from './stand-ins/index.ts';
export { claimStrayError } from './stand-ins/stray-errors.ts';
export { isStoreProtocol, isStoreRole } from './store-roles.ts';
export { rememberingAgeing, withoutAgeing } from './stores/ageing.ts';
export { openFiles } from './stores/files.ts';
export { type FindStore, openStores, type Stores } from './stores/index.ts';
export type { StoreKind, StorePlace } from './stores/kind.ts';
export { kindAtPort } from './stores/login.ts';
export { objectReader } from './stores/objects.ts';
export { type StoreNode, whyForeign, withoutWrites } from './stores/origin.ts';
export { allRows, differingRows, recentRows, rowsThatMayHave } from './stores/pages.ts';
export { openReader } from './stores/reader.ts';
export { sqliteReader } from './stores/sqlite/index.ts';
export { sqsReader } from './stores/sqs.ts';
export {
  type ExpiringKey,
  type Held,
  type Row,
  type RowToAge,
  rowsMax,
  type Saved,
  type Snapshot,
  type StateReader,
  type StoreReader,
  type Survival,
  type Table,
  together,
} from './stores/state.ts';
export {
  anyTime,
  dayMs,
  hourMs,
  isStep,
  isTypedTime,
  liesAhead,
  minuteMs,
  type Time,
  timeIn,
  withoutType,
} from './stores/times.ts';
export type {
  DeploymentOptions,
  Membership,
  OtherNodes,
  Placement,
  StartCommand,
  Target,
  TargetNode,
  TlsFiles,
} from './target.ts';
