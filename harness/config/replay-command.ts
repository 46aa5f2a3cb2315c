/**
 * Writes the command that repeats a run: the same load, faults and seed. Its operations may still interleave
 * differently.
 */

import { describeHost } from '../../core/contracts/ssh.ts';
import type { NemesisEntry } from './catalogue.ts';
import { defaults, majorityOf } from './defaults.ts';
import { formatDuration } from './duration.ts';
import { membersOfAll } from './nemesis-choice.ts';
import type { NemesisChoice, ResolvedConfig } from './resolved.ts';
import { flagOf } from './setting-names.ts';
import type { SettingKey } from './settings.ts';

/**
 * Returns one line to paste into a shell. It has every setting that influences the run, unless that is the default. It
 * leaves out where the run is stored and how it is shown.
 */
export function replayCommand(config: ResolvedConfig, known: readonly NemesisEntry[]): string {
  const { command, test, acceptFile, discovery, only, skip, budgetMs, shard, changed } = config;
  const budget = budgetMs === undefined ? undefined : formatDuration(budgetMs);
  const narrowing =
    config.schedule === undefined ? { only, skip, changed, shard: shard && `${shard.index}/${shard.of}` } : {};
  const words = [
    ...Object.entries({ ...discovery, test, acceptFile, ...narrowing, budget }).flatMap(([key, value = []]) =>
      [value].flat().flatMap((one) => [`--${flagOf(key)}`, one]),
    ),
    ...(config.findsLines === false ? ['--no-lines'] : []),
    ...(config.ages === false ? ['--no-ageing'] : []),
    ...(command === undefined ? [] : ['--', ...command]),
  ];
  return [commandOf('test', partsOf(config, known)), ...words.map(quoted)].join(' ');
}

export function partsOf(config: ResolvedConfig, known: readonly NemesisEntry[]): readonly Part[] {
  const majority = majorityOf(config.replicas);
  return [
    ['target', targetOf(config)],
    ['use', config.use?.join(',')],
    ['workload', config.command === undefined ? config.workload : undefined],
    ...faultsOf(config, known),
    ['seed', config.seed],
    ['bug', config.bug],
    ['control', config.control || undefined],
    ['failFast', config.failFast || undefined],
    ['rate', config.rate],
    ['arrivals', config.arrivals],
    ['concurrency', config.concurrency],
    ['opDeadline', config.opDeadlineMs === undefined ? undefined : formatDuration(config.opDeadlineMs)],
    ['horizon', config.horizonMs === undefined ? undefined : formatDuration(config.horizonMs)],
    ['recoverWithin', config.recoverWithinMs === undefined ? undefined : formatDuration(config.recoverWithinMs)],
    ['checkers', config.checkers?.join(',')],
    ['thresholds', config.thresholds.length === 0 ? undefined : config.thresholds.join(',')],
    ['driver', unlessDefault(defaults.driver, config.driver)],
    ...hostParts(config),
    ['replicas', unlessDefault(defaults.replicas, config.replicas)],
    ['readQuorum', unlessDefault(majority, config.readQuorum)],
    ['writeQuorum', unlessDefault(majority, config.writeQuorum)],
    ['lease', config.leaseMs === defaults.leaseMs ? undefined : formatDuration(config.leaseMs)],
    ['inventoryConsistency', unlessDefault(defaults.inventoryConsistency, config.inventoryConsistency)],
    ['targetOption', assignments(config.targetOptions)],
    ['scale', assignments(config.scale ?? {})],
    ['network', config.network],
    ['basePort', config.basePort],
    ['attach', config.attach],
    ['kubeContext', config.kubeContext],
    ['kubeImage', config.kubeImage],
    ['dockerBase', config.dockerBase],
    ['nodeMemoryMb', unlessDefault(defaults.nodeMemoryMb, config.nodeMemoryMb)],
    ['nodeCpus', unlessDefault(defaults.nodeCpus, config.nodeCpus)],
  ];
}

export function commandOf(command: string, parts: readonly Part[]): string {
  const flags = parts
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => (value === true ? `--${flagOf(key)}` : `--${flagOf(key)} ${quoted(String(value))}`));
  return [`npx harness ${command}`, ...flags].join(' ');
}

type Part = readonly [SettingKey, string | number | true | undefined];

/**
 * A schedule file already contains the faults and the length of the run. Without one, both follow from the settings and
 * the seed.
 */
function faultsOf(config: ResolvedConfig, known: readonly NemesisEntry[]): readonly Part[] {
  if (config.schedule !== undefined) return [['schedule', config.schedule]];
  const choices = config.nemeses.map((choice) => describeChoice(choice, known));
  const time = config.timeMs % 1_000 === 0 ? config.timeMs / 1_000 : formatDuration(config.timeMs);
  return [
    ['nemesis', (config.isAll ? ['all', ...choices.filter((one) => !membersOfAll.includes(one))] : choices).join(',')],
    ['nemesisInterval', config.nemesisIntervalMs === undefined ? undefined : formatDuration(config.nemesisIntervalMs)],
    ['time', config.isTimeOpen ? undefined : time],
  ];
}

/** With a command, the default is the system in the working directory. */
function targetOf({ target, command, discovery }: ResolvedConfig): string | undefined {
  if (command === undefined) return unlessDefault(defaults.target, target);
  return discovery === undefined ? target : undefined;
}

function assignments(options: ResolvedConfig['targetOptions']): string | undefined {
  const all = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  return all.length === 0 ? undefined : all.join(',');
}

function hostParts({ ssh }: ResolvedConfig): readonly Part[] {
  if (ssh === undefined) return [];
  return [
    ['nodes', ssh.hosts.map(describeHost).join(',')],
    ['sshKey', ssh.key],
    ['sshKnownHosts', ssh.knownHosts],
    ['sshTrustAnyHost', ssh.trustAnyHost || undefined],
    ['sshNetwork', unlessDefault(defaults.sshNetwork, ssh.network)],
    ['sshNode', unlessDefault(defaults.sshNode, ssh.node)],
  ];
}

function unlessDefault<Value>(defaultValue: Value, value: Value): Value | undefined {
  return value === defaultValue ? undefined : value;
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
