/**
 * Finds the stale writes of paused leaders, and how the replicas reacted. It combines the facts of the fault, the
 * replicas' logs, the requests that the proxies recorded and the final state. It only collects them: the fencing
 * checker decides whether the replicas acted correctly.
 */
import type { ReplicaCell } from '../../../../core/evidence/fencing.ts';
import { fencingPart, pauseLeader } from '../../../../core/evidence/fencing.ts';
import type { FaultRecord, LogRecord, RunEvidence, TrafficRecord } from '../../../../core/evidence/index.ts';
import { type FactsOf, factsOf, partOf } from '../../../../core/evidence/index.ts';

/** The facts of a pause during which another node became the leader. */
export type PauseFacts = FactsOf<typeof pauseLeader> & { readonly newLeader: string; readonly newToken: number };

/** How a replica reacted to the stale write. `silent`: neither a refusal nor a successful response was recorded. */
export type Reaction = 'refused' | 'accepted' | 'silent';

/**
 * What a replica holds at the end, according to the token of its version. A version with the old token is the `stale`
 * write if the replica accepted that. Otherwise it is an `earlier` write of the old leader, and the successor's write
 * never reached this replica.
 */
export type Holding = 'successor' | 'stale' | 'earlier' | 'older' | 'nothing' | 'unread';

export interface ReplicaResult {
  readonly replica: string;
  readonly refusal: LogRecord | undefined;
  readonly reaction: Reaction;
  /** The status of the response to the stale write, if the proxy recorded one. */
  readonly status: number | undefined;
  readonly cell: ReplicaCell | undefined;
  readonly holding: Holding;
}

export interface StaleWrite {
  readonly faultId: string;
  readonly facts: PauseFacts;
  readonly key: string | undefined;
  /** When the stale write reached the first replica. */
  readonly arrivedAt: number | undefined;
  /** One of its deliveries, if the proxies recorded any. */
  readonly request: TrafficRecord | undefined;
  readonly replicas: readonly ReplicaResult[];
}

/**
 * The most important ones first: stale writes that most replicas accepted, then those that most replicas refused, then
 * those after which most replicas hold the successor's state.
 */
export function staleWrites(evidence: RunEvidence): readonly StaleWrite[] {
  const refusals = evidence.logs.filter(({ event }) => event === 'fence.rejected');
  const writes = evidence.traffic.filter(
    ({ kind, fencingToken, forwardedAt }) =>
      kind === 'replica-write' && fencingToken !== undefined && forwardedAt !== undefined,
  );
  const refusalsByToken = Map.groupBy(refusals, ({ fields }) => fields['token']);
  const writesByToken = Map.groupBy(writes, ({ fencingToken }) => fencingToken);
  return evidence.faults
    .filter(({ nemesis }) => nemesis === 'pause-leader')
    .flatMap((fault) => staleWrite(fault, evidence, refusalsByToken, writesByToken))
    .sort((a, b) => weight(b) - weight(a));
}

function weight({ replicas }: StaleWrite): number {
  const count = (is: (one: ReplicaResult) => boolean): number => replicas.filter(is).length;
  const [accepted, refused] = [
    count(({ reaction }) => reaction === 'accepted'),
    count(({ reaction }) => reaction === 'refused'),
  ];
  return 10_000 * accepted + 100 * refused + count(({ holding }) => holding === 'successor');
}

function staleWrite(
  fault: FaultRecord,
  evidence: RunEvidence,
  refusalsByToken: ReadonlyMap<unknown, readonly LogRecord[]>,
  writesByToken: ReadonlyMap<unknown, readonly TrafficRecord[]>,
): readonly StaleWrite[] {
  const recorded = factsOf(fault, pauseLeader);
  if (recorded?.newLeader === undefined || recorded.newToken === undefined) return [];
  const facts: PauseFacts = { ...recorded, newLeader: recorded.newLeader, newToken: recorded.newToken };
  const refusals = (refusalsByToken.get(facts.oldToken) ?? []).filter(({ fields }) =>
    sameScope(fields['scope'], facts),
  );
  const cells = partOf(evidence, fencingPart).ledger?.cells ?? [];
  const key = keyToShow(facts, refusals, cells);
  // A write is stale only if it was delivered after the successor took over. If that time is unknown, no write counts
  // as stale.
  const { successorAt = Number.POSITIVE_INFINITY } = facts;
  const arrivals = (writesByToken.get(facts.oldToken) ?? []).filter(
    ({ fenceScope, key: writtenKey, forwardedAt = 0 }) =>
      sameScope(fenceScope, facts) && writtenKey === key && forwardedAt >= successorAt,
  );
  if (refusals.length === 0 && arrivals.length === 0) return [];
  const arrivedAt = arrivals.reduce(
    (first, { forwardedAt }) => Math.min(first, forwardedAt ?? first),
    Number.POSITIVE_INFINITY,
  );
  const replicas = evidence.replicas.map((replica): ReplicaResult => {
    const cell = cells.find((one) => one.replica === replica && one.key === key);
    const refusal = refusals.find((log) => replicaOf(log) === replica && log.fields['key'] === key);
    const status = arrivals.find(({ to }) => to === replica)?.status;
    const reaction =
      refusal !== undefined ? 'refused' : status !== undefined && status >= 200 && status < 300 ? 'accepted' : 'silent';
    return { replica, refusal, status, reaction, cell, holding: holdingOf(cell, facts, reaction) };
  });
  return [
    {
      faultId: fault.id,
      facts,
      key,
      arrivedAt: Number.isFinite(arrivedAt) ? arrivedAt : undefined,
      request: arrivals[0],
      replicas,
    },
  ];
}

function sameScope(scope: unknown, facts: PauseFacts): boolean {
  return scope === undefined || facts.scope === undefined || scope === facts.scope;
}

function replicaOf({ node, fields }: LogRecord): string {
  return typeof fields['replica'] === 'string' ? fields['replica'] : node;
}

/**
 * A pause can hold back writes of several keys. This chooses the key that most replicas refused, and among equal ones
 * the key for which most replicas have a write of the successor.
 */
function keyToShow(
  { heldKeys, newToken }: PauseFacts,
  refusals: readonly LogRecord[],
  cells: readonly ReplicaCell[],
): string | undefined {
  const refusedBy = new Map<string, Set<string>>();
  for (const refusal of refusals) {
    const { key } = refusal.fields;
    if (typeof key !== 'string') continue;
    const replicas = refusedBy.get(key) ?? new Set();
    refusedBy.set(key, replicas.add(replicaOf(refusal)));
  }
  const candidates = heldKeys.length > 0 ? heldKeys : [...refusedBy.keys()];
  const wanted = new Set(candidates);
  const successorCount = new Map<string, number>();
  for (const { key, version } of cells) {
    if (wanted.has(key) && version !== null && version[0] >= newToken)
      successorCount.set(key, (successorCount.get(key) ?? 0) + 1);
  }
  const refusalCount = (key: string): number => refusedBy.get(key)?.size ?? 0;
  const better = (key: string, best: string): boolean =>
    refusalCount(key) === refusalCount(best)
      ? (successorCount.get(key) ?? 0) > (successorCount.get(best) ?? 0)
      : refusalCount(key) > refusalCount(best);
  return candidates.reduce<string | undefined>(
    (best, key) => (best === undefined || better(key, best) ? key : best),
    undefined,
  );
}

function holdingOf(cell: ReplicaCell | undefined, { oldToken, newToken }: PauseFacts, reaction: Reaction): Holding {
  if (cell === undefined) return 'unread';
  if (cell.version === null) return 'nothing';
  const [token] = cell.version;
  if (token >= newToken) return 'successor';
  if (token < oldToken) return 'older';
  return reaction === 'accepted' ? 'stale' : 'earlier';
}
