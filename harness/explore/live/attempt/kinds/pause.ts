/** An attempt in which a node is paused in the middle of its background work, until another has taken that over. */
import { factsOf } from '../../../../../core/evidence/index.ts';
import { takeover } from '../../../../../core/evidence/takeover.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { pauseAtWork } from '../../../../../nemesis/takeover/index.ts';
import { pausePointsIn, seamName } from '../../../../baseline/index.ts';
import { requestWaitMs } from '../../../../run/index.ts';
import type { Injected } from '../inject.ts';
import type { Attempt, AttemptContext } from '../types.ts';
import type { AttemptKind } from './kind.ts';

/** One less than under load, because `--budget` promises an end within two horizons. */
const horizonsUntilGivingUp = 2;
/** The control doesn't see when a lease ends, and that may be later in its period than it was in the trial. */
const controlFactor = 1.5;

export const pause: AttemptKind = {
  isFor: ({ trial }) => trial?.planned[0]?.kind.failure.name === takeover.nemesis,
  visit: visitWithPause,
};

async function visitWithPause({ instance }: AttemptContext, { learned, trial, retries }: Attempt): Promise<Injected> {
  const { nodes, settler, inject } = instance.system;
  const { horizonMs } = settler;
  const point = pausePointsIn(learned.seams, (role) => instance.nodesOf(role) > 1).find(({ seam }) =>
    trial?.planned.some((planned) => seamName(planned.seam) === seamName(seam)),
  );
  instance.seams.begin();
  if (point === undefined || inject === undefined)
    return { visit: await instance.visit(learned.name, { retries }), apart: 'it is not background work here' };

  const catchMs = requestWaitMs.inTrial(point.seam.atMs) + learned.pauseMs + horizonMs;
  const giveUpMs = horizonsUntilGivingUp * horizonMs;
  const options = { work: { points: [point], nodes }, point, catchMs, horizonMs, giveUpMs, holdMs: 0 };
  const { ended, heal } = inject(takeover.nemesis, point.place, {
    inject: (fault, context, signal) =>
      pauseAtWork(fault, options, context, AbortSignal.any([signal, instance.system.signal])),
  });
  const [visit, record] = await Promise.all([instance.visit(learned.name, { retries }), ended]).finally(heal);
  settler.activity.markChanged();

  const facts = factsOf(record, takeover);
  const failed = record.proofs.find(({ holds }) => !holds);
  if (facts === undefined) return { visit, missed: failed?.detail ?? 'no node was paused' };
  const pausedMs = msOf(facts.resumedAt - facts.pausedAt);
  const apart = `no node took over within ${Math.round(pausedMs / 1000)} s; if a lease lasts longer, raise --horizon`;
  return {
    visit,
    paused: { does: 'pause', node: facts.node, forMs: controlFactor * pausedMs },
    ...(facts.successor === undefined && { apart }),
  };
}
