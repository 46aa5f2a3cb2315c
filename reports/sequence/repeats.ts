/** Finds the requests of a story that were sent more than once, and says in a sentence what led to that. */
import { copyLabel, type FaultRecord, type TrafficRecord } from '../../core/evidence/index.ts';
import { retryLabel } from '../../core/evidence/traffic.ts';
import { faultOf, hasFailed, isHit, lostResponse, nameOf } from './fate.ts';

/** So many earlier requests of the same name are compared with each one. */
const candidatesMax = 20;

export type RoleOf = (node: string) => string;

/** Something failed at the caller between the two, and if they are commits, their statements are the same. */
type IsRedone = (record: TrafficRecord, earlier: TrafficRecord) => boolean;

/** All attempts at one request, in order. */
export type Attempts = readonly [TrafficRecord, ...TrafficRecord[]];

export const isToReplica = ({ kind }: TrafficRecord): boolean => kind?.startsWith('replica-') === true;
const isCopy = ({ faults }: TrafficRecord): boolean => faults.includes(copyLabel);
export const isHttp = ({ protocol = 'http1' }: TrafficRecord): boolean => protocol.startsWith('http');
const writes = ({ effect }: TrafficRecord): boolean => effect === 'applied' || effect === 'unknown';

/** A saga stores each step with the same statement, and a failure between two doesn't make the second a repeat. */
const onlySets = (statement: string): boolean =>
  /^\s*update\s/i.test(statement) && !/(\w+)\W{0,4}=[\s\w."`(]{0,80}?\b\1\W{0,4}[-+|]/i.test(statement);

export function findRepeats(records: readonly TrafficRecord[], roleOf: RoleOf): readonly Attempts[] {
  const failures = records.filter((record) => hasFailed(record) && !isToReplica(record));
  const pending = Map.groupBy(
    records.filter(({ effect }) => effect === 'pending'),
    ({ transaction }) => transaction,
  );
  const statementsOf = ({ transaction }: TrafficRecord): string | undefined =>
    pending
      .get(transaction)
      ?.map(({ path }) => path)
      .join(';');
  const isRedone: IsRedone = (record, earlier) =>
    statementsOf(record) === statementsOf(earlier) &&
    !(statementsOf(record) ?? record.path).split(';').every(onlySets) &&
    failures.some(
      ({ from, to, endedAt }) =>
        [from, to].includes(earlier.from) && endedAt >= earlier.receivedAt && endedAt <= record.receivedAt,
    );
  const all: [TrafficRecord, ...TrafficRecord[]][] = [];
  const alike = new Map<string, typeof all>();
  const served = Map.groupBy(records, ({ from, to, purpose }) => (purpose === 'delivery' ? from : to));
  const steps = records.filter((record) => record.from === 'client' && !/^(?:GET|HEAD)$/.test(record.method));
  /** The last request or message that its sender has got. For a worker that polls, the customer's last write. */
  const workOf = ({ from, receivedAt }: TrafficRecord): TrafficRecord | undefined => {
    const isEarlier = (one: TrafficRecord): boolean => one.receivedAt < receivedAt;
    const got = served.get(from)?.filter(isEarlier) ?? [];
    const open = got.findLast((one) => one.purpose !== 'delivery' && one.endedAt >= receivedAt);
    return from === 'client'
      ? undefined
      : (open ?? got.findLast((one) => one.method !== 'GET') ?? steps.findLast(isEarlier));
  };
  const byBody = Map.groupBy(records, ({ requestDigest }) => requestDigest);
  const isSameWork: IsRedone = (record, earlier) => {
    // Its real retry comes later, as when a provider sends the next event before it repeats a failed one.
    const copies = earlier.requestDigest === undefined ? [] : (byBody.get(earlier.requestDigest) ?? []);
    if (copies.some((one) => one.receivedAt > record.receivedAt && one.path === earlier.path)) return false;
    const [work, earlierWork] = [workOf(record), workOf(earlier)];
    if (work === undefined || earlierWork === undefined || work === earlierWork) return true;
    return all.some((attempts) => attempts.includes(work) && attempts.includes(earlierWork));
  };
  // A write to a quorum goes to several nodes by design, and a second ack only follows from a second delivery.
  for (const record of records.filter((one) => isCopy(one) || !(isToReplica(one) || one.purpose === 'ack'))) {
    const { from, to, path, shape, step } = record;
    const key = JSON.stringify([roleOf(from), roleOf(to), nameOf(record), shape ?? path, step]);
    const candidates = alike.get(key) ?? [];
    const attempts = candidates.findLast((earlier) =>
      repeats(record, earlier.at(-1) ?? earlier[0], { isRedone, isSameWork }),
    );
    if (attempts !== undefined) attempts.push(record);
    else {
      all.push([record]);
      alike.set(key, [...candidates.slice(-candidatesMax), ...all.slice(-1)]);
    }
  }
  return all.filter((attempts) => attempts.length > 1);
}

/**
 * Most records have no values. Two INSERTs into one table may well be two items of a cart, so requests that are only
 * alike count as one if something failed between them.
 */
function repeats(
  record: TrafficRecord,
  earlier: TrafficRecord,
  { isRedone, isSameWork }: Readonly<Record<'isRedone' | 'isSameWork', IsRedone>>,
): boolean {
  if (record.purpose === 'delivery') return record.messages?.some((one) => earlier.messages?.includes(one)) === true;
  const same = (name: 'step' | 'idempotencyKey' | 'requestDigest' | 'to'): boolean =>
    record[name] !== undefined && record[name] === earlier[name];
  if (isCopy(record) || same('step') || same('idempotencyKey')) return true;
  // The next step or job has a mail or an INSERT of its own, however the earlier one has ended.
  if (!same('requestDigest') && !isSameWork(record, earlier)) return false;
  if (hasFailed(earlier) && earlier.endedAt <= record.receivedAt) return true;
  // Two calls with different bodies that both succeeded are two messages, such as two webhooks.
  if (!writes(earlier) || !writes(record) || (isHttp(record) && record.requestDigest !== earlier.requestDigest))
    return false;
  return (same('requestDigest') && same('to')) || isRedone(record, earlier);
}

const times = (count: number): string => (count === 2 ? 'twice' : `${count} times`);

/** `sent twice, with another idempotency key`, for the last of these attempts. */
export function repeatText(first: TrafficRecord, last: TrafficRecord, count: number): string {
  if (last.faults.includes(retryLabel))
    return last.from === 'client'
      ? 'tried again by the customer'
      : "sent once more by the harness, in its caller's name";
  if (isCopy(last)) return `delivered ${times(count)}, by a fault`;
  if (last.purpose === 'delivery') return `delivered ${times(count)}`;
  const hasOtherBody =
    last.requestDigest !== undefined && last.requestDigest !== (first.requestDigest ?? last.requestDigest);
  const hasSameId = (['step', 'idempotencyKey'] as const).some(
    (id) => last[id] !== undefined && last[id] === first[id],
  );
  // It may be a retry with a new timestamp, or the next of two webhooks.
  if (hasOtherBody && !hasSameId && last.path === first.path)
    return `followed by a similar one, with another body${last.idempotencyKey === undefined ? '' : ' and idempotency key'}`;
  // Nothing tells which fields of a hash it has set.
  if (last.protocol === 'redis' && /^HM?SET$/.test(last.method)) return 'followed by a similar one';
  return `sent ${times(count)}${differenceOf(first, last, hasOtherBody)}`;
}

function differenceOf(first: TrafficRecord, { idempotencyKey, path }: TrafficRecord, hasOtherBody: boolean): string {
  if (path !== first.path) return ', with other values';
  if (idempotencyKey !== first.idempotencyKey) return ', with another idempotency key';
  if (hasOtherBody) return ', with another body';
  return idempotencyKey === undefined ? '' : ', with the same idempotency key';
}

/**
 * `matters`: a checker names the request, or a stand-in has carried it out. `blamed`: under load, the fault that has
 * harmed this customer. Later ones may only have hit its retries.
 */
export function gistOf(
  records: readonly TrafficRecord[],
  repeated: readonly Attempts[],
  matters: (record: TrafficRecord) => boolean,
  roleOf: RoleOf,
  blamed?: Pick<FaultRecord, 'startedAt' | 'healedAt'>,
): string | undefined {
  const { startedAt = 0, healedAt = Number.POSITIVE_INFINITY } = blamed ?? {};
  const all = records.filter((record) => isHit(record) && !isCopy(record));
  const ofBlamed = all.filter(({ receivedAt, endedAt }) => receivedAt <= healedAt && endedAt >= startedAt);
  const hits = ofBlamed.length > 0 ? ofBlamed : all;
  const firstHitAt = hits[0]?.receivedAt ?? Number.POSITIVE_INFINITY;
  const afterHit = repeated.filter((attempts) => attempts.some(({ receivedAt }) => receivedAt > firstHitAt));
  const main =
    repeated.find((attempts) => attempts.filter(matters).length > 1) ??
    afterHit.find((attempts) => attempts.some(isHit) && attempts[0].idempotencyKey !== attempts[1]?.idempotencyKey) ??
    afterHit.find((attempts) => attempts.some(isHit)) ??
    afterHit.find(([first]) => first.purpose === 'delivery') ??
    // Customers also repeat requests without any fault.
    afterHit.find(([first]) => first.from !== 'client' || hasFailed(first));
  const last = main?.at(-1);
  const before = hits.filter(({ receivedAt }) => receivedAt < (last?.receivedAt ?? Number.POSITIVE_INFINITY));
  const failed = before.filter(hasFailed);
  const own = failed.filter(
    (hit) => main?.includes(hit) === true || hit.messages?.some((one) => last?.messages?.includes(one)),
  );
  const cause = own.find(lostResponse) ?? own[0] ?? failed[0] ?? before[0];
  const route = (record: TrafficRecord): string =>
    record.purpose === 'delivery'
      ? `message to ${roleOf(record.from)}`
      : `${record.purpose === 'ack' ? 'ack' : `request ${nameOf(record)}`} from ${roleOf(record.from)} to ${roleOf(record.to)}`;
  const fault = cause && faultOf(cause);
  const causeText =
    cause &&
    (fault === undefined
      ? `The response of ${roleOf(cause.to)} to ${nameOf(cause)} was lost`
      : `The ${route(cause)} was ${fault}`);
  // Without ids of its own, a second attempt might just be missing from the story.
  const isGivenUp =
    fault === 'lost' &&
    cause?.journeys !== undefined &&
    cause.purpose === 'work' &&
    records.findLast((one) => nameOf(one) === nameOf(cause)) === cause;
  if (isGivenUp && (main?.filter(matters).length ?? 0) < 2) return `${causeText}, and not sent again.`;
  if (main === undefined || last === undefined) return causeText && `${causeText}.`;
  const isSame = cause !== undefined && main.includes(cause);
  const what = isSame && last.purpose !== 'delivery' ? 'request' : route(last);
  const sequel = `${what} was ${repeatText(main[0], last, main.length)}.`;
  // "So" only where the fault hit this very request or message. Otherwise the order in time is all that is known.
  return causeText === undefined
    ? `The ${sequel}`
    : `${causeText}${own.length > 0 ? ', so the' : '. Then the'} ${sequel}`;
}
