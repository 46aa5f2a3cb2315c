/** An attempt in which a node is paused in the middle of its background work, until another has taken that over. */

import { tablesOf } from '../../../../../checkers/effects/index.ts';
import { whyUnproven } from '../../../../../core/evidence/faults.ts';
import { type FaultRecord, factsOf } from '../../../../../core/evidence/index.ts';
import { type TakeoverFacts, takeover, whyNoTakeover } from '../../../../../core/evidence/takeover.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { pauseAtWork } from '../../../../../nemesis/takeover/index.ts';
import { defaults } from '../../../../config/index.ts';
import { type AfterTakeover, changesBetween, rowOf, StoreLeases, withNames } from '../../../../learn/index.ts';
import { pausePointsIn, seamName } from '../../../../plan/index.ts';
import { requestWaitMs } from '../../../../runs/index.ts';
import type { Injected } from '../inject.ts';
import type { PlannedPause } from '../load.ts';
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

async function visitWithPause(context: AttemptContext, attempt: Attempt): Promise<Injected> {
  const { instance, changeLog, load } = context;
  const { learned, trial, retries } = attempt;
  const { nodes, settler, inject, clock } = instance.system;
  const planned = load?.pauseOf(trial?.name ?? '') ?? pauseOfExploration(context, attempt);
  instance.seams.begin();
  if (planned === undefined || inject === undefined)
    return { visit: await instance.visit(learned.name, { retries }), apart: 'it is not background work here' };

  const { point, leases, onMade, ...times } = planned;
  const catchMs = requestWaitMs.inTrial(point.seam.atMs) + learned.pauseMs + settler.horizonMs;
  const isDue = (request: object): boolean | undefined => instance.seams.isAt(point.seam, request);
  const options = { ...times, isDue, work: { points: [point], nodes }, lease: await leases.open(), point, catchMs };
  const { latest } = changeLog;
  let after: AfterTakeover | undefined;
  leases.onTakeover = (seen) => {
    after = seen;
  };
  // A pause that the end of the run has cut so short says nothing about leases.
  const asSeen = (record: FaultRecord): FaultRecord | [] => {
    const isShort = msOf((record.healedAt ?? 0) - record.startedAt) < settler.horizonMs;
    return instance.system.signal.aborted && isShort && whyUnproven(record) !== undefined ? [] : record;
  };
  const { id, ended, heal } = inject(
    takeover.nemesis,
    point.place,
    {
      inject: (fault, ofFault, signal) =>
        pauseAtWork(fault, options, ofFault, AbortSignal.any([signal, instance.system.signal])),
    },
    asSeen,
  );
  const visiting = instance.visit(learned.name, { retries }).then((visit) => ({ visit, leftAt: clock.now() }));
  const [{ visit, leftAt }, record] = await Promise.all([visiting, ended])
    .finally(heal)
    .finally(load ? undefined : leases.writes.stop);
  settler.activity.markChanged();

  const facts = factsOf(record, takeover);
  if (facts === undefined) return { visit, missed: whyUnproven(record) ?? 'no node was paused' };
  onMade(facts);
  instance.wasPaused = true;
  const pausedMs = msOf(facts.resumedAt - facts.pausedAt);
  const apart = `no node took over within ${Math.round(pausedMs / 1000)} s; ${whyNoTakeover(facts)}`;
  const changes = after ? changeLog.noise.without(changesBetween(latest, after.snapshot)) : [];
  const by = instance.sent.author();
  return {
    visit,
    faults: [id],
    paused: { does: 'pause', node: facts.node, forMs: controlFactor * pausedMs },
    // Under load, the checker of takeovers says whether there were enough.
    ...(facts.successor === undefined && load === undefined && { apart }),
    ...(facts.successor !== undefined && {
      takeover: {
        facts,
        changes: withNames(changes, visit.ids).map((change) => ({ ...change, by })),
        leased: tablesOf(changes.filter((change) => after?.rows.has(rowOf(change)))),
        hasOutwaitedPause: leftAt > facts.resumedAt,
      },
    }),
    ...defined({ overwritten: facts.staleWrite.overwritten, besides: besidesPause(facts) }),
  };
}

function pauseOfExploration(context: AttemptContext, { learned, trial }: Attempt): PlannedPause | undefined {
  const { instance, masks, journeys, ages } = context;
  const { plane, settler } = instance.system;
  const point = pausePointsIn(learned.seams, (role) => instance.nodesOf(role) > 1).find(({ seam }) =>
    trial?.planned.some((planned) => seamName(planned.seam) === seamName(seam)),
  );
  return (
    point && {
      horizonMs: settler.horizonMs,
      point,
      // Also in a confirmation: without ageing, the takeover would not come again.
      leases: new StoreLeases({ instance, plane, masks, journeys, points: [point], ages }),
      giveUpMs: horizonsUntilGivingUp * settler.horizonMs,
      reaperMs: Math.min(defaults.budgetMs, context.timeLeftMs()),
      holdMs: 0,
      onMade: () => undefined,
    }
  );
}

function besidesPause({ lease, role }: TakeoverFacts): string | undefined {
  const names = lease?.names.join(', ');
  if (lease?.endedBy === 'disconnecting') return `the harness also cut the connection from ${role} to ${names}`;
  return lease?.endedBy === undefined ? undefined : `the harness also aged the lease in ${names}`;
}
