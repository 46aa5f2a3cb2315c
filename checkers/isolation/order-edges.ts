/** Edges that don't depend on what transactions read and wrote: the order of each client, and real time. */
import { NEVER, OK, type TransactionTable, UNRECORDED } from '../../core/history/transactions/table.ts';
import { CLIENT, type Edges, TIME } from './edges.ts';

/**
 * Transaction → the last one of its client that had ended with a known outcome when it began, or -1. A transaction with
 * an unknown outcome may take effect much later, so the next ones of its client don't come after it.
 */
export function previousOfClient(table: TransactionTable, committed: Uint8Array): Int32Array {
  const previous = new Int32Array(table.count).fill(-1);
  const last = new Int32Array(table.clients.count).fill(-1);
  for (let transaction = 0; transaction < table.count; transaction++) {
    if (committed[transaction] === 0) continue;
    const client = table.client[transaction] as number;
    let before = last[client] as number;
    // Only a client whose transactions overlap has a previous one that still went on.
    while (before >= 0 && (table.completedAt[before] as number) > (table.invokedAt[transaction] as number))
      before = previous[before] as number;
    previous[transaction] = before;
    if (table.status[transaction] === OK) last[client] = transaction;
  }
  return previous;
}

export function addClientOrder(edges: Edges, previous: Int32Array): void {
  for (let transaction = 0; transaction < previous.length; transaction++) {
    const before = previous[transaction] as number;
    if (before >= 0) edges.add(before, transaction, CLIENT);
  }
}

/**
 * A transaction comes before all that began after its end. One edge for each such pair would be far too many. So there
 * is a chain of barriers: one where a transaction begins after others have ended. Those lead to it, and it leads to the
 * next barrier and to what begins before that.
 */
export function addRealTime(edges: Edges, table: TransactionTable, committed: Uint8Array): void {
  const { count, invokedAt, completedAt, status, events } = table;
  const endsAt = new Int32Array(events).fill(-1);
  for (let transaction = 0; transaction < count; transaction++) {
    const end = completedAt[transaction] as number;
    if (end !== NEVER && status[transaction] === OK) endsAt[end] = transaction;
  }
  let barrier = -1;
  let ended = 0;
  let position = 0;
  for (let transaction = 0; transaction < count; transaction++) {
    if (committed[transaction] === 0) continue;
    const begin = invokedAt[transaction] as number;
    if (begin === UNRECORDED) continue;
    let next = -1;
    for (; position < begin; position++) {
      const done = endsAt[position] as number;
      if (done < 0) continue;
      if (next < 0) next = edges.nodes++;
      edges.add(done, next, TIME);
      ended++;
    }
    if (next >= 0) {
      if (barrier >= 0) edges.add(barrier, next, TIME);
      barrier = next;
    }
    if (ended > 0) edges.add(barrier, transaction, TIME);
  }
}
