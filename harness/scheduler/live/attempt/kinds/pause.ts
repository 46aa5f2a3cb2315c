/** An attempt in which a node is paused in the middle of its background work, until another has taken that over. */
import { factsOf } from '../../../../../core/evidence/index.ts';
import { takeover, whyNoTakeover } from '../../../../../core/evidence/takeover.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { pauseAtWork } from '../../../../../nemesis/takeover/index.ts';
import { pausePointsIn, StoreLeases, seamName } from '../../../../baseline/index.ts';
import { defaults } from '../../../../config/index.ts';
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

async function visitWithPause(context: AttemptContext, { learned, trial, retries }: Attempt): Promise<Injected> {
  const { instance, masks, journeys, ages } = context;
  const { nodes, settler, inject, plane } = instance.system;
  const { horizonMs } = settler;
  const point = pausePointsIn(learned.seams, (role) => instance.nodesOf(role) > 1).find(({ seam }) =>
    trial?.planned.some((planned) => seamName(planned.seam) === seamName(seam)),
  );
  instance.seams.begin();
  if (point === undefined || inject === undefined)
    return { visit: await instance.visit(learned.name, { retries }), apart: 'it is not background work here' };

  const catchMs = requestWaitMs.inTrial(point.seam.atMs) + learned.pauseMs + horizonMs;
  const giveUpMs = horizonsUntilGivingUp * horizonMs;
  const reaperMs = Math.min(defaults.budgetMs, context.timeLeftMs());
  const points = [point];
  // Also in a confirmation: without ageing, the takeover would not come again.
  const leases = new StoreLeases({ instance, plane, masks, journeys, points, ages });
  const lease = await leases.open();
  const options = { work: { points, nodes }, lease, point, catchMs, horizonMs, giveUpMs, reaperMs, holdMs: 0 };
  const { ended, heal } = inject(takeover.nemesis, point.place, {
    inject: (fault, ofFault, signal) =>
      pauseAtWork(fault, options, ofFault, AbortSignal.any([signal, instance.system.signal])),
  });
  const [visit, record] = await Promise.all([instance.visit(learned.name, { retries }), ended])
    .finally(heal)
    .finally(leases.writes.stop);
  settler.activity.markChanged();

  const facts = factsOf(record, takeover);
  const failed = record.proofs.find(({ holds }) => !holds);
  if (facts === undefined) return { visit, missed: failed?.detail ?? 'no node was paused' };
  const pausedMs = msOf(facts.resumedAt - facts.pausedAt);
  const apart = `no node took over within ${Math.round(pausedMs / 1000)} s; ${whyNoTakeover(facts)}`;
  return {
    visit,
    paused: { does: 'pause', node: facts.node, forMs: controlFactor * pausedMs },
    ...(facts.successor === undefined && { apart }),
    ...defined({ overwritten: facts.staleWrite.overwritten }),
  };
}
