/** Which of a story's requests did the harm, as far as the traffic shows. */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { TakeoverFacts } from '../../core/evidence/takeover.ts';
import { isStatement } from '../../core/evidence/traffic.ts';
import { type Attempts, isHttp } from './repeats.ts';

/** Did the receiver of `call` send this while it served that? */
const serves = (call: TrafficRecord, { from, receivedAt }: TrafficRecord): boolean =>
  isHttp(call) && call.to === from && (call.forwardedAt ?? call.endedAt) <= receivedAt && receivedAt < call.endedAt;

const isCall = (record: TrafficRecord): boolean => isHttp(record) && !/^(?:GET|HEAD)$/.test(record.method);

/**
 * Was every try of the work that did the harm sent under one idempotency key? `writes`: those of the harmed table. A
 * customer may keep its key while the service behind makes a new one for each try, so the calls that caused those
 * writes decide. Only if there aren't two of them do the repeated calls.
 */
export function haveStableKeys(
  records: readonly TrafficRecord[],
  writes: readonly TrafficRecord[],
  repeated: readonly Attempts[],
): boolean {
  const writesOf = (call: TrafficRecord): readonly TrafficRecord[] =>
    writes.filter((write) => write === call || (!isHttp(write) && write.effect !== 'pending' && serves(call, write)));
  const causes = records.filter((one) => isCall(one) && writesOf(one).length > 0);
  if (causes.length > 1)
    return [...Map.groupBy(causes, ({ idempotencyKey }) => idempotencyKey)].some(([key, calls]) => {
      // Of two tries that overlap, only one may have written.
      return key !== undefined && calls.length > 1 && new Set(calls.flatMap(writesOf)).size > 1;
    });
  const calls = repeated.filter(([first]) => isCall(first));
  const keepsKey = ([{ idempotencyKey: key }, ...later]: Attempts): boolean =>
    key !== undefined && later.every(({ idempotencyKey }) => idempotencyKey === key);
  return calls.length > 0 && calls.every(keepsKey);
}

export interface StaleWrites {
  /** The calls before `first`, which their receivers took for repeats. */
  readonly harmless: readonly TrafficRecord[];
  /** The first write of the woken node that may have changed something. */
  readonly first: TrafficRecord | undefined;
}

/** The harm is often not in the write that was held. `hasEffect`: what a stand-in says of a call. */
export function staleWritesIn(
  records: readonly TrafficRecord[],
  { staleWrite: { fate, request, later = [] } }: TakeoverFacts,
  hasEffect: (call: TrafficRecord) => boolean | undefined,
): StaleWrites {
  const applied = [...(fate === 'applied' && request ? [request] : []), ...later].flatMap(
    ({ at }) => records.find(({ receivedAt, purpose }) => receivedAt === at && purpose !== 'ack') ?? [],
  );
  const isHarmless = (call: TrafficRecord): boolean => {
    const own = records.filter((one) => serves(call, one));
    const onlyRead = own.length > 0 && own.every((one) => isStatement(one) && one.effect === 'none');
    return hasEffect(call) === false || onlyRead;
  };
  const first = applied.find((one) => !isHarmless(one));
  return { first, harmless: first === undefined ? [] : applied.slice(0, applied.indexOf(first)) };
}
