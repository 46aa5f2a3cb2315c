/** Finds out which transactions on registers committed, and from whom each read comes. */
import { FAIL, INFO, NIL, OK, type TransactionTable, UNSEEN, WRITE } from '../../core/history/transactions/table.ts';
import { type Groups, grouped, IntList } from './columns.ts';
import { passOverOperations } from './lists.ts';
import type { Phenomena } from './phenomena.ts';
import { Writers } from './writers.ts';

/** The read found the key as it was in the beginning. */
export const INITIAL = -1;
/** The read shows nothing about others. */
export const NOTHING = -2;

export interface RegisterHistory {
  readonly table: TransactionTable;
  readonly writers: Writers;
  readonly committed: Uint8Array;
  readonly transactionOf: Int32Array;
  /** Read → the write whose value it returned, `INITIAL` or `NOTHING`. */
  readonly source: Int32Array;
  /** Key → the last write of each committed transaction that wrote it. */
  readonly writes: Groups;
  /** Reads of values that nobody wrote. */
  readonly unwritten: readonly number[];
}

export function readRegisters(table: TransactionTable, phenomena: Phenomena): RegisterHistory {
  const writers = new Writers(table);
  const { transactionOf, isPassing } = passOverOperations(table, writers);
  const unwritten: number[] = [];
  const writerOf = (read: number): number => {
    const value = table.value[read] as number;
    const key = table.key[read] as number;
    if (value === UNSEEN || writers.repeated.has(key)) return NOTHING;
    if (value === NIL) return INITIAL;
    const write = writers.find(key, value);
    return write >= 0 ? write : value === table.initial ? INITIAL : NOTHING;
  };
  const committed = committedOf(table, transactionOf, writerOf);
  const source = new Int32Array(table.operations).fill(NOTHING);
  const lastWrite = new Int32Array(table.keys.count).fill(-1);
  const writes = new IntList();
  for (let transaction = 0; transaction < table.count; transaction++) {
    if (committed[transaction] === 0) continue;
    const first = table.firstOperation[transaction] as number;
    const end = first + (table.operationCount[transaction] as number);
    for (let operation = first; operation < end; operation++) {
      const key = table.key[operation] as number;
      if (table.kind[operation] === WRITE) {
        lastWrite[key] = operation;
        if (isPassing[operation] === 0 && !writers.repeated.has(key)) writes.push(operation);
        continue;
      }
      const write = writerOf(operation);
      if (write === NOTHING && (table.value[operation] as number) !== UNSEEN && !writers.repeated.has(key))
        unwritten.push(operation);
      const own = lastWrite[key] as number;
      const wroteBefore = own >= first && own < end && transactionOf[own] === transaction;
      if (wroteBefore && write !== own && (table.value[operation] as number) !== UNSEEN && !writers.repeated.has(key))
        phenomena.add('internal', transaction, operation);
      if (write < 0) {
        if (!wroteBefore) source[operation] = write;
        continue;
      }
      const writer = transactionOf[write] as number;
      if (writer === transaction) {
        if (write > operation) phenomena.add('future-read', transaction, operation);
        continue;
      }
      if (table.status[writer] === FAIL) phenomena.add('G1a', transaction, operation, write);
      else {
        if (isPassing[write] === 1) phenomena.add('G1b', transaction, operation, write);
        source[operation] = write;
      }
    }
  }
  return {
    table,
    writers,
    committed,
    transactionOf,
    source,
    writes: grouped(writes.view, (write) => table.key[write] as number, table.keys.count),
    unwritten,
  };
}

/** A transaction with an unknown outcome committed if a committed one read what it wrote. */
function committedOf(
  table: TransactionTable,
  transactionOf: Int32Array,
  writerOf: (read: number) => number,
): Uint8Array {
  const committed = new Uint8Array(table.count);
  const found = new IntList();
  for (let transaction = 0; transaction < table.count; transaction++) {
    if (table.status[transaction] !== OK) continue;
    committed[transaction] = 1;
    found.push(transaction);
  }
  while (found.length > 0) {
    const transaction = found.pop();
    const first = table.firstOperation[transaction] as number;
    const end = first + (table.operationCount[transaction] as number);
    for (let operation = first; operation < end; operation++) {
      const write = table.kind[operation] === WRITE ? NOTHING : writerOf(operation);
      const writer = write < 0 ? -1 : (transactionOf[write] as number);
      if (writer < 0 || committed[writer] === 1 || table.status[writer] !== INFO) continue;
      committed[writer] = 1;
      found.push(writer);
    }
  }
  return committed;
}

/**
 * Gives each value that nobody wrote a transaction of its own, of which nothing else is known. So what the other
 * transactions saw can still be judged.
 */
export function addUnrecorded(table: TransactionTable, reads: readonly number[]): void {
  const added = new Set<string>();
  for (const read of reads) {
    const key = table.key[read] as number;
    const value = table.value[read] as number;
    if (added.has(`${key} ${value}`)) continue;
    added.add(`${key} ${value}`);
    table.addUnrecorded(key, value);
  }
}
