/**
 * Writes the command that repeats a run: the same load, faults and seed. Its operations may still interleave
 * differently.
 */

import { describeHost } from '../../core/contracts/ssh.ts';
import type { NemesisEntry } from './catalogue.ts';
import { defaults, majorityOf } from './defaults.ts';
import { formatDuration } from './duration.ts';
import { explorationPlan } from './load-settings.ts';
import { membersOfAll } from './nemesis-choice.ts';
import type { NemesisChoice, ResolvedConfig } from './resolved.ts';
import { flagOf } from './setting-names.ts';
import { settingKeys } from './settings.ts';

/** A setting, or another flag by its name in camel case. A list stands for a flag that is given several times. */
type Part = readonly [key: string, value: string | number | boolean | readonly string[] | undefined];

/**
 * Returns one line to paste into a shell. It has every setting that influences the run, unless that is the default and
 * the user has not named it. It leaves out where the run is stored and how it is shown.
 */
export function replayCommand(config: ResolvedConfig, known: readonly NemesisEntry[]): string {
  if (config.recheck !== undefined)
    return commandOf(commandNameOf(config), [['recheck', config.recheck.ids.join(',')]]);
  const command = config.command === undefined ? [] : ['--', ...config.command];
  return [commandOf(commandNameOf(config), partsOf(config, known)), ...command.map(quoted)].join(' ');
}

/** The command whose default plan is most like that of this run. */
export const commandNameOf = ({ isExploration }: Pick<ResolvedConfig, 'isExploration'>): string =>
  isExploration ? explorationPlan : 'test';

/** A field that is not named here is repeated as the flag of its name, so a new setting needs no change. */
export function partsOf(config: ResolvedConfig, known: readonly NemesisEntry[]): readonly Part[] {
  // How often it runs, in which order, where it is stored and how it is shown.
  const { repeat, keepGoing, since, recheck, runsDirectory, name, reporters, json, quiet, verbose, ...influential } =
    config;
  const { nemeses, isAll, isExploration, nemesisIntervalMs, timeMs, isTimeOpen, schedule, ...besideFaults } =
    influential;
  const { target, use, workload, command, seed, checkers, thresholds, targetOptions, scale, ssh, ...rest } =
    besideFaults;
  const { discovery, only, skip, changed, shard, findsLines, ages, named = [], ...others } = rest;
  const narrowing = schedule === undefined ? { only, skip, changed, shard: shard && `${shard.index}/${shard.of}` } : {};
  const all = {
    // With a command, the default is the system in the working directory.
    target: discovery === undefined ? target : undefined,
    use: use?.join(','),
    workload: command === undefined ? workload : undefined,
    ...(!isExploration && faultsOf(config, known)),
    seed,
    ...Object.fromEntries(
      Object.entries(others)
        .map(asFlag)
        .toSorted(([a], [b]) => rankOf(a) - rankOf(b)),
    ),
    checkers: checkers?.join(','),
    thresholds: thresholds.join(',') || undefined,
    ...hostsOf(config),
    targetOption: assignments(targetOptions),
    scale: assignments(scale ?? {}),
    ...discovery,
    ...narrowing,
    lines: findsLines,
    ageing: ages,
  };
  const usual = usualValuesOf(config);
  return Object.entries(all).filter(
    ([key, value]) => value !== undefined && (value !== usual[key] || named.includes(key)),
  );
}

/**
 * What a flag means unless the user gives it. That holds only by default: `--driver local` keeps a compose project out
 * of containers, and `--replicas 3` overrides the configuration file.
 */
export function usualValuesOf(config: ResolvedConfig): Readonly<Record<string, unknown>> {
  const { replicas, command, isExploration, workload, seed, arrivals } = config;
  const { driver, inventoryConsistency, nodeMemoryMb, nodeCpus, sshNetwork, sshNode } = defaults;
  return {
    ...{ driver, inventoryConsistency, nodeMemoryMb, nodeCpus, sshNetwork, sshNode },
    ...{ control: false, failFast: false, allowUnknown: false, sshTrustAnyHost: false },
    ...{ replicas: defaults.replicas, readQuorum: majorityOf(replicas), writeQuorum: majorityOf(replicas) },
    lease: formatDuration(defaults.leaseMs),
    ...(command === undefined ? { target: defaults.target } : { nemesis: 'all' }),
    // It chooses its journeys by itself, and draws nothing.
    ...(isExploration && { workload, seed, arrivals }),
  };
}

const asFlag = ([field, value]: Part): Part =>
  field.endsWith('Ms') && typeof value === 'number'
    ? [field.slice(0, -'Ms'.length), formatDuration(value)]
    : [field, value];

/** As in the help, since the order of the fields differs between a new run and a stored one. */
const rankOf = (key: string): number => (settingKeys as readonly string[]).concat(key).indexOf(key);

export function commandOf(command: string, parts: readonly Part[]): string {
  const words = parts.flatMap(([key, value = []]) =>
    typeof value === 'boolean'
      ? `--${value ? '' : 'no-'}${flagOf(key)}`
      : [value].flat().flatMap((one) => [`--${flagOf(key)}`, quoted(String(one))]),
  );
  return [`npx harness ${command}`, ...words].join(' ');
}

/**
 * A schedule file already contains the faults and the length of the run. Without one, both follow from the settings and
 * the seed.
 */
function faultsOf(config: ResolvedConfig, known: readonly NemesisEntry[]): Readonly<Record<string, Part[1]>> {
  if (config.schedule !== undefined) return { schedule: config.schedule };
  const choices = config.nemeses.map((choice) => describeChoice(choice, known));
  const time = config.timeMs % 1_000 === 0 ? config.timeMs / 1_000 : formatDuration(config.timeMs);
  return {
    nemesis: (config.isAll ? ['all', ...choices.filter((one) => !membersOfAll.includes(one))] : choices).join(','),
    nemesisInterval: config.nemesisIntervalMs === undefined ? undefined : formatDuration(config.nemesisIntervalMs),
    time: config.isTimeOpen ? undefined : time,
  };
}

function assignments(options: ResolvedConfig['targetOptions']): string | undefined {
  const all = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  return all.length === 0 ? undefined : all.join(',');
}

function hostsOf({ ssh }: ResolvedConfig): Readonly<Record<string, Part[1]>> {
  if (ssh === undefined) return {};
  const { hosts, ...others } = ssh;
  const flags = Object.entries(others).map(([key, value]) => [
    `ssh${key.charAt(0).toUpperCase()}${key.slice(1)}`,
    value,
  ]);
  return { nodes: hosts.map(describeHost).join(','), ...Object.fromEntries(flags) };
}

function describeChoice({ name, options }: NemesisChoice, known: readonly NemesisEntry[]): string {
  const definitions = known.find((entry) => entry.name === name)?.options ?? {};
  const changed = Object.entries(options).filter(([key, value]) => definitions[key]?.default !== value);
  return [name, ...changed.map(([key, value]) => `${key}=${value}`)].join(':');
}

/** Quotes a string for a POSIX shell, if it needs quotes. */
export function quoted(text: string): string {
  return /^[\w.,:=+/@%-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
