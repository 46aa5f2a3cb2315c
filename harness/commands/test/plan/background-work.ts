/** Tells the nemeses that aim at background work what the baseline has shown of it. */
import { isDrawn } from '../../../../core/evidence/pairs.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { type Instance, type Learned, StoreLeases } from '../../../learn/index.ts';
import type { RankedPoint } from '../../../plan/index.ts';
import { entryNamed, type Run } from '../../../runs/index.ts';
import { type AttemptContext, pausePointsOf } from '../../../trials/index.ts';

const aimedAtWork = ({ plan, registry }: Run): readonly PlannedFault[] =>
  plan.faults.filter(({ nemesis }) => entryNamed(registry.nemeses, 'nemesis', nemesis).needs?.backgroundWork);

/** Does a fault of this run need to know what customers cause without faults? A random pair can do without. */
export const needsBaseline = (run: Run): boolean =>
  run.config.isAll === true ||
  run.plan.faults.some(({ trial }) => trial !== undefined) ||
  !aimedAtWork(run).every(isDrawn);

export const noBackgroundWork = 'no node wrote anything for a customer outside a request';

export const withOneNode = (role: string): string =>
  `${role} does background work, but has one node, so none could take over; if it may run twice, add --scale ${role}=2`;

/** The most telling first, each once. */
export function distinctPointsOf(
  instance: Instance,
  journeys: readonly Learned[],
): readonly (RankedPoint & { readonly journey: string })[] {
  const found = journeys
    .flatMap((learned) => pausePointsOf(instance, learned).map((point) => ({ ...point, journey: learned.name })))
    .sort((a, b) => a.rank - b.rank);
  return found.filter(({ place }, at) => found.findIndex((one) => one.place === place) === at);
}

/**
 * Writes `run.seen.backgroundWork` for this copy. Returns the leases for its trials, or why a run would prove nothing.
 */
export function noteBackgroundWork(
  run: Run,
  { instance, masks, journeys, ages }: Pick<AttemptContext, 'instance' | 'masks' | 'journeys' | 'ages'>,
): StoreLeases | string | undefined {
  if (aimedAtWork(run).length === 0) return undefined;
  const found = distinctPointsOf(instance, journeys);
  const single = [...new Set(found.map(({ job }) => job.role))].filter((role) => instance.nodesOf(role) === 1);
  const advice = single.map(withOneNode);
  const points = found.filter(({ job }) => !single.includes(job.role));
  const obstacle =
    advice.join('; ') ||
    `there is no leader to pause, because ${noBackgroundWork}; if such work comes later, raise --horizon, and otherwise try --nemesis pause`;
  if (points.length === 0) return needsBaseline(run) && !run.config.isAll ? obstacle : undefined;

  const foreign = [...(ages ? instance.system.state.foreign : [])].map(
    ([store, why]) => `the run may not have started ${store}, since ${why}; so no lease is aged there`,
  );
  for (const text of [...advice, ...foreign])
    run.remarks.add({
      text,
      preventsValid: false,
      ...(run.config.isAll && advice.includes(text) && { isAside: true }),
    });
  const nodes = instance.system.nodes.map(({ name, role }) => ({ name, role }));
  const { idPrefix, links: plane } = run;
  const options = { instance, plane, masks, journeys, points, ages };
  // The pause of a random pair comes among many customers.
  const inCrowd = aimedAtWork(run).some(isDrawn) && { leases: new StoreLeases({ ...options, idPrefix }) };
  run.seen.backgroundWork = { points, nodes, idPrefix, ...inCrowd };
  return new StoreLeases(options);
}
