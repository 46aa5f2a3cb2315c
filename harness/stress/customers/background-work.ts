/** Tells the nemeses that aim at background work what the baseline has shown of it. */
import { isDrawn } from '../../../core/evidence/pairs.ts';
import type { PlannedFault } from '../../../nemesis/index.ts';
import {
  type Instance,
  type Learned,
  type LearningContext,
  pausePointsIn,
  type RankedPoint,
  StoreLeases,
} from '../../baseline/index.ts';
import { entryNamed, type Run } from '../../run/index.ts';

const aimedAtWork = ({ plan, registry }: Run): readonly PlannedFault[] =>
  plan.faults.filter(({ nemesis }) => entryNamed(registry.nemeses, 'nemesis', nemesis).needs?.backgroundWork);

/** Does a fault of this run need to know what customers cause without faults? A random pair can do without. */
export const needsBaseline = (run: Run): boolean =>
  run.config.isAll === true ||
  run.plan.faults.some(({ trial }) => trial !== undefined) ||
  !aimedAtWork(run).every(isDrawn);

/** Writes `run.seen.backgroundWork`. Returns why a load would prove nothing. */
export function noteBackgroundWork(
  run: Run,
  context: LearningContext,
  journeys: readonly Learned[],
): string | undefined {
  if (aimedAtWork(run).length === 0) return undefined;
  const obstacle = notePoints(run, context, journeys);
  return needsBaseline(run) && !run.config.isAll ? obstacle : undefined;
}

/** The data of a system that the run has not started are not its own. */
export const mayAge = ({ config }: Run, { system }: Instance): boolean => config.ages !== false && !system.isAttached;

export function leasesOf({ seen }: Run): StoreLeases | undefined {
  const leases = seen.backgroundWork?.leases;
  return leases instanceof StoreLeases ? leases : undefined;
}

export const noBackgroundWork = 'no node wrote anything for a customer outside a request';

export const withOneNode = (role: string): string =>
  `${role} does background work, but has one node, so none could take over; if it may run twice, add --scale ${role}=2`;

/** The most telling first, each once. */
export function pausePointsOf(
  instance: Instance,
  journeys: readonly Learned[],
): readonly (RankedPoint & { readonly journey: string })[] {
  const isService = (role: string): boolean =>
    instance.nodesOf(role) > 0 && !instance.system.state.stores.includes(role);
  const found = journeys
    .flatMap(({ name, seams }) => pausePointsIn(seams, isService).map((point) => ({ ...point, journey: name })))
    .sort((a, b) => a.rank - b.rank);
  return found.filter(({ place }, at) => found.findIndex((one) => one.place === place) === at);
}

/** Those right behind a claim. A point may be so in one journey, and behind another job's writes in the next. */
export const openingPointsOf = (instance: Instance, journeys: readonly Learned[]): readonly RankedPoint[] =>
  journeys.flatMap((journey) => pausePointsOf(instance, [journey])).filter(({ opening }) => opening.length > 0);

function notePoints(run: Run, { instance, masks }: LearningContext, journeys: readonly Learned[]): string | undefined {
  const found = pausePointsOf(instance, journeys);
  if (found.length === 0)
    return `there is no leader to pause, because ${noBackgroundWork}; if such work comes later, raise --horizon, and otherwise try --nemesis pause`;

  const single = [...new Set(found.map(({ job }) => job.role))].filter((role) => instance.nodesOf(role) === 1);
  const advice = single.map(withOneNode);
  const points = found.filter(({ job }) => !single.includes(job.role));
  if (points.length === 0) return advice.join('; ');
  for (const text of advice) run.remarks.add({ text, preventsValid: false });
  for (const [store, why] of mayAge(run, instance) ? instance.system.state.foreign : []) {
    const text = `the run may not have started ${store}, since ${why}; so no lease is aged there`;
    run.remarks.add({ text, preventsValid: false });
  }
  const nodes = instance.system.nodes.map(({ name, role }) => ({ name, role }));
  const { idPrefix, links: plane } = run;
  const leases = new StoreLeases({ instance, plane, masks, journeys, points, idPrefix, ages: mayAge(run, instance) });
  run.seen.backgroundWork = { points, nodes, idPrefix, leases };
  return undefined;
}
