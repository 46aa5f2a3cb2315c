/** Reads or plans the faults of a run, and refuses faults that are impossible, before anything is deployed. */

import { isDrawn } from '../../../core/evidence/pairs.ts';
import { defined } from '../../../core/util/defined.ts';
import {
  clients,
  defaultsOf,
  type Nemesis,
  nodeChoices,
  type PlannedFault,
  type PlanWindow,
  planSchedule,
  type SchedulePlan,
} from '../../../nemesis/index.ts';
import { formatDuration, membersOfAll, type ResolvedConfig, UsageError } from '../../config/index.ts';
import { isStoreRole, portsByName, type Target } from '../../system/index.ts';
import { createRandom } from '../../workloads/index.ts';
import { entryNamed, type Registry } from '../registry.ts';
import { readSchedule } from '../stored/schedule-file.ts';

/**
 * `given` is an earlier plan that replaces the faults of the configuration. Throws a `UsageError` when a fault needs
 * something that the target doesn't have, or more time than the run has.
 */
export function scheduled(
  config: ResolvedConfig,
  target: Target,
  { nemeses, protocols, pickableFailures }: Pick<Registry, 'nemeses' | 'protocols' | 'pickableFailures'>,
  given?: SchedulePlan,
  mayPlan = false,
): SchedulePlan {
  const plan =
    given ??
    (config.schedule === undefined
      ? planFor({ config, nemeses, target })
      : readSchedule(config.schedule, { nemeses, pickableFailures }).plan);
  refuseUnknownNodes(plan.faults, target, config);
  refuseWithoutParts(plan.faults, target, config, { nemeses, protocols });
  if (config.attach !== undefined) refuseOutOfReach(plan.faults, target, config, nemeses);
  if (given === undefined && config.schedule === undefined) {
    // A plan of faults goes into overtime instead.
    const faults = plan.faults.filter((one) => !mayPlan || isDrawn(one) || !membersOfAll.includes(one.nemesis));
    refuseTooLong({ ...plan, faults }, config, nemeses);
  }
  return plan;
}

/** Options whose value is a node or a role. `targets` also accepts a choice such as `one`. */
const nodeOptions = ['from', 'to', 'role'] as const;
const choiceOption = 'targets';

function refuseUnknownNodes(faults: readonly PlannedFault[], target: Target, config: ResolvedConfig): void {
  const nodes = target.nodes(config);
  const standIns = Object.keys(target.standIns ?? {});
  const known = new Set(nodes.flatMap(({ name, role }) => [name, role]));
  for (const { nemesis, options: given, pick } of faults) {
    const options: PlannedFault['options'] = { ...given, ...pick };
    for (const option of [...nodeOptions, choiceOption]) {
      const name = options[option];
      if (typeof name !== 'string' || name === '' || known.has(name)) continue;
      const isLinkEnd = option === 'from' || option === 'to';
      if (isLinkEnd && (name === clients || standIns.includes(name))) continue;
      if (option === choiceOption && nodeChoices.some((choice) => choice === name)) continue;
      const roles = [...new Set(nodes.map(({ role }) => role))];
      throw new UsageError({
        code: 'unknown-name',
        happened: `${nemesis}:${option} is ${name}, and ${target.name} has no such node or role`,
        expected: `${option === choiceOption ? `${nodeChoices.join(', ')}, ` : ''}a role (${roles.join(', ')}) or a node (${nodes[0]?.name ?? 'none'}, …)`,
        ...(standIns.length === 0
          ? {}
          : { advice: `only faults of links can aim at a stand-in: ${standIns.map((one) => `to=${one}`).join(', ')}` }),
      });
    }
  }
}

/**
 * Refuses faults for which the target definition lacks a part. They would have no effect, or no checker could judge the
 * result.
 */
function refuseWithoutParts(
  faults: readonly PlannedFault[],
  target: Target,
  { nemeses: asked }: ResolvedConfig,
  { nemeses, protocols }: Pick<Registry, 'nemeses' | 'protocols'>,
): void {
  const spoken = new Set(
    Object.values(target.ports ?? {}).flatMap((ports) =>
      Object.values(portsByName(ports)).map(({ protocol }) => protocol),
    ),
  );
  // What a port without a declared protocol speaks shows only during the run.
  const isUndeclared =
    spoken.size === 0 ||
    spoken.has(undefined) ||
    protocols.some(({ name, standsForAny }) => standsForAny === true && spoken.has(name));
  const hasCommands = isUndeclared || protocols.some(({ name, hasCommands: has }) => has === true && spoken.has(name));
  const missingFor = (name: string, options: PlannedFault['options']): readonly string[] => {
    const needed = new Set<string>(entryNamed(nemeses, 'nemesis', name).requires?.(options, hasCommands));
    if (options[choiceOption] === 'leaders') needed.add('leader');
    return [...needed].filter((part) => (target as unknown as Readonly<Record<string, unknown>>)[part] === undefined);
  };
  for (const { name, options } of [...asked, ...faults.map(named)]) {
    const missing = missingFor(name, options);
    if (missing.length === 0) continue;
    const able = nemeses.filter((other) =>
      other.needsNodeFaults === true ? target.nodeFaults !== undefined : other.breaks === undefined,
    );
    const names = able
      .filter(({ isOnlyPlanned }) => !isOnlyPlanned)
      .filter((other) => missingFor(other.name, defaultsOf(other)).length === 0)
      .map((other) => other.name);
    throw new UsageError({
      code: 'unsupported-fault',
      happened: `${name}${options[choiceOption] === 'leaders' ? ' of leaders' : ''} needs information that the target ${target.name} does not define`,
      expected: `a target with ${missing.map((part) => `\`${part}\``).join(', ')}, or another nemesis: ${names.join(', ')}`,
    });
  }
}

/** Converts a planned fault to the form in which a configuration names a nemesis. */
function named({ nemesis, options }: PlannedFault): ResolvedConfig['nemeses'][number] {
  return { name: nemesis, options };
}

/**
 * Refuses faults that need nodes started by the harness. Other nodes have no switch for clocks and disks, and their
 * calls can be led through proxies only if the target says at which ports they reach each other.
 */
export function refuseOutOfReach(
  faults: readonly PlannedFault[],
  { ports }: Target,
  { nemeses: asked }: ResolvedConfig,
  nemeses: readonly Nemesis[],
): void {
  const reasonFor = (name: string, options: PlannedFault['options']): string | undefined => {
    const nemesis = entryNamed(nemeses, 'nemesis', name);
    if (nemesis.actsOnCalls?.(options) === true && ports === undefined)
      return 'acts on calls between nodes, which do not pass through proxies here';
    if (nemesis.needsOwnNodes !== undefined)
      return `${nemesis.needsOwnNodes}, which is possible only with nodes that the harness starts itself`;
    return nemesis.needsNodeFaults === true
      ? 'breaks clocks or disks with a switch that nodes have only when the harness starts them'
      : undefined;
  };
  for (const { name, options } of [...asked, ...faults.map(named)]) {
    const reason = reasonFor(name, options);
    if (reason === undefined) continue;
    const able = nemeses
      .filter((nemesis) => !nemesis.isOnlyPlanned && reasonFor(nemesis.name, defaultsOf(nemesis)) === undefined)
      .map((nemesis) => nemesis.name);
    throw new UsageError({
      code: 'unsupported-fault',
      happened: `${name} ${reason}`,
      expected: `with --attach, a fault of the nodes themselves: ${able.join(', ')}`,
      advice:
        'leave out --attach: the harness then starts the nodes itself, with a proxy on every link; or name the `ports` at which nodes reach each other in the target',
    });
  }
}

/**
 * Refuses faults that last longer than the load. A fault that is cut off proves nothing, so the verdict could only be
 * unknown.
 */
function refuseTooLong(
  { faults, faultsMs, cleanAfterMs }: SchedulePlan,
  { leaseMs, timeMs }: ResolvedConfig,
  nemeses: readonly Nemesis[],
): void {
  for (const { nemesis, atMs, options } of faults) {
    const lastsMs = entryNamed(nemeses, 'nemesis', nemesis).typicalDurationMs({ leaseMs }, options);
    if (atMs + lastsMs <= faultsMs + cleanAfterMs) continue;
    const shareOfFaults = faultsMs / timeMs;
    const neededMs = Math.ceil((atMs + lastsMs) / shareOfFaults / 1000) * 1000;
    throw new UsageError({
      code: 'run-too-short',
      happened: `one ${nemesis} takes about ${formatDuration(Math.round(lastsMs))}, but ${formatDuration(timeMs)} of load leave only ${formatDuration(Math.round(faultsMs))} for faults`,
      expected: 'a load that is long enough for at least one fault of each nemesis',
      advice: `--time ${formatDuration(neededMs)}`,
    });
  }
}

function outlineOf(target: Target, config: ResolvedConfig): Omit<PlanWindow['target'], 'leaseMs'> {
  const roles = new Set(target.nodes(config).map(({ role }) => role));
  return {
    roles: [...roles].map((role) => ({ role, isStore: isStoreRole(target, role) })),
    defined: Object.keys(defined({ ...target })),
  };
}

export interface PlanOptions {
  readonly config: ResolvedConfig;
  readonly nemeses: readonly Nemesis[];
  readonly target?: Target;
}

/** Plans the faults of a configuration. The same seed gives the same plan. */
export function planFor({ config, nemeses, target }: PlanOptions): SchedulePlan {
  const random = createRandom(config.seed, 'schedule');
  return planSchedule({
    timeMs: config.timeMs,
    choices: config.nemeses.map(({ name, options }) => ({ nemesis: entryNamed(nemeses, 'nemesis', name), options })),
    target: { leaseMs: config.leaseMs, ...(target && outlineOf(target, config)) },
    random: () => random.float(),
    ...defined({ intervalMs: config.nemesisIntervalMs }),
  });
}
