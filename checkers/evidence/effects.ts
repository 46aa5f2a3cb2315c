/** Requests with an effect in another service (`kind: 'effect'`), as the edge proxies saw them. */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { copyLabel, saysDone } from '../../core/evidence/index.ts';
import { isDefinite } from '../../core/history/index.ts';

/** What the request asks for, the same for each attempt; `undefined` when nothing names it. */
export function operationOf({ step, idempotencyKey }: TrafficRecord): string | undefined {
  return step ?? idempotencyKey;
}

/** A fault made this delivery, beside the caller's own. */
export function isCopy({ faults }: TrafficRecord): boolean {
  return faults.includes(copyLabel);
}

/**
 * Keys of requests that a fault delivered an extra time. The response to the caller's own delivery doesn't show what
 * the extra one did.
 */
export function copiedKeys(traffic: readonly TrafficRecord[]): ReadonlySet<string> {
  return new Set(
    traffic.flatMap((record) => (isCopy(record) && mayHaveRun(record) ? (record.idempotencyKey ?? []) : [])),
  );
}

/** The callee received the complete request, and the response did not come from the harness. */
export function wasDelivered({ forwardedAt, status, faults }: TrafficRecord): boolean {
  return forwardedAt !== undefined || (status !== undefined && faults.length === 0);
}

/** Can the callee have carried out the request? Not if it never received the request, or definitely refused it. */
export function mayHaveRun(record: TrafficRecord): boolean {
  if (!wasDelivered(record)) {
    const { status, outcome, faults } = record;
    const answeredByTheHarness = status !== undefined;
    return !(
      answeredByTheHarness ||
      outcome === 'callee-refused' ||
      (outcome === 'dropped' && !faults.includes(copyLabel))
    );
  }
  const { status, problem } = record;
  return status === undefined || status < 400 || problem === undefined || !isDefinite(problem);
}

/**
 * A complete answer that says it is done. In flight (409), fenced (412) and not now (503) are not answers to what was
 * asked.
 */
export function isFinalAnswer(record: TrafficRecord): boolean {
  return wasDelivered(record) && saysDone(record.status) && record.responseDigest !== undefined;
}
