/** The edges between transactions on lists, and what is wrong with single reads. */
import { type TransactionTable, WRITE } from '../../core/history/transactions/table.ts';
import { type Groups, grouped, IntList } from './columns.ts';
import { type Edges, FROM_HUB, IMPLIED, READ_WRITE, WRITE_READ, WRITE_WRITE } from './edges.ts';
import { type ListHistory, NOT_SHOWN } from './lists.ts';
import type { Phenomena } from './phenomena.ts';

export interface ListEdges {
  /**
   * Key → transactions that appended what no read shows, and whose order is open. Only keys with two of them or more.
   */
  readonly open: readonly Int32Array[];
}

export function addListEdges(edges: Edges, history: ListHistory, phenomena: Phenomena): ListEdges {
  addWriteOrder(edges, history);
  const unseen = unseenAppends(history);
  const lastReads = addReads(edges, history, phenomena, unseen);
  return addUnseen(edges, history, phenomena, unseen, lastReads);
}

/** The last append before `position` in the longest list of a key, or -1. */
export function appendBefore({ table, appendAt }: ListHistory, key: number, position: number): number {
  const start = table.versions.startOf(key);
  for (let at = start + position - 1; at >= start; at--)
    if ((appendAt[at] as number) >= 0) return appendAt[at] as number;
  return -1;
}

/** The first append from `position` on in the longest list of a key, or -1. */
export function appendFrom({ table, appendAt }: ListHistory, key: number, position: number): number {
  const start = table.versions.startOf(key);
  const end = start + table.versions.lengthOf(key);
  for (let at = start + position; at < end; at++) if ((appendAt[at] as number) >= 0) return appendAt[at] as number;
  return -1;
}

function addWriteOrder(edges: Edges, { table, appendAt, transactionOf, unclear }: ListHistory): void {
  const { versions, keys } = table;
  for (let key = 0; key < keys.count; key++) {
    if (unclear.has(key)) continue;
    const start = versions.startOf(key);
    const end = start + versions.lengthOf(key);
    let before = -1;
    for (let at = start; at < end; at++) {
      const append = appendAt[at] as number;
      if (append < 0) continue;
      const transaction = transactionOf[append] as number;
      if (before >= 0 && transaction !== before) edges.add(before, transaction, WRITE_WRITE);
      before = transaction;
    }
  }
}

/** Key → committed appends that no read shows, by position in the file. */
function unseenAppends({ table, committed, position, transactionOf, unclear }: ListHistory): Groups {
  const found = new IntList();
  for (let operation = 0; operation < table.operations; operation++) {
    if (table.kind[operation] !== WRITE || position[operation] !== NOT_SHOWN) continue;
    const transaction = transactionOf[operation] as number;
    if (transaction >= 0 && committed[transaction] === 1 && !unclear.has(table.key[operation] as number))
      found.push(operation);
  }
  return grouped(found.view, (operation) => table.key[operation] as number, table.keys.count);
}

/** What a transaction did to one key so far. */
class OwnAppends {
  readonly #transaction: Int32Array;
  readonly #last: Int32Array;
  readonly #count: Int32Array;
  readonly #longestRead: Int32Array;

  constructor(keys: number) {
    this.#transaction = new Int32Array(keys).fill(-1);
    this.#last = new Int32Array(keys);
    this.#count = new Int32Array(keys);
    this.#longestRead = new Int32Array(keys);
  }

  #begin(key: number, transaction: number): void {
    if (this.#transaction[key] === transaction) return;
    this.#transaction[key] = transaction;
    this.#count[key] = 0;
    this.#longestRead[key] = 0;
  }

  /** False: an earlier read of the transaction already showed this append. */
  append(key: number, transaction: number, position: number): boolean {
    this.#begin(key, transaction);
    const last = this.#last[key] as number;
    const follows = this.#count[key] === 0 || (last !== NOT_SHOWN && position === last + 1);
    this.#last[key] = follows ? position : NOT_SHOWN;
    this.#count[key] = (this.#count[key] as number) + 1;
    return position === NOT_SHOWN || position >= (this.#longestRead[key] as number);
  }

  /** How many own appends the list must end with. -1: it doesn't. */
  read(key: number, transaction: number, length: number): number {
    this.#begin(key, transaction);
    const count = this.#count[key] as number;
    if (count > 0) return this.#last[key] !== NOT_SHOWN && this.#last[key] === length - 1 ? count : -1;
    if (length > (this.#longestRead[key] as number)) this.#longestRead[key] = length;
    return 0;
  }
}

/** Returns, by key, the reads that show the whole longest list, where there are appends that no read shows. */
function addReads(edges: Edges, history: ListHistory, phenomena: Phenomena, unseen: Groups): Groups {
  const { table, committed, transactionOf, position, isPassing, unclear, aborted, unwritten } = history;
  const { count, firstOperation, operationCount, kind, versions } = table;
  const keys = table.key;
  const own = new OwnAppends(table.keys.count);
  const lastReads = new IntList();
  for (let transaction = 0; transaction < count; transaction++) {
    if (committed[transaction] === 0) continue;
    const first = firstOperation[transaction] as number;
    const end = first + (operationCount[transaction] as number);
    for (let operation = first; operation < end; operation++) {
      const key = keys[operation] as number;
      if (unclear.has(key)) continue;
      if (kind[operation] === WRITE) {
        if (!own.append(key, transaction, position[operation] as number))
          phenomena.add('future-read', transaction, operation);
        continue;
      }
      const length = readLength(table, operation);
      if (length < 0) continue;
      const failed = aborted.size === 0 ? undefined : aborted.get(key);
      if (failed !== undefined && length > failed.position) {
        phenomena.add('G1a', transaction, operation, failed.append);
        if (length > failed.position + 1) phenomena.add('dirty-update', transaction, operation, failed.append);
      }
      const odd = unwritten.size === 0 ? undefined : unwritten.get(key);
      if (odd !== undefined && length > odd.position) {
        if (odd.read < 0) odd.read = operation;
        phenomena.add('garbage-read', transaction, operation);
      }
      const contradiction = versions.contradictions.size === 0 ? undefined : versions.contradictions.get(key);
      if (contradiction !== undefined && length > versions.lengthOf(key)) {
        phenomena.add('incompatible-order', transaction, operation);
        continue;
      }
      const ownCount = own.read(key, transaction, length);
      if (ownCount < 0) phenomena.add('internal', transaction, operation);
      if (ownCount > 0) continue;
      const before = appendBefore(history, key, length);
      if (before >= 0 && transactionOf[before] !== transaction) {
        edges.add(transactionOf[before] as number, transaction, WRITE_READ);
        if (isPassing[before] === 1) phenomena.add('G1b', transaction, operation, before);
      }
      const after = appendFrom(history, key, length);
      if (after >= 0) {
        if (transactionOf[after] !== transaction) edges.add(transaction, transactionOf[after] as number, READ_WRITE);
      } else if (ownCount === 0 && contradiction === undefined && unseen.start[key] !== unseen.start[key + 1])
        lastReads.push(operation);
    }
  }
  return grouped(lastReads.view, (operation) => keys[operation] as number, table.keys.count);
}

/** How long the list was that a read returned, or -1 if that is not known. */
export function readLength(table: TransactionTable, operation: number): number {
  const value = table.value[operation] as number;
  // A read of `nil` found an empty list.
  return value === -1 ? 0 : value < 0 ? -1 : value;
}

function addUnseen(
  edges: Edges,
  history: ListHistory,
  phenomena: Phenomena,
  unseen: Groups,
  lastReads: Groups,
): ListEdges {
  const { table, transactionOf } = history;
  const open: Int32Array[] = [];
  /** Transaction → the last key + 1 of which it read the longest list. */
  const readLast = new Int32Array(table.count);
  for (let key = 0; key < table.keys.count; key++) {
    const from = unseen.start[key] as number;
    const to = unseen.start[key + 1] as number;
    if (from === to) continue;
    const appenders = distinct(unseen.items.subarray(from, to), transactionOf);
    const readers = distinct(
      lastReads.items.subarray(lastReads.start[key] as number, lastReads.start[key + 1] as number),
      transactionOf,
    );
    const last = appendBefore(history, key, table.versions.lengthOf(key));
    const writer = last < 0 ? -1 : (transactionOf[last] as number);
    if (writer >= 0)
      for (const appender of appenders) if (appender !== writer) edges.add(writer, appender, WRITE_WRITE);
    for (const reader of readers) readLast[reader] = key + 1;
    // Who read the longest list and then appended comes first: any other append before it would have been in that list.
    const firsts = appenders.filter((appender) => readLast[appender] === key + 1);
    const others = appenders.filter((appender) => readLast[appender] !== key + 1);
    const [first] = firsts;
    if (first !== undefined) {
      for (const reader of readers) if (reader !== first) edges.add(reader, first, READ_WRITE);
      for (const other of firsts) if (other !== first) edges.add(first, other, READ_WRITE);
      for (const other of others) edges.add(first, other, IMPLIED);
      if (firsts.length > 1) noteLostUpdate(history, phenomena, unseen.items.subarray(from, to), firsts);
    } else if (readers.length > 0) addReadersBefore(edges, readers, others);
    // The writer of the last element that was seen can append again later.
    const undecided = others.filter((appender) => appender !== writer);
    if (undecided.length > 1) open.push(undecided);
  }
  return { open };
}

/** All readers come before all appenders. If they are many, one node in the middle stands for all these edges. */
function addReadersBefore(edges: Edges, readers: Int32Array, appenders: Int32Array): void {
  if (readers.length * appenders.length <= 2 * (readers.length + appenders.length)) {
    for (const reader of readers) for (const appender of appenders) edges.add(reader, appender, READ_WRITE);
    return;
  }
  const hub = edges.nodes++;
  for (const reader of readers) edges.add(reader, hub, READ_WRITE);
  for (const appender of appenders) edges.add(hub, appender, FROM_HUB);
}

function noteLostUpdate(
  { transactionOf }: ListHistory,
  phenomena: Phenomena,
  appends: Int32Array,
  firsts: Int32Array,
): void {
  const appendOf = (transaction: number): number =>
    appends.find((append) => transactionOf[append] === transaction) as number;
  const [first = 0, second = 0] = firsts;
  for (const transaction of firsts) phenomena.add('lost-update', transaction, appendOf(first), appendOf(second));
}

/** The transactions of operations, which come one after the other. */
function distinct(operations: Int32Array, transactionOf: Int32Array): Int32Array {
  const transactions = operations.map((operation) => transactionOf[operation] as number);
  return transactions.filter((transaction, at) => at === 0 || transaction !== transactions[at - 1]);
}
