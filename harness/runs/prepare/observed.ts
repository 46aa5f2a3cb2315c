/**
 * Chooses between the two variants of a nemesis: one reads the target's description, the other observes its traffic.
 */
import { isDrawn } from '../../../core/evidence/pairs.ts';
import type { Nemesis, SchedulePlan } from '../../../nemesis/index.ts';
import {
  defaults,
  membersOfAll,
  parseDurationMs,
  type ResolvedConfig,
  recoveryMsOf,
  UsageError,
} from '../../config/index.ts';
import { isStoreRole, type Target } from '../../system/index.ts';
import type { Workload } from '../../workloads/index.ts';
import { withTwinsAsReplicas } from '../deploy/twins.ts';
import { entryNamed, type Registry } from '../registry.ts';

interface Setting {
  readonly config: ResolvedConfig;
  readonly target: Target;
  readonly workload: Workload;
}

/** Only journeys have a baseline, from which the variant learns. */
const isObserving = ({ observed }: Nemesis, { target, workload }: Setting): boolean =>
  observed !== undefined && workload.journeys !== undefined && Reflect.get(target, observed.unless) === undefined;

/** Journeys that all have checks run without a baseline. */
const learnsBaseline = ({
  config,
  workload,
}: {
  readonly config: ResolvedConfig;
  readonly workload: Workload | undefined;
}): boolean =>
  config.command !== undefined || workload?.journeys?.some((one) => !one.hasCheck && !one.hasCheckAll) === true;

const isOnlyPlanned = (name: string, nemeses: Registry['nemeses']): boolean =>
  nemeses.some((one) => one.name === name && one.isOnlyPlanned);

export function refuseWithoutPlan(config: ResolvedConfig, workload: Workload, { nemeses }: Registry): void {
  const choice = config.nemeses.find(({ name }) => isOnlyPlanned(name, nemeses));
  if (choice === undefined || learnsBaseline({ config, workload })) return;
  throw new UsageError({
    code: 'unsupported-fault',
    happened: `${choice.name} needs a customer: a command, or a journey without a check`,
    advice: `harness test --nemesis ${choice.name} -- sh order.sh`,
  });
}

/** May the run follow a plan of faults? Its dry run or its options can still rule that out. */
export const mayHavePlan = (
  config: ResolvedConfig,
  { workloads, nemeses }: Pick<Registry, 'workloads' | 'nemeses'>,
): boolean =>
  (config.isAll ?? config.isExploration) === true ||
  (config.nemeses.some(({ name }) => membersOfAll.includes(name) || isOnlyPlanned(name, nemeses)) &&
    learnsBaseline({ config, workload: workloads.find(({ name }) => name === config.workload) }));

/** The rest of the run then sees one nemesis under each name. */
export function withObservedVariants(registry: Registry, setting: Setting): Registry {
  const statedMs = setting.config.horizonMs ?? parseDurationMs(setting.target.horizon ?? '');
  const horizonMs = statedMs ?? defaults.horizonMs;
  const recoverWithinMs = recoveryMsOf(statedMs, setting.config.recoverWithinMs);
  const nemeses = registry.nemeses.map((nemesis) =>
    isObserving(nemesis, setting)
      ? { ...nemesis, requires: () => [], ...nemesis.observed?.create({ horizonMs, recoverWithinMs }) }
      : nemesis,
  );
  const variants = learnsBaseline(setting) ? nemeses.filter((nemesis) => isObserving(nemesis, setting)) : [];
  return { ...registry, nemeses: nemeses.map((nemesis) => nemesis.drawing?.(variants) ?? nemesis) };
}

/** The length of the load if the user has given none. Any role but the first may turn out to be a callee. */
export function defaultTimeMsFor(target: Target, config: ResolvedConfig, { nemeses }: Registry): number {
  const needed = config.nemeses.flatMap(({ name, options }) => {
    const { observed } = entryNamed(nemeses, 'nemesis', name);
    if (observed?.timeMs === undefined || Reflect.get(target, observed.unless) !== undefined) return [];
    const roles = new Set(target.nodes(config).map(({ role }) => role));
    return observed.timeMs(roles.size - 1 + Object.keys(target.standIns ?? {}).length, options);
  });
  return Math.max(config.timeMs, ...needed);
}

/** One sentence for each option that the user has set, and that only the other variant reads. */
export function ignoredOptions({ nemeses }: Registry, setting: Setting): readonly string[] {
  return setting.config.nemeses.flatMap(({ name, options }) => {
    const nemesis = nemeses.find((one) => one.name === name);
    if (nemesis?.observed === undefined) return [];
    const observes = isObserving(nemesis, setting);
    const { ignores, adds = [], unless } = nemesis.observed;
    return (observes ? ignores : adds)
      .filter((option) => option in options && options[option] !== nemesis.options[option]?.default)
      .map(
        (option) =>
          `${name}:${option} has no effect: it is for a target ${observes ? 'with' : 'without'} \`${unless}\``,
      );
  });
}

/**
 * Which role does background work shows only later. But if none has two nodes, and no plan can add one, no node can
 * have a successor.
 */
export function refuseWithoutSuccessor({ faults }: SchedulePlan, { nemeses }: Registry, setting: Setting): void {
  const { config, target } = setting;
  const fault = faults.find(
    (one) => !isDrawn(one) && entryNamed(nemeses, 'nemesis', one.nemesis).needs?.backgroundWork,
  );
  // The nodes of a system that runs already are counted when the run attaches to it.
  if (fault === undefined || config.attach !== undefined) return;
  if (target.project !== undefined && learnsBaseline(setting)) return;
  const roles = withTwinsAsReplicas(setting, target.nodes(config)).flatMap(({ role }) =>
    isStoreRole(target, role) ? [] : role,
  );
  if (new Set(roles).size < roles.length) return;
  const behind = roles.filter((role) => role !== target.clientRole);
  const flags = (behind.length > 0 ? behind : [target.clientRole]).map((role) => `--scale ${role}=2`);
  throw new UsageError({
    code: 'unsupported-fault',
    happened: `${fault.nemesis} needs a node that can take over, but each service of ${target.name} has only one`,
    expected: 'two nodes of the service that does the background work, if it may run twice',
    advice: flags.join(', or '),
  });
}
