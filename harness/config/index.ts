/**
 * The settings of a run, their names and checks, and the exit codes. This folder reads no files or environment: the
 * command line does.
 */
export { describeHost, type SshConfig, type SshHost, sshHostSchema, sshSchema } from '../../core/contracts/ssh.ts';
export type {
  BugEntry,
  Catalogue,
  CatalogueEntry,
  NemesisEntry,
  NemesisOptionValue,
  TargetEntry,
} from './catalogue.ts';
export { defaults, recoveryMsOf, timersMsOf } from './defaults.ts';
export { defineConfig } from './define-config.ts';
export { durationSyntax, formatDuration, longestDurationMs, parseDurationMs } from './duration.ts';
export {
  describeExitCodes,
  type ExitCode,
  type ExitCodeName,
  exitCodeForVerdict,
  exitCodes,
  worstExitCode,
} from './exit-codes.ts';
export { explorationPlan, ofLoad } from './load-settings.ts';
export { membersOfAll } from './nemesis-choice.ts';
export { packageVersion } from './package-version.ts';
export { type PipelineSetting, pipelineSettings } from './pipeline-settings.ts';
export { inCode, regressionTest } from './regression-test.ts';
export { commandNameOf, commandOf, partsOf, quoted, replayCommand, usualValuesOf } from './replay-command.ts';
export { type ResolveOptions, resolveConfig, resolveReporters, type ScheduleSettings } from './resolve.ts';
export {
  type Discovery,
  discoverySchema,
  type NemesisChoice,
  type ResolvedConfig,
  resolvedConfigSchema,
} from './resolved.ts';
export { environmentNameOf, flagOf } from './setting-names.ts';
export { type Setting, type SettingKey, settingGroups, settingKeys, settings, type UserConfig } from './settings.ts';
export type { ConfigSources } from './sources.ts';
export { type ReadSettings, readSettings, refuseUnknownKeys } from './sources.ts';
export { suggest } from './suggest.ts';
export { definitionFilesIn, isTargetFile, targetFileIn, targetName } from './target-file.ts';
export { describeTested } from './tested.ts';
export { type JudgedThreshold, judgeThresholds } from './thresholds/index.ts';
export { describeUsageError, UsageError, type UsageErrorCode, type UsageProblem } from './usage-error.ts';
