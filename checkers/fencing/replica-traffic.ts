/**
 * What the proxies recorded about replicas: which token each replica had stored at which time, which physical writes
 * arrived under a token that was already too low, and which writes a quorum acknowledged.
 *
 * All times come from the one clock of the proxies. A replica stores a token before it acknowledges a request under it.
 * So a complete 2xx response at time t proves that the token was stored by t. A replica decides about a write once it
 * has the whole request. So a write that the proxy forwarded after t met the stored token. Equal times are concurrent.
 */
import { type FenceRefusal, referenceRefusal } from '../../core/evidence/fencing.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { requestKinds } from '../../core/evidence/index.ts';

/** Requests that make a replica store the token they carry. */
const storingKinds: ReadonlySet<string> = new Set([
  requestKinds.replicaWrite,
  requestKinds.replicaPrepare,
  requestKinds.replicaFence,
]);
const writeKind = requestKinds.replicaWrite;

/** A request with a fencing token. */
export interface FencedCall {
  readonly record: TrafficRecord;
  readonly scope: string;
  readonly token: number;
  readonly replica: string;
}

/** The highest token that a replica has certainly stored, and the response that proves it. */
export interface StoredToken {
  readonly token: number;
  readonly witness: TrafficRecord;
}

/** A request that was forwarded to a replica after the replica had acknowledged a higher token in the same scope. */
export interface StaleArrival extends FencedCall {
  readonly stored: StoredToken;
}

export interface ReplicaTraffic {
  /** Physical writes, with or without a token, in the order of `traffic.jsonl`. */
  readonly writes: readonly TrafficRecord[];
  /** How many of them had a token. */
  readonly fencedWrites: number;
  readonly staleWrites: readonly StaleArrival[];
  /**
   * Prepare requests that a replica answered although their token was too low. They write nothing, so they are context
   * and no violation.
   */
  readonly stalePromises: readonly StaleArrival[];
  /** Did the replica refuse because it holds a higher token? */
  refusedByFence(record: TrafficRecord): boolean;
  storedBefore(scope: string, replica: string, time: number): StoredToken | undefined;
  /**
   * When the proxy received the first request under this token for the replica. Before that, the token can't have had
   * any effect there.
   */
  firstReceivedAt(scope: string, replica: string, token: number): number | undefined;
}

export function fencedCall(record: TrafficRecord): FencedCall | undefined {
  if (record.fencingToken === undefined || record.kind === undefined || !storingKinds.has(record.kind))
    return undefined;
  // A token without a scope may come from a lock on this one object, so the key serves as the scope.
  return { record, scope: record.fenceScope ?? record.key ?? '', token: record.fencingToken, replica: record.to };
}

/** Did the replica say that it carried out the request? Its decision counts even if the response was cut off later. */
export function accepted(record: TrafficRecord): boolean {
  return record.status !== undefined && record.status >= 200 && record.status < 300;
}

/**
 * Is it certain that the replica did not carry out the request? That is so if it answered 4xx, or if it never got the
 * request. After anything else (no response, a 5xx, a connection that broke during the request) the replica may have
 * carried it out.
 */
export function refused(record: TrafficRecord): boolean {
  if (record.status !== undefined) return record.status >= 400 && record.status < 500;
  return record.forwardedAt === undefined && record.outcome !== 'callee-closed';
}

/** What happened first under one token, at one replica and in one scope. */
interface FirstUse {
  receivedAt: number;
  acknowledged?: Increase;
}

/** From `time` on, the replica has certainly stored this token. */
interface Increase {
  readonly time: number;
  readonly stored: StoredToken;
}

function noteUse(uses: Map<number, FirstUse>, { record, token }: FencedCall): void {
  const { receivedAt, respondedAt: time } = record;
  const first = uses.get(token) ?? { receivedAt };
  uses.set(token, first);
  first.receivedAt = Math.min(first.receivedAt, receivedAt);
  if (accepted(record) && time !== undefined && time < (first.acknowledged?.time ?? Number.POSITIVE_INFINITY))
    first.acknowledged = { time, stored: { token, witness: record } };
}

/** The times at which the highest token acknowledged by one replica in one scope increased. */
function tokenIncreases(uses: ReadonlyMap<number, FirstUse>): readonly Increase[] {
  const inTime = [...uses.values()].flatMap(({ acknowledged }) => acknowledged ?? []).sort((a, b) => a.time - b.time);
  const steps: Increase[] = [];
  for (const step of inTime)
    if (step.stored.token > (steps.at(-1)?.stored.token ?? Number.NEGATIVE_INFINITY)) steps.push(step);
  return steps;
}

function lastBefore<Step extends { readonly time: number }>(steps: readonly Step[], time: number): Step | undefined {
  let low = 0;
  let high = steps.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const step = steps[middle];
    if (step !== undefined && step.time < time) low = middle + 1;
    else high = middle;
  }
  return steps[low - 1];
}

/** It goes through the traffic twice, and keeps nothing for an ordinary request: an hour has millions of them. */
export function readReplicaTraffic(
  traffic: readonly TrafficRecord[],
  refusal: FenceRefusal = referenceRefusal,
): ReplicaTraffic {
  const idOf = (scope: string, replica: string): string => JSON.stringify([scope, replica]);
  const firstUses = new Map<string, Map<number, FirstUse>>();
  let fencedWrites = 0;
  for (const record of traffic) {
    const call = fencedCall(record);
    if (call === undefined) continue;
    if (record.kind === writeKind) fencedWrites += 1;
    const id = idOf(call.scope, call.replica);
    const uses = firstUses.get(id) ?? new Map<number, FirstUse>();
    firstUses.set(id, uses);
    noteUse(uses, call);
  }

  const steps = new Map([...firstUses].map(([id, uses]) => [id, tokenIncreases(uses)]));
  const storedBefore = (scope: string, replica: string, time: number): StoredToken | undefined =>
    lastBefore(steps.get(idOf(scope, replica)) ?? [], time)?.stored;

  const stale = traffic.flatMap((record): StaleArrival[] => {
    const call = fencedCall(record);
    if (call === undefined || record.forwardedAt === undefined) return [];
    const stored = storedBefore(call.scope, call.replica, record.forwardedAt);
    return stored !== undefined && stored.token > call.token ? [{ ...call, stored }] : [];
  });

  return {
    writes: traffic.filter(({ kind }) => kind === writeKind),
    fencedWrites,
    staleWrites: stale.filter((call) => call.record.kind === writeKind),
    stalePromises: stale.filter((call) => call.record.kind === requestKinds.replicaPrepare && accepted(call.record)),
    refusedByFence: ({ status, problem }) =>
      status === refusal.status && (refusal.problem === undefined || problem === refusal.problem),
    storedBefore,
    firstReceivedAt: (scope, replica, token) => firstUses.get(idOf(scope, replica))?.get(token)?.receivedAt,
  };
}
