/** Which requests on a link are attempts of the same thing. */
import type { TrafficRecord } from '../../core/evidence/index.ts';

/** Attempts of one caller that belong together, in order of arrival. */
export type Series = readonly TrafficRecord[];

/** Statuses below 500 that ask for a retry. After others, such as 202 or 409, a caller may be polling. */
const retryableStatuses: ReadonlySet<number | undefined> = new Set([408, 429]);

/** Did the caller have a reason to retry? */
export function hasFailed({ outcome, status, receivedAt, endedAt }: TrafficRecord, timeoutNs: number): boolean {
  return (
    outcome !== 'completed' || (status ?? 0) >= 500 || retryableStatuses.has(status) || endedAt - receivedAt > timeoutNs
  );
}

/**
 * `records` are in order of arrival. Each method and kind is looked at alone, so that health checks, which are all
 * equal, don't hide the retries of other requests.
 */
export function seriesOf(
  records: readonly TrafficRecord[],
  firstFaultAt: number,
  timeoutNs: number,
): readonly Series[] {
  const isEarly = ({ receivedAt }: TrafficRecord) => receivedAt < firstFaultAt;
  const isAnswered = (record: TrafficRecord) => record.faults.length === 0 && !hasFailed(record, timeoutNs);

  /** Without a step or key, equal requests may be different operations, such as two reads of one row. */
  const areDistinct = (groups: readonly Series[]): boolean =>
    groups.filter((equal) => equal.some(isEarly)).length >= 2 &&
    groups.every((equal) => equal.filter(isEarly).length <= 1 && !equal.slice(0, -1).some(isAnswered));

  /** A caller that sends one request to several nodes makes its attempts at each of them. */
  const mayBroadcast = (groups: readonly Series[]): boolean =>
    !groups.some((same) => same.some(isAnswered)) ||
    groups.some((same) => {
      const answered = same.find(isAnswered);
      return same.some(
        ({ from, to, receivedAt }) =>
          from === answered?.from && to !== answered.to && receivedAt >= answered.receivedAt,
      );
    });

  const alike = Map.groupBy(records, (record) => `${record.method} ${record.kind ?? ''} ${hasName(record)}`);
  return [...alike.values()].flatMap((requests) => {
    const known = requests.filter((record) => hasName(record) || record.requestDigest !== undefined);
    const groups = [...Map.groupBy(known, identityOf).values()];
    if (!requests.some(hasName) && !areDistinct(groups)) return [];
    const isPerCallee = mayBroadcast(groups);
    return groups.flatMap((same) => [...Map.groupBy(same, ({ from, edge }) => (isPerCallee ? edge : from)).values()]);
  });
}

function hasName({ step, idempotencyKey }: TrafficRecord): boolean {
  return step !== undefined || idempotencyKey !== undefined;
}

/** An idempotency key holds for one path: a caller may use the id of an order to reserve, and again to capture. */
function identityOf({ step, idempotencyKey, path, requestDigest }: TrafficRecord): string {
  return step ?? `${path} ${idempotencyKey ?? requestDigest}`;
}
