/** Several customers at once, each with the fault of one trial. */
import type { Failure } from '../../../../../nemesis/aimed/index.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Joint } from '../../../../../nemesis/joint.ts';
import { killedBy, type Learned } from '../../../../learn/index.ts';
import { type PlannedFailure, type PlannedTrial, type SeenSeam, stepOf } from '../../../../plan/index.ts';
import { awaitFault } from '../inject.ts';
import type { Aim } from '../owners.ts';
import type { Sightings } from '../sightings.ts';
import type { AttemptContext } from '../types.ts';
import type { Crowd } from './crowd.ts';
import { holdTogether, type Member, pauseAmongOthers } from './joint.ts';
import type { CrowdAttempt, PlayedFault } from './types.ts';

/** Their connections carry one request at a time, so to reset or hold one touches no request of another customer. */
const oneAtATime = ['http1', 'postgres', 'mysql', 'mongodb', 'smtp'];

/**
 * Trials with the same key can share a group: single losses, lasting ones, the kills of one role, and the pauses of one
 * job. `undefined`: its fault would touch other customers than its own. `owners`: those of a crowd without faults.
 */
export function groupKeyOf(
  { load, instance }: AttemptContext,
  { name, planned: [first, second] }: PlannedTrial,
  journey: Learned,
  owners: Sightings,
): string | undefined {
  if (first === undefined || second !== undefined) return undefined;
  const { kind, seam, nemesis } = first;
  const isPlain = seam.doubt === undefined && !seam.isPoll && kind.lasts !== 'link' && seam.callees.size === 1;
  if (!isPlain || !oneAtATime.includes(seam.view?.protocol ?? '') || !owners.standsOut(seam, journey)) return undefined;
  const { failure } = kind;
  if (failure.name === 'crash-point') {
    // A later step would have to wait for the others, and have a fault too.
    if (seam.from === clients && seam.request !== journey.seams[0]?.request) return undefined;
    const role = killedBy(first) ?? '';
    // A group kills one node. The one that serves a customer, or gets its message, need not be the one that leads.
    const isInStep = instance.nodesOf(role) > 1 && servesStep(role, seam, journey);
    const where = isInStep ? ' in a step' : role === seam.from && owners.comesFromAnyNode(seam) ? ' at any node' : '';
    return failure.does === 'kill' && !failure.wholeRole ? `kill ${role}${where}` : undefined;
  }
  const { point, isStaleFirst } = load?.pauseOf(name) ?? {};
  // One BEGIN looks like another. And a successor can't be held for as long as the takeovers of others need.
  if (point?.kind === 'begin' || isStaleFirst) return undefined;
  if (point !== undefined) return `pause ${point.job.role} ${point.job.requests.map((one) => one.name)}`;
  if (!['lost-response', 'lost-request', 'error'].includes(failure.name) || nemesis?.silenceMs) return undefined;
  // Only alone can a customer's job be made due after each try.
  if (kind.endsWithRetries) return undefined;
  // Those that last share their wait.
  return kind.lasts === undefined ? 'loss' : 'every try';
}

function servesStep(role: string, seam: SeenSeam, { seams }: Learned): boolean {
  const { to, view, record } = stepOf(seam, seams) ?? {};
  return to === role && view?.mayWrite === true && (seam.record?.receivedAt ?? 0) < (record?.endedAt ?? 0);
}

/** `customers`: how many come, which is more than `trials` once those are halved. */
export const groupWith = (trials: readonly PlannedTrial[], learned: Learned, customers: number): CrowdAttempt => ({
  purpose: 'group',
  hasFaults: trials.length > 0,
  async play(crowd, context) {
    const sort = trials[0]?.planned[0]?.kind.failure.name;
    const scene = { crowd, context, learned, customers };
    const played = await (sort === 'pause-leader'
      ? holdTogether(scene, trials, (member) => pauseAmongOthers(scene, member))
      : sort === 'crash-point'
        ? holdTogether(scene, trials, async (member) => () => makeAimed(crowd, learned, member))
        : loseApart(crowd, trials, learned, customers));
    crowd.instance.system.settler.activity.markChanged();
    return played;
  },
});

async function loseApart(
  crowd: Crowd,
  trials: readonly PlannedTrial[],
  learned: Learned,
  customers: number,
): Promise<readonly PlayedFault[]> {
  const progress = { hasEnded: false, hadNoAnswer: false };
  const faults = trials.map((trial) => {
    const aim = crowd.owners.aimAt(trial.planned[0] as PlannedFailure, learned);
    return makeAimed(crowd, learned, { trial, aim, progress });
  });
  const visiting = crowd.together(customers, [learned]).finally(() => {
    progress.hasEnded = true;
  });
  return (await Promise.all([Promise.all(faults), visiting]))[0];
}

async function makeAimed(
  { instance: { system } }: Crowd,
  { pauseMs }: Learned,
  { trial, aim, progress, joint }: Omit<Member, 'joint'> & { readonly joint?: Joint },
): Promise<PlayedFault> {
  const planned = trial.planned[0] as PlannedFailure;
  const covers: Aim['covers'] = (edge) => aim.covers(edge) && planned.nemesis?.covers(edge) !== false;
  const armed = system.arm(planned.kind.failure as Failure, { ...aim, covers, joint }, planned.nemesis?.name);
  // Once the node is struck, no further request is held.
  void joint?.stopped.promise.then(() => (armed.fault.hits > 0 ? undefined : armed.heal()));
  const missed = await awaitFault(system, armed, planned, pauseMs, progress);
  const failure = trial.failures[0] as PlayedFault['failure'];
  const isPassedOver = joint !== undefined && armed.fault.hits === 0;
  return { id: armed.id, name: trial.name, failure, customer: aim.customer, missed, isPassedOver };
}
