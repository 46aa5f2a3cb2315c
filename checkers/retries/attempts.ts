/** The requests on the link under test, as attempts of operations. */
import type { FaultRecord, RunEvidence, TrafficRecord } from '../../core/evidence/index.ts';
import { nodesOfRole, requestKinds } from '../../core/evidence/index.ts';
import type { RetryStormFacts } from '../../core/evidence/retries.ts';
import { isCopy, isFinalAnswer, operationOf } from '../evidence/index.ts';

export interface Attempt {
  readonly record: TrafficRecord;
  readonly operation: string;
  /**
   * The caller, as one process in one term of leadership. A fault that hits the process may end it, so a new caller
   * begins then. A successor that repeats an operation after a takeover is a new caller too, with its own retry budget.
   */
  readonly asker: string;
  readonly atMs: number;
  /** According to the caller: a later attempt, or any attempt in a later round. */
  readonly isRetry: boolean;
  /**
   * According to the proxy: this caller had not requested the operation before, whatever the request says about itself.
   */
  readonly isFirstSeen: boolean;
}

/** In order of arrival. Copies that a fault delivered are not attempts of a caller. */
export function attemptsOn(
  { edge }: RetryStormFacts,
  {
    traffic,
    faults,
    nodes,
  }: Pick<RunEvidence, 'traffic' | 'nodes'> & {
    readonly faults: readonly Pick<FaultRecord, 'targets' | 'startedAt'>[];
  },
): readonly Attempt[] {
  const [callers, callees] = [nodesOfRole({ nodes }, edge.fromRole), nodesOfRole({ nodes }, edge.toRole)];
  const onEdge = traffic.filter((record) => callers.has(record.from) && callees.has(record.to) && !isCopy(record));
  const effects = onEdge.filter(({ kind }) => kind === requestKinds.effect).sort((a, b) => a.receivedAt - b.receivedAt);
  const askedBy = new Map<string, Set<string>>();
  return effects.map((record) => {
    const operation = operationOf(record) ?? `${record.path} ${record.requestDigest ?? ''}`;
    const hits = faults.filter(
      ({ targets, startedAt }) => startedAt <= record.receivedAt && targets.includes(record.from),
    ).length;
    const asker = `${record.from} ${record.fencingToken ?? ''} ${hits}`;
    const asked = askedBy.get(asker) ?? new Set<string>();
    askedBy.set(asker, asked);
    const isFirstSeen = !asked.has(operation);
    asked.add(operation);
    const { attempt, round } = record;
    const isRetry =
      attempt === undefined && round === undefined ? !isFirstSeen : (attempt ?? 1) > 1 || (round ?? 0) > 0;
    return { record, operation, asker, atMs: record.receivedAt / 1e6, isRetry, isFirstSeen };
  });
}

/**
 * When operations succeeded within `onTimeMs` of their first attempt by any caller. Sorted milliseconds; each operation
 * counts once.
 */
export function onTimeSuccesses(attempts: readonly Attempt[], onTimeMs: number): readonly number[] {
  const firstAt = new Map<string, number>();
  const succeededAt = new Map<string, number>();
  for (const { operation, atMs, record } of attempts) {
    if (!firstAt.has(operation)) firstAt.set(operation, atMs);
    if (!isFinalAnswer(record) || record.outcome !== 'completed' || record.respondedAt === undefined) continue;
    const at = record.respondedAt / 1e6;
    succeededAt.set(operation, Math.min(at, succeededAt.get(operation) ?? at));
  }
  return [...succeededAt]
    .filter(([operation, at]) => at - (firstAt.get(operation) ?? at) <= onTimeMs)
    .map(([, at]) => at)
    .sort((a, b) => a - b);
}
