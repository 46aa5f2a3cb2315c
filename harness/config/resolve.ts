/**
 * Turns flags, environment and configuration file into the complete configuration of a run, or throws a `UsageError`.
 * It reads no files and draws no random numbers itself: the caller passes in the functions that do.
 */

import { defined } from '../../core/util/defined.ts';
import { resolveAttach } from './attach.ts';
import type { Catalogue, CatalogueEntry, TargetEntry } from './catalogue.ts';
import { defaults } from './defaults.ts';
import { resolveHosts } from './hosts.ts';
import { explorationPlan } from './load-settings.ts';
import { asksForAll, membersOfAll, type NemesisTargets, resolveNemeses } from './nemesis-choice.ts';
import { refuseUnusedSettings } from './pipeline-settings.ts';
import { resolveQuorums } from './quorums.ts';
import { type NemesisChoice, type ResolvedConfig, resolvedConfigSchema } from './resolved.ts';
import type { SettingKey, SettingValues } from './settings.ts';
import { asksForExploration, type ConfigSources, type ReadSettings, readSettings } from './sources.ts';
import { suggest } from './suggest.ts';
import { resolveTargetOptions } from './target-options.ts';
import { parseThreshold } from './thresholds/index.ts';
import { UsageError } from './usage-error.ts';

/** The argument of `resolveConfig`. */
export interface ResolveOptions extends ConfigSources {
  readonly catalogue: Catalogue;
  /**
   * The target from the file that `targetFileIn` returned. Its name is an absolute path, so that a replay finds it from
   * anywhere.
   */
  readonly targetFile?: TargetEntry | undefined;
  /** The files that the setting `use` names, as absolute paths. */
  readonly use?: readonly string[] | undefined;
  /** What a run is told besides its settings. */
  readonly customers?: Partial<ResolvedConfig> | undefined;
  /** Draws a random seed. Called if no seed is given. */
  readonly drawSeed: () => number;
  /** Reads the file that the setting `schedule` names. Throws a `UsageError` if it can't. */
  readonly readSchedule: (file: string) => ScheduleSettings;
  /** Reads a file that a setting names. Throws if it can't. */
  readonly readText: (file: string) => string;
}

/** What a schedule file contains in addition to the faults. */
export interface ScheduleSettings {
  readonly seed: number;
  readonly timeMs: number;
  /** The nemeses that its faults belong to. */
  readonly nemeses: readonly string[];
}

const shortestLeaseMs = 200;

/** Merges flags, environment, file and defaults. Throws a `UsageError` if a value is wrong. */
export function resolveConfig({
  catalogue,
  targetFile,
  use,
  customers,
  drawSeed,
  readSchedule,
  readText,
  ...sources
}: ResolveOptions): ResolvedConfig {
  const read = readSettings(sources);
  const hasCommand = customers?.command !== undefined;
  if (hasCommand) refuseConflictsWithCommand(read);
  const { values, origins } = withBugDefaults(read, catalogue);
  const originOf = (key: SettingKey): string => origins.get(key) ?? key;

  const target = targetFile?.name ?? values.target ?? defaults.target;
  const targets = targetFile === undefined ? catalogue.targets : [targetFile];
  requireName(
    'target',
    target,
    targets,
    originOf('target'),
    'for a target of your own, give the path of its file, such as ./target.ts; harness init writes one',
  );
  const targetEntry = targets.find(({ name }) => name === target);
  refuseUnusedSettings(values, targetEntry?.settings ?? [], originOf);
  const driver = values.driver ?? defaults.driver;
  requireName('driver', driver, catalogue.drivers, originOf('driver'));
  const ssh = resolveHosts(values, driver, originOf, readText);
  const attach = resolveAttach(values, driver, originOf);
  const workload = hasCommand ? 'command' : (values.workload ?? targetEntry?.workload ?? defaults.workload);
  if (!hasCommand) requireName('workload', workload, catalogue.workloads, originOf('workload'));
  if (values.bug !== undefined) requireName('bug', values.bug, catalogue.bugs, originOf('bug'));
  if (targetFile !== undefined) refuseBugs(values, originOf);
  for (const checker of values.checkers ?? [])
    requireName('checker', checker, catalogue.checkers, originOf('checkers'));

  refuseConflictsWithSchedule(values, originOf);
  const schedule = values.schedule === undefined ? undefined : readSchedule(values.schedule);
  const isExploration = asksForExploration(values);
  const asked = values.nemesis ?? schedule?.nemeses.map((name) => ({ name })) ?? (hasCommand ? ['all'] : undefined);
  const requested = asked === undefined || isExploration ? [...defaults.nemesis] : asked;
  const nemeses = resolveNemeses(requested, catalogue.nemeses, originOf('nemesis'), nemesisTargetsOf(values, originOf));
  const isAll = asksForAll(requested, catalogue.nemeses, originOf('nemesis'));
  const leaseMs = values.lease ?? defaults.leaseMs;
  if (leaseMs < shortestLeaseMs) {
    throw new UsageError({
      code: 'invalid-value',
      happened: `${originOf('lease')} is ${leaseMs} ms`,
      expected: `at least ${shortestLeaseMs} ms, so that the leader has time to renew it over the network and the disk`,
    });
  }

  return resolvedConfigSchema.parse({
    target,
    ...defined({ use }),
    workload,
    ...customers,
    nemeses,
    ...(isAll && { isAll }),
    ...(isExploration && { isExploration }),
    timeMs: values.time ?? schedule?.timeMs ?? defaultTimeMs(nemeses, catalogue),
    ...defined({
      rate: values.rate,
      concurrency: values.concurrency,
      opDeadlineMs: values.opDeadline,
      recoverWithinMs: values.recoverWithin,
      horizonMs: values.horizon,
    }),
    ...defined({ arrivals: values.arrivals ?? defaultArrivals(workload, nemeses, catalogue) }),
    seed: values.seed ?? schedule?.seed ?? drawSeed(),
    ...defined({ schedule: values.schedule }),
    repeat: values.repeat ?? 1,
    keepGoing: values.keepGoing ?? false,
    control: controlOf(values, nemeses, catalogue, originOf('control')),
    failFast: values.failFast ?? false,
    driver,
    ...defined({ ssh, bug: values.bug }),
    ...(values.checkers === undefined ? {} : { checkers: unique(values.checkers) }),
    ...resolveQuorums(values),
    leaseMs,
    inventoryConsistency: values.inventoryConsistency ?? defaults.inventoryConsistency,
    targetOptions: resolveTargetOptions({
      given: values.targetOption ?? [],
      target: targetEntry,
      nemeses,
      origin: originOf('targetOption'),
    }),
    thresholds: (values.thresholds ?? []).map((written) => thresholdOf(written, originOf('thresholds'))),
    ...resolveOutput(values, catalogue.reporters, originOf),
    quiet: values.quiet ?? false,
    verbose: values.verbose ?? false,
    allowUnknown: values.allowUnknown ?? false,
    runsDirectory: values.runsDirectory ?? defaults.runsDirectory,
    ...(values.network === undefined || values.network === 'auto' ? {} : { network: values.network }),
    name: values.name ?? (isExploration ? explorationPlan : nameOf(workload, nemeses, isAll, values.bug)),
    ...defined({
      nemesisIntervalMs: values.nemesisInterval,
      scale: values.scale,
      basePort: values.basePort,
      attach,
      kubeContext: values.kubeContext,
      kubeImage: values.kubeImage,
      dockerBase: values.dockerBase,
    }),
    nodeMemoryMb: values.nodeMemoryMb ?? defaults.nodeMemoryMb,
    nodeCpus: values.nodeCpus ?? defaults.nodeCpus,
  });
}

/**
 * A seeded bug shows only under a certain fault and load. It names them, and they are the defaults of a run with this
 * bug.
 */
function withBugDefaults(read: ReadSettings, { bugs }: Catalogue): ReadSettings {
  const { values, origins } = read;
  const bug = bugs.find(({ name }) => name === values.bug);
  if (bug === undefined || values.schedule !== undefined) return read;
  const { nemesis, workload, settings } = bug;
  const bugDefaults = readSettings({
    flags: values.nemesis === undefined ? { nemesis, workload, ...settings } : { workload },
    environment: {},
  });
  return { values: { ...bugDefaults.values, ...values }, origins: new Map([...bugDefaults.origins, ...origins]) };
}

function thresholdOf(written: string, origin: string): string {
  const threshold = parseThreshold(written);
  if (!('problem' in threshold)) return threshold.text;
  const { problem, expected } = threshold;
  throw new UsageError({ code: 'invalid-value', happened: `${origin}: ${problem}`, expected });
}

function nemesisTargetsOf(
  { nemesisTargets }: SettingValues,
  originOf: (key: SettingKey) => string,
): NemesisTargets | undefined {
  return nemesisTargets === undefined ? undefined : { value: nemesisTargets, origin: originOf('nemesisTargets') };
}

/**
 * Seeded bugs are in the code of the reference pipeline. Another target would run without the bug, and seem to survive
 * it.
 */
function refuseBugs(values: SettingValues, originOf: (key: SettingKey) => string): void {
  if (values.bug === undefined) return;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${originOf('bug')} works only with the reference pipeline, but ${originOf('target')} names another target`,
    expected: 'only one of the two',
  });
}

/** A command is a flag too, so it wins over a workload from the environment or the file. */
function refuseConflictsWithCommand({ origins }: ReadSettings): void {
  const bug = origins.get('bug');
  if (bug === undefined && origins.get('workload') !== '--workload') return;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${bug ?? '--workload'} and a command after -- are both given`,
    expected: `only one of the two: ${bug === undefined ? 'the command is the workload' : 'a seeded bug needs a workload of the reference pipeline'}`,
  });
}

/** A schedule file already contains the faults and the length of the load, so settings for them are rejected. */
function refuseConflictsWithSchedule(values: SettingValues, originOf: (key: SettingKey) => string): void {
  if (values.schedule === undefined) return;
  const conflicting = (['nemesis', 'nemesisTargets', 'nemesisInterval', 'time'] as const).find(
    (key) => values[key] !== undefined,
  );
  if (conflicting === undefined) return;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${originOf('schedule')} and ${originOf(conflicting)} are both given`,
    expected:
      'only one of the two: a schedule file already contains the faults, their times and the length of the load',
  });
}

/**
 * `--control` compares two runs of a fault that overloads the target. With other faults there is nothing to compare.
 */
function controlOf(
  values: SettingValues,
  nemeses: readonly NemesisChoice[],
  { nemeses: known }: Catalogue,
  origin: string,
): boolean {
  if (values.control !== true) return false;
  const controlled = known.filter(({ hasControl }) => hasControl === true).map(({ name }) => name);
  if (nemeses.some(({ name }) => controlled.includes(name))) return true;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${origin} does not work with the chosen nemeses`,
    expected: `--nemesis with ${controlled.join(' or ')}`,
  });
}

/** Returns the default length of the load. Some faults need longer than usual to show their effect. */
function defaultTimeMs(nemeses: readonly NemesisChoice[], { nemeses: known }: Catalogue): number {
  const needed = nemeses.map(({ name }) => known.find((entry) => entry.name === name)?.needs?.timeMs ?? 0);
  return Math.max(defaults.timeMs, ...needed);
}

function defaultArrivals(
  workload: string,
  nemeses: readonly NemesisChoice[],
  catalogue: Catalogue,
): ResolvedConfig['arrivals'] {
  const needed = nemeses.flatMap(
    ({ name }) => catalogue.nemeses.find((entry) => entry.name === name)?.needs?.arrivals ?? [],
  );
  return catalogue.workloads.find(({ name }) => name === workload)?.arrivals ?? needed[0];
}

/**
 * The reporters `list` and `json` both write to stdout, so a run can have only one of them. `--json` replaces `list`
 * among the default reporters, and is rejected if the user asks for `list` too.
 */
function resolveOutput(
  values: SettingValues,
  known: readonly CatalogueEntry[],
  originOf: (key: SettingKey) => string,
): Pick<ResolvedConfig, 'reporters' | 'json'> {
  requireReporters(values, known, originOf);
  const requested = [...(values.reporter ?? []), ...(values.addReporter ?? [])];
  const json = values.json ?? requested.includes('json');
  if (json && requested.includes('list')) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: 'the reporters list and json would both write to stdout',
      expected: 'only one of the two',
      advice: 'leave out list; or leave out json, and read verdict.json in the run directory',
    });
  }
  if (!json && requested.includes('json')) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${originOf('json')} is false, but the reporter json is chosen`,
      expected: 'only one of the two',
    });
  }
  const defaultReporters = defaults.reporters.filter((name) => !(json && name === 'list'));
  const reporters = unique([
    ...(json ? ['json'] : []),
    ...(values.reporter ?? defaultReporters),
    ...(values.addReporter ?? []),
  ]);
  return { json, reporters };
}

/** Returns the reporters to use on a finished run: the chosen ones, or the defaults. */
export function resolveReporters(flags: ConfigSources['flags'], known: readonly CatalogueEntry[]): readonly string[] {
  const { values, origins } = readSettings({ flags, environment: {} });
  requireReporters(values, known, (key) => origins.get(key) ?? key);
  return unique(values.reporter ?? defaults.reporters);
}

function requireReporters(
  values: SettingValues,
  known: readonly CatalogueEntry[],
  originOf: (key: SettingKey) => string,
): void {
  for (const key of ['reporter', 'addReporter'] as const) {
    for (const name of values[key] ?? []) requireName('reporter', name, known, originOf(key));
  }
}

/** Throws a `UsageError` if the name isn't known. `otherwise` is the advice if no known name is similar. */
function requireName(
  kind: string,
  name: string,
  known: readonly CatalogueEntry[],
  origin: string,
  otherwise?: string,
): void {
  const names = known.map((entry) => entry.name);
  if (names.includes(name)) return;
  throw new UsageError({
    code: 'unknown-name',
    happened: `${origin}: there is no ${kind} "${name}"`,
    expected: names.length === 0 ? `no ${kind} exists yet` : `one of ${names.join(', ')}`,
    ...adviceFor(name, names, otherwise),
  });
}

function adviceFor(
  name: string,
  names: readonly string[],
  otherwise: string | undefined,
): { readonly advice?: string } {
  const advice = suggest(name, names) ?? otherwise;
  return advice === undefined ? {} : { advice };
}

/** Names a run after its workload and faults, such as `orders-pause-leader+retry-storm`, to make it easy to find. */
function nameOf(workload: string, nemeses: readonly NemesisChoice[], isAll: boolean, bug: string | undefined): string {
  const names = nemeses.map(({ name }) => name);
  const faults = (isAll ? ['all', ...names.filter((name) => !membersOfAll.includes(name))] : names).join('+');
  return [workload, faults, ...(bug === undefined ? [] : [bug])].join('-').slice(0, 100);
}

function unique(names: readonly string[]): readonly string[] {
  return [...new Set(names)];
}
