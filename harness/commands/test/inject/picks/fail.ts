/** Makes the request that a pair has picked fail. The pick says all that is needed, so a replay learns nothing. */
import type { RequestView, SeenResponse } from '../../../../../core/contracts/links.ts';
import * as facts from '../../../../../core/evidence/facts.ts';
import type { FaultRecord } from '../../../../../core/evidence/index.ts';
import { AimedFault, type Failure, type Occurrences } from '../../../../../nemesis/aimed/index.ts';
import { startRecording } from '../../../../../nemesis/fault-recorder.ts';
import { pairOptions } from '../../../../../nemesis/faults/random-pair.ts';
import type { NemesisContext, PlannedFault } from '../../../../../nemesis/index.ts';
import { readOptions } from '../../../../../nemesis/options.ts';
import { callersNamed } from '../../../../../nemesis/select-links.ts';
import { type FailureKind, failureKinds, turnName } from '../../../../plan/index.ts';
import { requestName } from '../../../../workloads/index.ts';

/**
 * A crash could hit the node of the pair's other fault, and then one would prevent the proof of the other. A deadlock
 * needs a whole transaction, and the load gives only examples of requests.
 */
export const pickableFailures = failureKinds.filter(
  (kind): kind is FailureKind & { readonly failure: Failure } =>
    !['crash-point', 'deadlock', 'leave', 'pause-leader'].includes(kind.failure.name) && !kind.isUnaimed,
);

/** What tells a poll that has found work from an empty one. */
export const outcomeOf = (response: Partial<Pick<SeenResponse, 'purpose' | 'effect'>> = {}): string | undefined =>
  response.purpose === 'delivery' ? response.purpose : response.effect;

/** A single failure is repeated at this interval, so that it comes before, during and after the fault of the node. */
const roundNs = 1e9;

export async function failPick(
  fault: PlannedFault,
  context: NemesisContext,
  signal: AbortSignal,
): Promise<FaultRecord> {
  const { pick } = fault;
  const kind = pickableFailures.find(({ name }) => name === pick?.failure);
  if (pick === undefined || kind === undefined) {
    const recorder = startRecording(fault, context);
    recorder.prove('a request was picked', false, 'no work passed a proxy before the faults; raise --time or --rate');
    return recorder.close();
  }
  const { windowMs } = readOptions(fault, pairOptions);
  const { from, to, request, poll } = pick;
  const callers = callersNamed('pick: from', from, context.target);
  const callees = callersNamed('pick: to', to, context.target);
  const startedAt = context.now();
  // One hit for each node of the role, or a quorum would hide the failure.
  const isDue = (): boolean =>
    kind.lasts !== undefined || aimed.hits < callees.length * (1 + Math.floor((context.now() - startedAt) / roundNs));
  const isPicked = (seen: RequestView): boolean =>
    (requestName(seen) === request || seen.alias === request) &&
    (poll !== undefined || (seen.purpose !== 'idle' && seen.purpose !== 'setup'));
  const occurrences: Occurrences = {
    description: `${from}->${to} ${request}`,
    covers: (edge) => callers.includes(edge.from) && callees.includes(edge.to) && isDue(),
    matches: (seen) => (kind.lasts === 'link' && aimed.hits > 0) || isPicked(seen),
    counts: (_request, response) => poll === undefined || outcomeOf(response) === poll,
    ...(request === turnName && { unread: 'turns' }),
    nth: 1,
    times: Number.POSITIVE_INFINITY,
  };
  const aimed: AimedFault = new AimedFault({
    failure: kind.failure,
    occurrences,
    isSuspended: () => false,
    isConnected: () => true,
    replicasOf: (node) => [node],
  });
  context.note(kind.inWords({ from, to, request: `${request} (${from} → ${to})` }));
  const healing = new AbortController();
  const heal = (): void => healing.abort(new Error('the fault is healed'));
  void context.sleep(windowMs, signal).then(heal, heal);
  const record = await aimed.inject(fault, context, healing.signal);
  return { ...record, facts: facts.randomPair.facts.parse({ ...pick, hits: aimed.hits }) };
}
