/**
 * Groups physical writes into logical ones. A *round* is one request that one node sent to several replicas with
 * identical bytes. A round is acknowledged once a write quorum of replicas accepted it. Until then it is open, and
 * reads may legally show it or not.
 */

import { fencingPart } from '../../core/evidence/fencing.ts';
import type { RunEvidence, TrafficRecord } from '../../core/evidence/index.ts';
import { partOf } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { accepted, refused } from './replica-traffic.ts';

export interface Round {
  readonly scope: string;
  readonly from: string;
  /** Absent for a write without a fencing token. */
  readonly token?: number;
  readonly key: string;
  readonly digest: string;
  /** The first delivery that each replica accepted. */
  readonly acceptedBy: ReadonlyMap<string, TrafficRecord>;
  /** Replicas that may hold the write: they accepted it, or it is unknown whether they did. */
  readonly possiblyHeldBy: ReadonlySet<string>;
}

/**
 * The smallest number of replicas that overlaps every read quorum. The target may require more, but a write on this
 * many replicas is already visible to every read.
 */
export function writeQuorum(evidence: RunEvidence): number {
  const replicas = evidence.replicas.length;
  if (replicas === 0) return Number.POSITIVE_INFINITY;
  const { readQuorum } = partOf(evidence, fencingPart).ledger ?? {};
  return readQuorum === undefined ? majorityOf(replicas) : replicas - readQuorum + 1;
}

export function readQuorumOf(evidence: RunEvidence): number {
  return partOf(evidence, fencingPart).ledger?.readQuorum ?? majorityOf(evidence.replicas.length);
}

/** The smallest possible quorum, used when the target does not give one. */
function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

/**
 * The first round that was acknowledged under each token. It looks at one key after the other, because all rounds of an
 * hour would take a quarter of a gigabyte.
 */
export function firstRounds(writes: readonly TrafficRecord[], quorum: number): readonly Round[] {
  const firsts = new Map<string, { readonly round: Round; readonly at: number }>();
  for (const ofKey of Map.groupBy(writes, ({ key }) => key).values())
    for (const round of groupIntoRounds(ofKey)) {
      const [id, at] = [`${round.token} ${round.scope}`, acknowledgedAt(round, quorum)];
      if (at !== undefined && at < (firsts.get(id)?.at ?? Number.POSITIVE_INFINITY)) firsts.set(id, { round, at });
    }
  return [...firsts.values()].map(({ round }) => round);
}

/** Skips writes without a key or a digest, because they can't be matched with each other. */
export function groupIntoRounds(writes: readonly TrafficRecord[]): readonly Round[] {
  const rounds = new Map<
    string,
    Round & { readonly acceptedBy: Map<string, TrafficRecord>; readonly possiblyHeldBy: Set<string> }
  >();
  for (const record of writes) {
    const { key, requestDigest: digest, fencingToken: token, from, to } = record;
    if (key === undefined || digest === undefined || refused(record)) continue;
    const scope = record.fenceScope ?? '';
    const id = JSON.stringify([scope, from, token, key, digest]);
    let round = rounds.get(id);
    if (round === undefined) {
      round = { scope, from, key, digest, acceptedBy: new Map(), possiblyHeldBy: new Set(), ...defined({ token }) };
      rounds.set(id, round);
    }
    round.possiblyHeldBy.add(to);
    if (!accepted(record)) continue;
    const earlier = round.acceptedBy.get(to);
    if (earlier === undefined || respondedAt(record) < respondedAt(earlier)) round.acceptedBy.set(to, record);
  }
  return [...rounds.values()];
}

function respondedAt(record: TrafficRecord): number {
  return record.respondedAt ?? Number.POSITIVE_INFINITY;
}

/** When the response that completed the quorum reached the proxy; `undefined` when too few replicas responded. */
export function acknowledgedAt(round: Round, quorum: number): number | undefined {
  const times = [...round.acceptedBy.values()].map(respondedAt).sort((a, b) => a - b);
  const time = times[quorum - 1];
  return time !== undefined && Number.isFinite(time) ? time : undefined;
}
