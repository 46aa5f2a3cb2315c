/** Finds out which transactions on lists committed, and the order of the writes to each key. */
import { FAIL, INFO, OK, type TransactionTable, WRITE } from '../../core/history/transactions/table.ts';
import { IntList } from './columns.ts';
import type { Phenomena } from './phenomena.ts';
import { Writers } from './writers.ts';

export const NOT_SHOWN = -1;

export interface Unwritten {
  readonly position: number;
  readonly value: number;
  /** The first read that shows it, or -1 as long as none was found. */
  read: number;
}

/** What a history of lists says, once every read is matched with the writes that it shows. */
export interface ListHistory {
  readonly table: TransactionTable;
  readonly writers: Writers;
  /** Transaction → 1 if it committed. */
  readonly committed: Uint8Array;
  /** Operation → its transaction. */
  readonly transactionOf: Int32Array;
  /** Append → its position in the longest list of its key, or `NOT_SHOWN`. */
  readonly position: Int32Array;
  /** Position in `table.versions.elements` → the committed append that wrote this element, or -1. */
  readonly appendAt: Int32Array;
  /** Append → 1 if its transaction appends to the same key again. */
  readonly isPassing: Uint8Array;
  /** Keys whose reads can't be matched with writes, because a value was appended twice. */
  readonly unclear: ReadonlySet<number>;
  /** Key → the first element that a failed transaction wrote. */
  readonly aborted: ReadonlyMap<number, { readonly position: number; readonly append: number }>;
  /** Key → the first element that nobody wrote. */
  readonly unwritten: ReadonlyMap<number, Unwritten>;
}

export function readLists(table: TransactionTable, phenomena: Phenomena): ListHistory {
  const writers = new Writers(table);
  const { transactionOf, isPassing } = passOverOperations(table, writers);
  const committed = committedOf(table, writers, transactionOf);
  const { versions, keys } = table;
  const position = new Int32Array(table.operations).fill(NOT_SHOWN);
  const { elements } = versions;
  const appendAt = new Int32Array(elements.length).fill(-1);
  const unclear = new Set(writers.repeated.keys());
  const aborted = new Map<number, { readonly position: number; readonly append: number }>();
  const unwritten = new Map<number, Unwritten>();
  for (let key = 0; key < keys.count; key++) {
    if (unclear.has(key)) continue;
    const start = versions.startOf(key);
    const length = versions.lengthOf(key);
    for (let at = 0; at < length; at++) {
      const append = writers.find(key, elements[start + at] as number);
      if (append < 0) {
        if (!unwritten.has(key)) unwritten.set(key, { position: at, value: elements[start + at] as number, read: -1 });
        continue;
      }
      if (position[append] !== NOT_SHOWN) {
        phenomena.add('duplicate-elements', transactionOf[append] as number, append);
        continue;
      }
      position[append] = at;
      if (table.status[transactionOf[append] as number] !== FAIL) appendAt[start + at] = append;
      else if (!aborted.has(key)) aborted.set(key, { position: at, append });
    }
  }
  return {
    table,
    writers,
    committed,
    transactionOf,
    position,
    appendAt,
    isPassing,
    unclear,
    aborted,
    unwritten,
  };
}

export function passOverOperations(
  table: TransactionTable,
  writers: Writers,
): Pick<ListHistory, 'transactionOf' | 'isPassing'> {
  const { count, firstOperation, operationCount, kind, key } = table;
  const transactionOf = new Int32Array(table.operations).fill(-1);
  const isPassing = new Uint8Array(table.operations);
  /** Key → the last write to it. */
  const lastWrite = new Int32Array(table.keys.count).fill(-1);
  for (let transaction = 0; transaction < count; transaction++) {
    const first = firstOperation[transaction] as number;
    const end = first + (operationCount[transaction] as number);
    for (let operation = first; operation < end; operation++) {
      transactionOf[operation] = transaction;
      if (kind[operation] !== WRITE) continue;
      const before = lastWrite[key[operation] as number] as number;
      if (before >= first && transactionOf[before] === transaction) isPassing[before] = 1;
      lastWrite[key[operation] as number] = operation;
      writers.add(operation);
    }
  }
  return { transactionOf, isPassing };
}

/** A transaction with an unknown outcome committed if a committed one read what it wrote. */
function committedOf(table: TransactionTable, writers: Writers, transactionOf: Int32Array): Uint8Array {
  const { count, status, versions, keys, setAside, firstOperation, operationCount, value } = table;
  const committed = new Uint8Array(count);
  const found = new IntList();
  let hasUnknown = false;
  for (let transaction = 0; transaction < count; transaction++) {
    committed[transaction] = status[transaction] === OK ? 1 : 0;
    hasUnknown ||= status[transaction] === INFO;
  }
  if (!hasUnknown) return committed;
  const see = (key: number, element: number): void => {
    const append = writers.find(key, element);
    if (append < 0) return;
    const transaction = transactionOf[append] as number;
    if (status[transaction] !== INFO || committed[transaction] === 1) return;
    committed[transaction] = 1;
    found.push(transaction);
  };
  const { elements } = versions;
  for (let key = 0; key < keys.count; key++) {
    const start = versions.startOf(key);
    const end = start + versions.lengthOf(key);
    for (let at = start; at < end; at++) see(key, elements[at] as number);
  }
  while (found.length > 0) {
    const transaction = found.pop();
    const first = firstOperation[transaction] as number;
    const end = first + (operationCount[transaction] as number);
    for (let operation = first; operation < end; operation++) {
      const list = table.kind[operation] === WRITE ? undefined : setAside[-3 - (value[operation] as number)];
      if (list === undefined) continue;
      value[operation] = versions.see(list.key, list.elements, 0, list.elements.length);
      for (const element of list.elements) see(list.key, element);
    }
  }
  return committed;
}
