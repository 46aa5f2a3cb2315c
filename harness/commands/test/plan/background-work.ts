/** Tells the nemeses that aim at background work what the baseline has shown of it. */
import type { Question } from '../../../../core/evidence/exploration.ts';
import { isDrawn } from '../../../../core/evidence/pairs.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { isLocked } from '../../../../nemesis/takeover/index.ts';
import { type Instance, type Learned, StoreLeases } from '../../../learn/index.ts';
import { questionOnSecondNode, type RankedPoint } from '../../../plan/index.ts';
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

type Seen = Pick<AttemptContext, 'instance' | 'journeys' | 'rulings'>;

/** It takes a message, a lock or a row for itself, or it may lead. */
function claimsWork({ instance, journeys }: Seen, { job: { role, requests } }: RankedPoint): boolean {
  const { nodes, plane, settler } = instance.system;
  return (
    requests.some(({ does, isClaim }) => does === 'start' && isClaim) ||
    distinctPointsOf(instance, journeys).some(({ job, kind }) => job.role === role && kind === 'claim') ||
    journeys.some(({ seams }) => seams.some(({ from, isLock }) => from === role && isLock)) ||
    nodes.some((node) => node.role === role && plane.sessionLocksOf(node.name).length > 0) ||
    settler.activity.background.writesWhenIdle(role)
  );
}

/** For a point whose role has one node. `undefined`: it gets a second one. A `question` is for one that should. */
export function whyNoSecondNode(
  { config, target }: Run,
  seen: Seen,
  point: RankedPoint,
): { readonly why: string; readonly question?: Question } | undefined {
  const { role } = point.job;
  if (config.scale?.[role] === 1 || seen.rulings.isIgnored(questionOnSecondNode(role, '').name))
    return { why: `${role} never runs twice, as ${config.scale?.[role] === 1 ? '--scale' : 'the accept file'} says` };
  if (isLocked(point)) return { why: `a transaction holds the job of ${role}, which needs no takeover` };
  if (point.isUnqueued || !claimsWork(seen, point))
    return { why: `${role} has one node, and doesn't claim its work; if it may run twice, add --scale ${role}=2` };
  const { nodes, state } = seen.instance.system;
  const [foreign] = state.foreign.keys();
  const namesake = nodes.find((node) => [`${role}-1`, `${role}-2`].includes(node.role));
  const obstacle = [
    config.attach !== undefined && "--attach can't add one",
    target.project === undefined && 'only its target can give it another',
    foreign !== undefined && `a second one could do work twice in ${foreign}, which may not be the run's own`,
    namesake !== undefined && `a second one would have the name of ${namesake.role}`,
  ].find(Boolean);
  if (!obstacle) return undefined;
  return { why: `${role} has one node, and ${obstacle}`, question: questionOnSecondNode(role, obstacle) };
}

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
  seen: Seen & Pick<AttemptContext, 'masks' | 'ages'>,
): StoreLeases | string | undefined {
  const { instance, masks, journeys, ages } = seen;
  if (aimedAtWork(run).length === 0) return undefined;
  const found = distinctPointsOf(instance, journeys);
  const points = found.filter(({ job }) => instance.nodesOf(job.role) > 1);
  const ofSingles = found.flatMap((point) => (points.includes(point) ? [] : [whyNoSecondNode(run, seen, point)?.why]));
  const advice = [...new Set(ofSingles.flatMap((why) => why ?? []))];
  // Faults that aim by themselves, such as those of random pairs, must not look for the nodes of an earlier copy.
  delete run.seen.backgroundWork;
  const obstacle =
    advice.join('; ') ||
    `there is no leader to pause, because ${noBackgroundWork}; if such work comes later, raise --horizon, and otherwise try --nemesis pause`;
  const isHopeless = needsBaseline(run) && !run.config.isAll && !ofSingles.includes(undefined);
  if (points.length === 0) return isHopeless ? obstacle : undefined;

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
