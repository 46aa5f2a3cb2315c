/**
 * The zone algorithm: decides registers whose values are each written at most once, in linear time (Gibbons and Korach,
 * "Testing shared memories", 1997, §4.2).
 *
 * The write of a value and all its reads form a cluster. A linearization is an order of clusters. Let `finish` be the
 * earliest completion in a cluster, and `start` its latest invocation.
 * - If `finish < start`, the register certainly held the value between them: a *forward* zone.
 * - Otherwise the whole cluster can take effect at any one point of `[start, finish]`: a *backward* zone.
 *
 * The history is linearizable exactly when no read precedes its write, no two forward zones overlap, and no backward
 * zone lies within a forward one. In the last two cases, each of the two clusters has an operation that precedes one of
 * the other cluster.
 *
 * A write that never completed is open until the end if its value was read. If not, it need not have taken effect.
 */

import { invocationPositions, type Partition } from '../prepare/partitions.ts';
import { REGISTER_READ, REGISTER_WRITE, type RegisterColumns } from '../prepare/register-columns.ts';
import { NEVER } from '../search/problem.ts';
import { firstConflict } from './monitors/index.ts';

/**
 * True if the relevant calls are reads and writes only, no value is written twice, and the initial value is never
 * written.
 */
export function hasUniqueWrites({ kinds, first, valueCount, initial }: RegisterColumns, relevant: Uint8Array): boolean {
  const written = new Uint8Array(valueCount);
  written[initial] = 1;
  for (let local = 0; local < kinds.length; local++) {
    if (relevant[local] === 0 || kinds[local] === REGISTER_READ) continue;
    if (kinds[local] !== REGISTER_WRITE || written[first[local] as number] === 1) return false;
    written[first[local] as number] = 1;
  }
  return true;
}

/** The position of the first completion that can't be explained, or -1. */
export function firstImpossibleCompletion(
  columns: RegisterColumns,
  relevant: Uint8Array,
  partition: Partition,
): number {
  const invokedAt = invocationPositions(partition);
  return firstConflict(
    (end) => conflictBefore(columns, relevant, invokedAt, partition.completedAt, end),
    partition.events.length,
  );
}

/**
 * Judges the history before position `end`. Calls that complete later count as open. Returns the position of a
 * completion at which a conflict certainly exists, or -1 if there is no conflict.
 */
function conflictBefore(
  { kinds, first, valueCount: clusters, initial }: RegisterColumns,
  relevant: Uint8Array,
  invokedAt: Int32Array,
  completedAt: Int32Array,
  end: number,
): number {
  const finish = new Int32Array(clusters).fill(NEVER);
  const start = new Int32Array(clusters).fill(-1);
  /** Value → the completion that proves that the operation invoked at `start` took effect. */
  const startKnownAt = new Int32Array(clusters).fill(-1);
  const writes = new Int32Array(clusters).fill(-1);
  let conflict = -1;
  const addConflict = (position: number): void => {
    if (conflict === -1 || position < conflict) conflict = position;
  };

  finish[initial] = -1;
  for (let local = 0; local < kinds.length; local++) {
    if (relevant[local] === 0 || (invokedAt[local] as number) >= end) continue;
    const value = first[local] as number;
    const completed = (completedAt[local] as number) < end ? (completedAt[local] as number) : NEVER;
    if (kinds[local] === REGISTER_WRITE) writes[value] = local;
    else if (completed === NEVER) continue;
    else if ((invokedAt[local] as number) > (start[value] as number)) {
      start[value] = invokedAt[local] as number;
      startKnownAt[value] = completed;
    }
    if (completed < (finish[value] as number)) finish[value] = completed;
  }
  const zoneAt = new Int32Array(end).fill(-1);
  for (let value = 0; value < clusters; value++) {
    const done = finish[value] as number;
    if (done === NEVER || value === initial) continue;
    const write = writes[value] as number;
    if (write === -1 || (invokedAt[write] as number) > done) {
      // The value was read, but its write was not invoked before the read completed.
      addConflict(done);
      continue;
    }
    if ((invokedAt[write] as number) > (start[value] as number)) {
      start[value] = invokedAt[write] as number;
      startKnownAt[value] = done;
    }
    zoneAt[Math.min(done, start[value] as number)] = value;
  }
  // The latest end of all forward zones that have begun so far, and the value of that zone.
  let reach = start[initial] as number;
  let reaching = initial;
  for (let position = 0; position < end; position++) {
    const value = zoneAt[position] as number;
    if (value === -1) continue;
    const done = finish[value] as number;
    if (reach > done)
      addConflict(
        Math.max(done, startKnownAt[value] as number, finish[reaching] as number, startKnownAt[reaching] as number),
      );
    const latest = start[value] as number;
    if (done < latest && latest > reach) {
      reach = latest;
      reaching = value;
    }
  }
  return conflict;
}
