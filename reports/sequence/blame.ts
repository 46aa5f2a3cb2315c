/** Which of a story's requests did the harm, as far as the traffic shows. */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { TakeoverFacts } from '../../core/evidence/takeover.ts';
import { isStatement } from '../../core/evidence/traffic.ts';
import { type Attempts, isHttp } from './repeats.ts';

type Causes = ReadonlyMap<TrafficRecord, readonly TrafficRecord[]>;

/** Did the receiver of `call` send this while it served that? */
const serves = (call: TrafficRecord, { from, receivedAt }: TrafficRecord): boolean =>
  isHttp(call) && call.to === from && (call.forwardedAt ?? call.endedAt) <= receivedAt && receivedAt < call.endedAt;

const isCall = (record: TrafficRecord): boolean => isHttp(record) && !/^(?:GET|HEAD)$/.test(record.method);

/** The calls that have caused these writes, each with its own. */
export function causesOf(records: readonly TrafficRecord[], writes: readonly TrafficRecord[]): Causes {
  const writesOf = (call: TrafficRecord): readonly TrafficRecord[] =>
    writes.filter((write) => write === call || (!isHttp(write) && write.effect !== 'pending' && serves(call, write)));
  const all = records.filter(isCall).map((call) => [call, writesOf(call)] as const);
  return new Map(all.filter(([, own]) => own.length > 0));
}

/**
 * Was every try of the work that did the harm sent under one idempotency key? A customer may keep its key while the
 * service behind makes a new one for each try, so the calls that wrote the harmed table decide. Only if there aren't
 * two of them do the repeated calls.
 */
export function haveStableKeys(causes: Causes, repeated: readonly Attempts[]): boolean {
  if (causes.size > 1)
    return [...Map.groupBy(causes, ([call]) => call.idempotencyKey)].some(
      // Of two tries that overlap, only one may have written.
      ([key, calls]) => key !== undefined && calls.length > 1 && new Set(calls.flatMap(([, own]) => own)).size > 1,
    );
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
