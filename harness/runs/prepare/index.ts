/** Looks up everything that a configuration names, and checks that it works together, before anything is deployed. */

import type { SchedulePlan } from '../../../nemesis/index.ts';
import { defaults, isTargetFile, type ResolvedConfig, UsageError } from '../../config/index.ts';
import {
  asFound,
  findTarget,
  refuseUnfenced,
  requestsFor,
  rolesNotFound,
  scaled,
  type Target,
} from '../../system/index.ts';
import {
  allJourneys,
  callsFor,
  limitedTo,
  missingIn,
  missingLibraries,
  type Workload,
  workloadOf,
} from '../../workloads/index.ts';
import { withDefinitions } from '../own-definitions.ts';
import { entryNamed, type Registry } from '../registry.ts';
import { secretsOf } from '../secrets.ts';
import { withPossibleMembers } from './all.ts';
import { controlBugOf } from './control-bug.ts';
import { mayHavePlan, refuseWithoutPlan, refuseWithoutSuccessor, withObservedVariants } from './observed.ts';
import { partsToBreak } from './parts-to-break.ts';
import type { PreparedRun } from './prepared-run.ts';
import { scheduled } from './schedule.ts';
import { refuseUnreachableStandIns } from './stand-ins.ts';

export type { PreparedRun } from './prepared-run.ts';

/**
 * `given` replaces the faults of the configuration, and keeps the rate as it is. Throws a `UsageError` when the run is
 * impossible, or could prove nothing.
 */
export async function prepare(config: ResolvedConfig, packaged: Registry, given?: SchedulePlan): Promise<PreparedRun> {
  const known = await withDefinitions(packaged, config);
  const described = scaled(await findTarget(config.target, known), config);
  await refuseUnfenced(described, config);
  const found = await entryNamed(known.drivers, 'driver', config.driver).survey?.(config);
  const target = found === undefined ? described : asFound(described, found, config);
  refuseUnknownClientRole(target, config);
  refuseServiceNamedClient(target, config);
  refuseUnreachableStandIns(target, config);
  const workload =
    config.command === undefined
      ? config.isExploration
        ? workloadToExplore(target, config, known)
        : workloadFor(target, config.workload, known)
      : workloadOf(config.workload, 'Each run of the command is one customer.', []);
  const registry = withObservedVariants(known, { config, target, workload });
  await refuseWithoutLibraries(target);
  const mayPlan = mayHavePlan(config, registry);
  const scheduleOf = (chosen: ResolvedConfig, earlier?: SchedulePlan): SchedulePlan => {
    refuseWithoutPlan(chosen, workload, registry);
    const schedule = scheduled(chosen, target, registry, earlier, mayPlan);
    if (!chosen.isAll) refuseWithoutSuccessor(schedule, registry, { config: chosen, target, workload });
    refuseWhatCannotBeJudged(chosen, target, workload, registry);
    return schedule;
  };
  const possible = withPossibleMembers(config, registry, scheduleOf);
  const plan = scheduleOf(possible.config, given);
  const prepared: PreparedRun = {
    ...possible,
    // A replay must not go to whatever context is the current one by then.
    config: { ...possible.config, workload: workload.name, ...(found && { kubeContext: found.context }) },
    registry,
    target,
    found,
    absentRoles: found && rolesNotFound(described, found, config),
    secrets: secretsOf(config, target),
    workload,
    plan,
    unaskedCheckers: config.isExploration && known.checkers.filter((one) => !packaged.checkers.includes(one)),
    isReplay: (given ?? config.schedule) !== undefined,
    ...((config.command ?? config.isExploration) && { awaitsSilent: true }),
    fitsLoad: given === undefined && hasOurDefaultLoad(config),
    breaks: partsToBreak(plan.faults, config, target, registry),
  };
  if (config.control) controlBugOf(prepared);
  return prepared;
}

/**
 * Anything else may be why operations are not served, or is meant for the usual rate: a lower one could hide a seeded
 * bug, or let a threshold pass.
 */
function hasOurDefaultLoad(config: ResolvedConfig): boolean {
  const { target, rate, concurrency, opDeadlineMs, schedule, bug, thresholds } = config;
  const given = [rate, concurrency, opDeadlineMs, schedule, bug, thresholds[0], config.command];
  return !isTargetFile(target) && given.every((setting) => setting === undefined);
}

/** Where a function returns the nodes, only now is it known which roles there are. */
function refuseUnknownClientRole(target: Target, config: ResolvedConfig): void {
  const roles = [...new Set(target.nodes(config).map(({ role }) => role))];
  if (roles.includes(target.clientRole)) return;
  throw new UsageError({
    code: 'target-file-unreadable',
    happened: `\`clientRole\` of the target ${target.name} is ${target.clientRole}, but no node has that role`,
    expected: `one of ${roles.join(', ')}`,
  });
}

/** Its links would be those of the harness's clients, so their traffic would prove faults that were meant for it. */
function refuseServiceNamedClient(target: Target, config: ResolvedConfig): void {
  if (target.project === undefined || config.attach !== undefined) return;
  if (!target.nodes(config).some(({ name }) => name === 'client')) return;
  throw new UsageError({
    code: 'target-file-unreadable',
    happened: `a service of ${target.name} is named client, as the harness's own clients are on links`,
    expected: 'another name for that service',
    advice: "leave it out: --without client, or in a target compose(file, { without: ['client'] })",
  });
}

/** Such a run could only end as unknown. It may go ahead if `--checkers` leaves out the checker in question. */
function refuseWhatCannotBeJudged(
  config: ResolvedConfig,
  target: Target,
  workload: Workload,
  { nemeses }: Registry,
): void {
  const roles = [...new Set(target.nodes(config).map(({ role }) => role))];
  for (const { name } of config.nemeses) {
    const judgedBy = entryNamed(nemeses, 'nemesis', name).needs?.judgedBy;
    if (judgedBy === undefined || config.checkers?.includes(judgedBy.checker) === false) continue;
    const lacking = judgedBy.lacks({ target, roles, workload });
    if (lacking.length === 0) continue;
    throw new UsageError({
      code: 'unsupported-fault',
      happened: `${name} can't be judged on ${target.name}: ${lacking.join('; ')}`,
      expected: `what ${judgedBy.checker} needs for it (docs/reference/target.md), another nemesis, or --checkers without ${judgedBy.checker}`,
    });
  }
}

function workloadFor(target: Target, name: string, { workloads }: Registry): Workload {
  const workload = workloads.find((one) => one.name === name);
  if (workload === undefined) {
    throw new UsageError({
      code: 'unsupported-workload',
      happened: `the stored run had the workload ${name}, which no file defines now, or was not made by \`harness test\``,
      advice: 'the command that its report shows',
    });
  }
  if (workload.journeys !== undefined) return workload;
  const obstacle = obstacleTo(workload, target);
  if (obstacle === undefined) return limitedTo(performedBy(target, workload), workload);
  const others = workloads.filter((other) => obstacleTo(other, target) === undefined).map((other) => other.name);
  throw new UsageError({
    code: 'unsupported-workload',
    happened: `the workload ${name} can't be run against ${target.name}: ${obstacle}`,
    expected:
      others.length === 0
        ? 'a target that performs more operations'
        : `a workload that can (${others.join(', ')}), or a target that defines more`,
    ...(others[0] === undefined ? {} : { advice: `--workload ${others[0]}` }),
  });
}

async function refuseWithoutLibraries({ name, file, client }: Target): Promise<void> {
  const missing = file === undefined ? [] : await missingLibraries(client?.libraries ?? [], file);
  if (missing.length === 0) return;
  throw new UsageError({
    code: 'target-file-unreadable',
    happened: `the client of ${name} needs ${missing.join(' and ')}, which ${missing.length === 1 ? "isn't" : "aren't"} installed`,
    expected: 'the npm package beside the file of the target',
    advice: `npm install ${missing.join(' ')}`,
  });
}

/**
 * The operations of the workload that the target can perform, by name: with functions and a client of its own, or by
 * HTTP requests.
 */
function performedBy(target: Target, workload: Workload): object {
  return { ...requestsFor(target, workload.name), ...callsFor(target, workload)?.operations };
}

/** A target that has journeys, and can't run the usual workload, runs those. */
export function defaultWorkloadOf(target: Target, { workloads }: Registry): string {
  const canRun = (wanted: string): boolean =>
    workloads.some((workload) => workload.name === wanted && obstacleTo(workload, target) === undefined);
  return [defaults.workload, allJourneys].find(canRun) ?? defaults.workload;
}

/** Unless the user names one: all journeys, or else the first workload with scripts that this target can run. */
function workloadToExplore(target: Target, { workload, named }: ResolvedConfig, registry: Registry): Workload {
  const isWanted = ({ name, scripts }: Workload): boolean =>
    named?.includes('workload') ? name === workload : name === allJourneys || scripts !== undefined;
  const possible = registry.workloads.filter((one) => isWanted(one) && obstacleTo(one, target) === undefined);
  const found = possible.find(({ journeys }) => journeys) ?? possible.find(({ scripts }) => scripts);
  if (found !== undefined) return { journeys: [], ...workloadFor(target, found.name, registry) };
  throw new UsageError({
    code: 'unsupported-workload',
    happened: `${named?.includes('workload') ? `the workload ${workload}` : 'the target'} has no journey to explore`,
    expected:
      'a journey that its file exports (docs/guides/journeys.md), a shop (docs/reference/target.md#shops), or a command: harness explore -- ./place-order.sh',
  });
}

/** The reason why this target can't run this workload; `undefined` when it can. */
function obstacleTo(workload: Workload, target: Target): string | undefined {
  if (workload.journeys !== undefined) return undefined;
  const missing = missingIn(performedBy(target, workload), workload);
  if (missing.length > 0)
    return `its \`${target.operations === undefined ? 'requests' : 'operations'}\` have no ${missing.join(', ')}`;
  if (workload.needsBooks === true && target.finalReads === undefined)
    return 'its result can only be checked in the final state, and the target has no `finalReads`';
  return undefined;
}
