/** Tells the nemeses that aim at background work what the baseline has shown of it. */
import { isDrawn } from '../../../core/evidence/pairs.ts';
import type { PlannedFault } from '../../../nemesis/index.ts';
import { type Instance, type Learned, pausePointsIn } from '../../baseline/index.ts';
import { entryNamed, type Run } from '../../run/index.ts';

const aimedAtWork = ({ plan, registry }: Run): readonly PlannedFault[] =>
  plan.faults.filter(({ nemesis }) => entryNamed(registry.nemeses, 'nemesis', nemesis).needs?.backgroundWork);

/** Does a fault of this run need to know what customers cause without faults? A random pair can do without. */
export const needsBaseline = (run: Run): boolean => !aimedAtWork(run).every(isDrawn);

/** Writes `run.seen.backgroundWork`. Returns why a load would prove nothing. */
export function noteBackgroundWork(run: Run, instance: Instance, journeys: readonly Learned[]): string | undefined {
  if (aimedAtWork(run).length === 0) return undefined;
  const obstacle = notePoints(run, instance, journeys);
  return needsBaseline(run) ? obstacle : undefined;
}

function notePoints(run: Run, instance: Instance, journeys: readonly Learned[]): string | undefined {
  const { nodes, state } = instance.system;
  const isService = (role: string): boolean => instance.nodesOf(role) > 0 && !state.stores.includes(role);
  const found = journeys.flatMap(({ seams }) => pausePointsIn(seams, isService)).sort((a, b) => a.rank - b.rank);
  if (found.length === 0)
    return 'there is no leader to pause, because no node wrote anything for a customer outside a request; if such work comes later, raise --horizon, and otherwise try --nemesis pause';

  const single = [...new Set(found.map(({ job }) => job.role))].filter((role) => instance.nodesOf(role) === 1);
  const advice = single.map(
    (role) =>
      `${role} does background work, but has one node, so none could take over; if it may run twice, add --scale ${role}=2`,
  );
  const points = found
    .filter(({ job, place }, at) => !single.includes(job.role) && found.findIndex((one) => one.place === place) === at)
    .map(({ job, request, kind, place }) => ({ job, request, kind, place }));
  if (points.length === 0) return advice.join('; ');
  for (const text of advice) run.remarks.add({ text, preventsValid: false });
  run.seen.backgroundWork = { points, nodes: nodes.map(({ name, role }) => ({ name, role })), idPrefix: run.idPrefix };
  return undefined;
}
