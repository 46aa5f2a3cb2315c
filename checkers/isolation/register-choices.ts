/** The orders in which transactions may have written each register, and what follows from each. */
import { NEVER, type TransactionTable } from '../../core/history/transactions/table.ts';
import { type Groups, grouped, IntList } from './columns.ts';
import { Edges, FROM_HUB, READ_WRITE, WRITE_READ } from './edges.ts';
import { addClientOrder, addRealTime, previousOfClient } from './order-edges.ts';
import type { Choice } from './order-search.ts';
import { INITIAL, type RegisterHistory } from './registers.ts';

/** Write → the reads that returned it. */
export function readersOf({ table, source }: RegisterHistory): Groups {
  const reads = new IntList();
  for (let read = 0; read < source.length; read++) if ((source[read] as number) >= 0) reads.push(read);
  return grouped(reads.view, (read) => source[read] as number, table.operations);
}

export interface CertainOrder {
  readonly byClient: boolean;
  readonly byTime: boolean;
}

/** What holds in every order of the writes. Only transactions in `included` count. */
export function certainEdges(
  history: RegisterHistory,
  included: Uint8Array,
  { byClient, byTime }: CertainOrder,
): Edges {
  const { table, source, transactionOf, writes } = history;
  const edges = new Edges(table.count);
  const initialReads = new IntList();
  for (let read = 0; read < source.length; read++) {
    const write = source[read] as number;
    const reader = transactionOf[read] as number;
    if (reader < 0 || included[reader] === 0) continue;
    if (write === INITIAL) initialReads.push(read);
    if (write >= 0 && included[transactionOf[write] as number] === 1)
      edges.add(transactionOf[write] as number, reader, WRITE_READ);
  }
  const ofKey = grouped(initialReads.view, (read) => table.key[read] as number, table.keys.count);
  for (let key = 0; key < table.keys.count; key++) {
    const readers = transactionsOf(ofKey, key, transactionOf, included);
    const writers = transactionsOf(writes, key, transactionOf, included);
    if (readers.length > 0 && writers.length > 0) addInitialReaders(edges, readers, writers);
  }
  if (byClient) addClientOrder(edges, previousOfClient(table, included));
  if (byTime) addRealTime(edges, table, included);
  return edges;
}

/** Whoever found the initial state comes before all writers. */
function addInitialReaders(edges: Edges, readers: readonly number[], writers: readonly number[]): void {
  const isWriter = new Set(writers);
  const both = readers.filter((reader) => isWriter.has(reader));
  // Two of them already contradict each other, whoever else there is.
  for (const reader of both.slice(0, 2))
    for (const writer of writers) if (writer !== reader) edges.add(reader, writer, READ_WRITE);
  const others = readers.filter((reader) => !isWriter.has(reader));
  if (others.length === 0) return;
  const hub = edges.nodes++;
  for (const reader of others) edges.add(reader, hub, READ_WRITE);
  for (const writer of writers) edges.add(hub, writer, FROM_HUB);
}

function transactionsOf(
  { start, items }: Groups,
  key: number,
  transactionOf: Int32Array,
  included: Uint8Array,
): readonly number[] {
  const found = new Set<number>();
  for (let at = start[key] as number; at < (start[key + 1] as number); at++) {
    const transaction = transactionOf[items[at] as number] as number;
    if (included[transaction] === 1) found.add(transaction);
  }
  return [...found];
}

export interface Choices {
  readonly choices: readonly Choice[];
  /** Edges of pairs whose order real time decides. */
  readonly decided: readonly number[];
}

/**
 * The nodes of a transaction: its begin and its commit, which are the same where transactions take effect at one
 * instant.
 */
export interface Points {
  begin(transaction: number): number;
  commit(transaction: number): number;
}

/**
 * `undefined`: there are more than `most` edges. With `trustTime`, writes that did not overlap have the order of their
 * times.
 */
export function choicesOf(
  history: RegisterHistory,
  readers: Groups,
  included: Uint8Array,
  { begin, commit }: Points,
  trustTime: boolean,
  most: number,
): Choices | undefined {
  const { table, writes, transactionOf } = history;
  const choices: (Choice & { readonly at: number })[] = [];
  const decided: number[] = [];
  let edges = 0;
  const before = (write: number, other: number): number[] => {
    const writer = transactionOf[write] as number;
    const next = transactionOf[other] as number;
    const pairs = [commit(writer), begin(next)];
    for (let at = readers.start[write] as number; at < (readers.start[write + 1] as number); at++) {
      const reader = transactionOf[readers.items[at] as number] as number;
      if (reader !== next && included[reader] === 1) pairs.push(begin(reader), commit(next));
    }
    edges += pairs.length / 2;
    return pairs;
  };
  for (let key = 0; key < table.keys.count; key++) {
    const own = writes.items.subarray(writes.start[key] as number, writes.start[key + 1] as number);
    for (let at = 0; at < own.length; at++) {
      const write = own[at] as number;
      if (included[transactionOf[write] as number] === 0) continue;
      /** Whatever began after this follows from a write that is already known to come later. */
      let nextEnd = NEVER;
      for (let later = at + 1; later < own.length; later++) {
        const other = own[later] as number;
        const transaction = transactionOf[other] as number;
        if (included[transaction] === 0) continue;
        if (edges > most) return undefined;
        if (trustTime && (table.invokedAt[transaction] as number) > nextEnd) break;
        if (trustTime && endOf(table, transactionOf[write] as number) < (table.invokedAt[transaction] as number)) {
          decided.push(...before(write, other));
          nextEnd = Math.min(nextEnd, endOf(table, transaction));
        } else
          choices.push({
            first: before(write, other),
            second: before(other, write),
            at: table.invokedAt[transaction] as number,
          });
      }
    }
  }
  return { choices: choices.sort((a, b) => a.at - b.at), decided };
}

/** A transaction with an unknown outcome may take effect at any later time. */
function endOf({ status, completedAt }: TransactionTable, transaction: number): number {
  return status[transaction] === 0 ? (completedAt[transaction] as number) : NEVER;
}
