/**
 * Rule: a read through *any* R replicas shows the successor's last write.
 *
 * A read shows the newest version among the replicas it asks. Sort the N cells of a key from newest to oldest: only the
 * first N − R + 1 can be the newest of some R replicas, because any R replicas that include an older cell also include
 * a newer one. So reads can show exactly those cells.
 *
 * Replicas may legally differ in two cases. A write that reached one replica but was never acknowledged may be visible
 * or not, until a read settles it. And a register that is still being written to, such as a lease, changes between the
 * reads of two replicas. A difference is a violation only if neither case can explain it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FencingLedger } from '../../core/evidence/fencing.ts';
import { compareVersions, type ReplicaCell } from '../../core/evidence/fencing.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Findings } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';
import { type ReplicaTraffic, refused, type StaleArrival } from './replica-traffic.ts';
import { acknowledgedAt, groupIntoRounds, type Round } from './rounds.ts';

export interface FinalReads {
  readonly keys: number;
  readonly subsets: number;
  /** Keys on which replicas differ legally: by a write that was not acknowledged, or by one made during the reads. */
  readonly openKeys: readonly string[];
  /**
   * Was this key read from every replica? `false` also if the replicas differ and the key was written to during the
   * reads.
   */
  readonly isFinal: (key: string) => boolean;
}

export interface FinalReadsInput {
  readonly cells: FencingLedger['cells'];
  readonly readQuorum: number;
  /**
   * The earliest time at which a cell can have been read. The reads must show every write that was acknowledged before
   * it.
   */
  readonly beganAt: number;
  readonly replicas: readonly string[];
  readonly traffic: ReplicaTraffic;
  readonly quorum: number;
}

export function checkFinalReads(
  { cells: allCells, readQuorum, beganAt, replicas, traffic, quorum }: FinalReadsInput,
  findings: Findings<Clause>,
): FinalReads {
  const cellsByKey = Map.groupBy(allCells, (cell) => cell.key);
  const writesByKey = Map.groupBy(
    traffic.writes.filter((write) => write.key !== undefined && cellsByKey.has(write.key)),
    (write) => write.key ?? '',
  );
  const staleById = new Map(traffic.staleWrites.map((arrival) => [arrival.record.id, arrival]));
  const readFrom = new Map([...cellsByKey].map(([key, cells]) => [key, new Set(cells.map((cell) => cell.replica))]));
  const isQuiet = (key: string): boolean =>
    !(writesByKey.get(key) ?? []).some((write) => write.endedAt >= beganAt && !refused(write));
  const openKeys: string[] = [];
  const keysWrittenDuringReads = new Set<string>();
  let subsets = 0;

  for (const [key, cells] of cellsByKey) {
    if (cells.length < readQuorum) continue;
    const newestFirst = [...cells].sort((a, b) => compareVersions(b.version, a.version));
    const visible = newestFirst.slice(0, newestFirst.length - readQuorum + 1);
    subsets += visible.length;
    const writes = writesByKey.get(key) ?? [];
    const read: KeyReads = {
      key,
      newestFirst,
      visible,
      readQuorum,
      beganAt,
      rounds: groupIntoRounds(writes),
      writes,
      staleById,
      quorum,
    };
    checkOneValuePerVersion(read, findings);
    // Tokens of different scopes can't be compared. So these rules apply only to keys that a single scope writes.
    if (new Set(writes.flatMap(({ fenceScope }) => fenceScope ?? [])).size <= 1) {
      checkAcknowledgedIsVisible(read, findings);
      checkNoStaleWriteIsHeld(read, findings);
    }
    const difference = differences(read, isQuiet(key));
    if (difference === 'moving') keysWrittenDuringReads.add(key);
    if (difference === 'open' || difference === 'moving') openKeys.push(key);
    else if (difference !== 'none') reportDifference(read, difference, findings);
  }
  return {
    keys: cellsByKey.size,
    subsets,
    openKeys,
    isFinal: (key) =>
      !keysWrittenDuringReads.has(key) && replicas.every((replica) => readFrom.get(key)?.has(replica) === true),
  };
}

interface KeyReads {
  readonly key: string;
  readonly newestFirst: readonly ReplicaCell[];
  /** The cells that reads can show. */
  readonly visible: readonly ReplicaCell[];
  readonly readQuorum: number;
  readonly beganAt: number;
  readonly rounds: readonly Round[];
  readonly writes: readonly TrafficRecord[];
  readonly staleById: ReadonlyMap<number, StaleArrival>;
  readonly quorum: number;
}

/** Tokens start at 1. A register without a version, or never written under a token, counts as 0. */
const tokenOf = (cell: ReplicaCell): number => cell.version?.[0] ?? 0;
const versionText = (cell: ReplicaCell): string =>
  cell.version === null ? 'nothing' : `version ${cell.version.join('.')}`;

/** R replicas whose newest cell is this one. */
function subsetShowing({ newestFirst, readQuorum }: KeyReads, cell: ReplicaCell): readonly string[] {
  const at = newestFirst.indexOf(cell);
  return newestFirst.slice(at, at + readQuorum).map(({ replica }) => replica);
}

const cellTable = ({ newestFirst }: KeyReads) =>
  Object.fromEntries(newestFirst.map(({ replica, version, value }) => [replica, { version, value }]));

/** A version always stands for one value. If it has two, the same register was decided twice. */
function checkOneValuePerVersion(read: KeyReads, findings: Findings<Clause>): void {
  for (const [at, cell] of read.newestFirst.entries()) {
    const older = read.newestFirst[at + 1];
    if (older === undefined || cell.version === null || compareVersions(cell.version, older.version) !== 0) continue;
    if (isDeepStrictEqual(cell.value, older.value)) continue;
    findings.violation('one-value-per-version', {
      summary: `${cell.replica} and ${older.replica} hold different values of ${read.key} under the same ${versionText(cell)}.`,
      data: { key: read.key, cells: cellTable(read) },
    });
  }
}

/**
 * Every read shows the newest write that a quorum acknowledged under a token, or a later write. It never shows a lower
 * token.
 */
function checkAcknowledgedIsVisible(read: KeyReads, findings: Findings<Clause>): void {
  let newest: { readonly token: number; readonly round: Round } | undefined;
  for (const round of read.rounds) {
    if (round.token === undefined || (newest !== undefined && round.token <= newest.token)) continue;
    const at = acknowledgedAt(round, read.quorum);
    if (at !== undefined && at < read.beganAt) newest = { token: round.token, round };
  }
  if (newest === undefined) return;
  for (const cell of read.visible) {
    if (tokenOf(cell) >= newest.token) continue;
    findings.violation('final-read-hides-acknowledged-write', {
      summary:
        `A read of ${read.key} through ${subsetShowing(read, cell).join(', ')} shows ${versionText(cell)} on ${cell.replica}, ` +
        `though ${newest.round.from}'s write under token ${newest.token} was acknowledged by ${[...newest.round.acceptedBy.keys()].join(', ')}.`,
      traffic: [...newest.round.acceptedBy.values()].map(({ id }) => id),
      data: {
        key: read.key,
        replica: cell.replica,
        token: cell.version?.[0] ?? null,
        higherToken: newest.token,
        subset: subsetShowing(read, cell),
        cells: cellTable(read),
      },
    });
  }
}

/**
 * Finds cells that only a stale write can have written. Such a write took effect after the fence, whatever the replica
 * answered.
 *
 * A cell is not reported if anything else may legally have written it:
 * - a write without a token, such as a read that repairs what it found;
 * - a write whose response was never seen;
 * - a write under the same token that reached another replica in time, because replicas may copy what others miss.
 *
 * The version must name the node that sent the stale write. Otherwise another node wrote the cell, and that write was
 * not observed. A version's token may be higher than the token of its request, because a ballot must be higher than
 * every earlier promise.
 */
function checkNoStaleWriteIsHeld(read: KeyReads, findings: Findings<Clause>): void {
  for (const cell of read.newestFirst) {
    if (cell.version === null) continue;
    const token = tokenOf(cell);
    const possible = read.writes.filter(
      (write) => write.to === cell.replica && (write.fencingToken === undefined || write.fencingToken <= token),
    );
    const stale = possible.flatMap((write) =>
      write.endedAt < read.beganAt ? (read.staleById.get(write.id) ?? []) : [],
    );
    const staleWrite = stale.at(-1);
    if (staleWrite === undefined || staleWrite.token !== token || !proposedBy(cell.version, staleWrite.record.from))
      continue;
    if (possible.some((write) => !stale.some(({ record }) => record.id === write.id) && !refused(write))) continue;
    if (read.writes.some((write) => write.fencingToken === token && !read.staleById.has(write.id) && !refused(write)))
      continue;
    const shown = read.visible.includes(cell);
    findings.violation(shown ? 'final-read-shows-stale-write' : 'stale-write-held', {
      summary:
        `${cell.replica} holds ${versionText(cell)} of ${read.key}, which only ${staleWrite.record.from}'s write under token ${staleWrite.token} can have written, ` +
        `after ${cell.replica} had acknowledged token ${staleWrite.stored.token}` +
        (shown ? `; a read through ${subsetShowing(read, cell).join(', ')} shows it.` : '.'),
      traffic: [staleWrite.stored.witness.id, ...stale.map(({ record }) => record.id)],
      data: {
        replica: cell.replica,
        key: read.key,
        token: staleWrite.token,
        higherToken: staleWrite.stored.token,
        from: staleWrite.record.from,
        cells: cellTable(read),
      },
    });
  }
}

/**
 * Do reads show different values when they ask different replicas? If so, is there a legal reason?
 *
 * Every read shows the oldest visible cell or a newer one. A newer cell with another value is legal if it may come from
 * a write to that replica that was never acknowledged. If the writes to the replica can't be told apart, or none from
 * the version's proposer was observed, the reason is unknown and no violation is reported. While a register is still
 * being written to, replicas may differ because they are not read at the same instant.
 */
function differences(read: KeyReads, isQuiet: boolean): 'none' | 'open' | 'moving' | ReplicaCell {
  const oldest = read.visible.at(-1);
  const newer = read.visible.filter((cell) => !isDeepStrictEqual(cell.value, oldest?.value));
  if (newer.length === 0) return 'none';
  if (!isQuiet) return 'moving';
  return newer.find((cell) => !openWriteExplains(read, cell)) ?? 'open';
}

/** The proposer in a version is a node, or one attempt of a node: `order-1` or `order-1~x7Qa.0`. */
function proposedBy(version: ReplicaCell['version'], node: string): boolean {
  return version?.[2].split('~', 1)[0] === node;
}

function openWriteExplains({ rounds, writes, quorum }: KeyReads, cell: ReplicaCell): boolean {
  const deliveries = writes.filter((write) => write.to === cell.replica && !refused(write));
  if (
    !deliveries.some((write) => proposedBy(cell.version, write.from)) ||
    deliveries.some((write) => write.requestDigest === undefined)
  )
    return true;
  return rounds.some((round) => round.possiblyHeldBy.has(cell.replica) && acknowledgedAt(round, quorum) === undefined);
}

function reportDifference(read: KeyReads, newer: ReplicaCell, findings: Findings<Clause>): void {
  const oldest = read.visible.at(-1);
  if (oldest === undefined) return;
  findings.violation('final-reads-differ', {
    summary:
      `Reads of ${read.key} depend on which replicas they ask: through ${subsetShowing(read, newer).join(', ')} they show ${versionText(newer)}, ` +
      `through ${subsetShowing(read, oldest).join(', ')} ${versionText(oldest)}. No open write explains this: every write that ${newer.replica} may hold was acknowledged.`,
    data: {
      key: read.key,
      replica: newer.replica,
      token: tokenOf(oldest),
      higherToken: tokenOf(newer),
      cells: cellTable(read),
    },
  });
}
