/**
 * Stalls a role for a while under load, so that all its callers retry. This can trigger a metastable failure (Bronson
 * and others, HotOS 2021): the retries keep the role overloaded after the stall.
 *
 * The size of the load λ decides what the run shows. With a retry budget β, callers send at most λ·(1+β); with A
 * attempts and no budget, up to λ·A. So the capacity μ of the role is measured before the load, and λ is chosen so that
 * λ·(1+β) < μ < λ·A. Only bounded retries then fit into μ.
 *
 *     harness test --nemesis retry-storm
 *
 * Requests to the stalled role hang. From time to time the proxies cut all hanging requests at the same moment, as a
 * load balancer does that gives up on its backends. Callers without jitter then retry all at once.
 */

import type { FaultAction, RequestView } from '../../core/contracts/links.ts';
import { retriesOf } from '../../core/contracts/retries.ts';
import type { FactsOf, FaultRecord } from '../../core/evidence/index.ts';
import { requestKinds } from '../../core/evidence/index.ts';
import { retryStorm as kind, type RetryStormFacts, retryPromise } from '../../core/evidence/retries.ts';
import { defined } from '../../core/util/defined.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault, PlannedRun } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { failCallee, stormOfCallees, stormOptions, unavailable } from '../storm/index.ts';

const label = 'stalled';
/**
 * Goodput has fallen if less than this share of the requests succeeded. The threshold is low because another fault may
 * pause the leader at the same time, and then there are few requests. The checker compares more exactly, with the clean
 * window of the run.
 */
const fallenShare = 0.5;

const options = {
  ...stormOptions,
  cutMs: {
    default: 900,
    description:
      'time between two cuts of all hanging requests, milliseconds; should be below the timeout of the callers',
  },
} as const;

export const retryStorm: Nemesis = {
  name: 'retry-storm',
  description:
    'Makes each callee fail and stall under load, so that its callers retry. For a target with `retries`, it stalls that role, at a load at which only bounded retries fit.',
  provenBy: 'the drop in the share of requests to the role that succeeded',
  options,
  actsOnCalls: () => true,
  requires: () => ['retries', 'classify'],
  colour: '#f43f5e',
  observed: stormOfCallees,
  needs: {
    // Recovery may take half a minute, and the checker needs as long again to tell it from chance.
    timeMs: 75_000,
    // With three attempts and a budget of a fifth, λ = 0.42·μ fits both conditions: 1.2·λ = 0.5·μ < μ, and 3·λ =
    // 1.26·μ > μ.
    calibration: (target) => {
      const retries = retriesOf(target);
      return retries === undefined ? undefined : { role: retries.edge.toRole, offeredShare: 0.42 };
    },
    judgedBy: { checker: 'bounded-retries', lacks },
  },
  // The stall, and four times as long for the retries after it: the checker judges whether the storm ends.
  typicalDurationMs: (_target, given) => 5 * millisecondsOf(given, 'durationMs', options.durationMs),
  inject,
};

function lacks({ target, roles, workload }: PlannedRun): readonly string[] {
  const { data, error } = retryPromise.safeParse(retriesOf(target));
  if (data === undefined)
    return [`\`retries\` has no valid ${error.issues.map(({ path }) => `\`${path.join('.')}\``).join(', ')}`];
  const { fromRole, toRole } = data.edge;
  const unknown = [fromRole, toRole].filter((role) => !roles.includes(role));
  if (unknown.length > 0)
    return [`\`retries.edge\` names ${unknown.join(' and ')}, but the roles are ${roles.join(', ')}`];
  return [
    ...(target.work?.[toRole] === undefined ? [`the target has no \`work\` to measure the capacity of ${toRole}`] : []),
    ...(workload.callsPerOperation?.[toRole] === undefined
      ? [
          `the load that the workload ${workload.name} puts on ${toRole} is unknown (only that of orders on payment is known)`,
        ]
      : []),
  ];
}

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { durationMs, how, cutMs } = readOptions(fault, options);
  const retries = retriesOf(context.target.definition);
  if (retries === undefined)
    throw new Error(
      `${fault.nemesis}: the target does not say which role retries requests to which; expected the property \`retries\``,
    );
  const { fromRole, toRole } = retries.edge;
  const [callers, callees] = [fromRole, toRole].map((role) => new Set(context.target.nodesOfRole(role)));
  const isStormed = (from: string, to: string, kind: string | undefined): boolean =>
    kind === requestKinds.effect && callers?.has(from) === true && callees?.has(to) === true;

  const seen = { successes: 0, stalled: 0, callers: new Set<string>() };
  const stopListening = context.plane.onTraffic(({ from, to, kind, status, faults }) => {
    if (!isStormed(from, to, kind)) return;
    seen.callers.add(from);
    if (faults.includes(label)) seen.stalled += 1;
    else if (status === 200) seen.successes += 1;
  });
  const recorder = startRecording(fault, context);
  const stallStartedAt = context.now();
  // All hanging requests wait for the same cut, so they end together.
  let nextCut = Promise.withResolvers<void>();
  const keepCutting = async (): Promise<void> => {
    for (let leftMs = durationMs; leftMs > 0 && !signal.aborted; leftMs -= cutMs) {
      await context.sleep(Math.min(cutMs, leftMs), signal).catch(() => undefined);
      nextCut.resolve();
      nextCut = Promise.withResolvers<void>();
    }
  };
  const covers = ({ edge, kind }: RequestView): boolean => isStormed(edge.from, edge.to, kind);
  const actionOn = (): FaultAction =>
    how === 'fail'
      ? { label, does: 'answer', response: unavailable }
      : { label, does: 'silence', until: nextCut.promise };
  context.note(`${toRole} stalled for ${durationMs / 1000} s`);
  await failCallee({ id: fault.id, covers, actionOn, until: keepCutting() }, context.plane, recorder);
  nextCut.resolve();
  const stallEndedAt = context.now();
  // Requests that hung until now end within a few turns of the event loop. Wait for their records.
  await context.sleep(0).catch(() => undefined);
  stopListening();
  context.note(`${toRole} is no longer stalled; ${seen.stalled} requests to it failed`);
  recorder.prove(`requests from ${fromRole} to ${toRole} were stalled`, seen.stalled > 0, `${seen.stalled} requests`);
  recorder.prove(
    `fewer than ${fallenShare * 100} % of these requests succeeded`,
    seen.stalled > 0 && seen.successes < fallenShare * (seen.successes + seen.stalled),
    `${seen.successes} of ${seen.successes + seen.stalled} requests succeeded`,
  );
  return recorder.close(
    kind,
    factsOf(retries, context, { stallStartedAt, stallEndedAt, clientProcesses: Math.max(1, seen.callers.size) }),
  );
}

/**
 * Leaves out the capacity if it was not measured, and the load if it is unknown. The checker then can't compare the
 * load with the capacity.
 */
function factsOf(
  retries: NonNullable<ReturnType<typeof retriesOf>>,
  { target: { calibration } }: NemesisContext,
  measured: Pick<RetryStormFacts, 'stallStartedAt' | 'stallEndedAt' | 'clientProcesses'>,
): FactsOf<typeof kind> {
  const { capacityPerSecond, offeredPerSecond } = calibration?.role === retries.edge.toRole ? calibration : {};
  const { brokenBy: _, ...promise } = retries;
  return {
    ...promise,
    ...measured,
    ...defined({ capacityPerSecond, offeredPerSecond }),
    // Callers may spend the budget that is left from the time of the stall right after it.
    graceMs: retries.budgetWindowMs,
  };
}
