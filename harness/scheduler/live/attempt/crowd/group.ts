/** Several customers at once, each with the fault of one trial. */
import type { Failure } from '../../../../../nemesis/aimed/index.ts';
import type { Learned, PlannedFailure, PlannedTrial } from '../../../../baseline/index.ts';
import { awaitFault } from '../inject.ts';
import type { Owners } from '../owners.ts';
import type { CrowdAttempt, PlayedFault } from './types.ts';

/** Their connections carry one request at a time, so a reset ends no request of another customer. */
const oneAtATime = ['http1', 'postgres', 'mysql', 'mongodb', 'smtp'];

/** Does its fault touch only the customer at whom it is aimed? `owners`: those of a crowd without faults. */
export function mayShare({ planned: [first, second] }: PlannedTrial, journey: Learned, owners: Owners): boolean {
  if (first === undefined || second !== undefined) return false;
  const { kind, seam, nemesis } = first;
  const isLoss = ['lost-response', 'lost-request', 'error'].includes(kind.failure.name) && !nemesis?.silenceMs;
  const isPlain = seam.callees.size === 1 && seam.doubt === undefined && !seam.isPoll && kind.lasts === undefined;
  return isLoss && isPlain && oneAtATime.includes(seam.view?.protocol ?? '') && owners.standsOut(seam, journey);
}

/** `customers`: how many come, which is more than `trials` once those are halved. */
export const groupWith = (trials: readonly PlannedTrial[], learned: Learned, customers: number): CrowdAttempt => ({
  purpose: 'group',
  hasFaults: trials.length > 0,
  async play(crowd) {
    const { system } = crowd.instance;
    const progress = { hasEnded: false, hadNoAnswer: false };
    const faults = trials.map(async ({ name, planned: [first], failures: [failure] }): Promise<PlayedFault> => {
      const planned = first as PlannedFailure;
      const aim = crowd.owners.aimAt(planned.seam, learned);
      const covers: typeof aim.covers = (edge) => aim.covers(edge) && planned.nemesis?.covers(edge) !== false;
      const armed = system.arm(planned.kind.failure as Failure, { ...aim, covers }, planned.nemesis?.name);
      const missed = await awaitFault(system, armed, planned, learned.pauseMs, progress);
      return { id: armed.id, name, failure: failure as PlayedFault['failure'], customer: aim.customer, missed };
    });
    const visiting = crowd.together(customers, [learned]).finally(() => {
      progress.hasEnded = true;
    });
    const [played] = await Promise.all([Promise.all(faults), visiting]);
    system.settler.activity.markChanged();
    return played;
  },
});
