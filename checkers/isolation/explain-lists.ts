/** Says why one transaction on lists must come before another one, in words for readers who know SQL. */
import { type TransactionTable, WRITE } from '../../core/history/transactions/table.ts';
import { IMPLIED, READ_WRITE, WRITE_READ, WRITE_WRITE } from './edges.ts';
import { appendBefore, appendFrom, readLength } from './list-edges.ts';
import { type ListHistory, NOT_SHOWN } from './lists.ts';

const mostShown = 8;

/** The beginning and the end of a long list. */
export function shownList(elements: readonly string[]): string {
  if (elements.length <= mostShown) return `[${elements.join(', ')}]`;
  return `[${elements.slice(0, 2).join(', ')}, … ${elements.length - 5} more …, ${elements.slice(-3).join(', ')}]`;
}

export function listRead({ versions, values }: TransactionTable, key: number, length: number): string {
  const start = versions.startOf(key);
  const known = Math.min(length, versions.lengthOf(key));
  const elements = Array.from(versions.elements.subarray(start, start + known), (value) => values.textOf(value));
  return shownList(known < length ? [...elements, `… ${length - known} more`] : elements);
}

function* operationsOf({ table }: ListHistory, transaction: number): Generator<number> {
  const first = table.firstOperation[transaction] as number;
  for (let at = 0; at < (table.operationCount[transaction] as number); at++) yield first + at;
}

export function reasonInLists(
  history: ListHistory,
  from: number,
  to: number,
  kind: number,
  nameOf: (transaction: number) => string,
): string {
  const { table, transactionOf, position } = history;
  const { keys, values } = table;
  const [one, other] = [nameOf(from), nameOf(to)];
  const wordOf = (append: number): string => values.textOf(table.value[append] as number);
  if (kind === WRITE_READ) {
    for (const read of operationsOf(history, to)) {
      if (table.kind[read] === WRITE) continue;
      const key = table.key[read] as number;
      const length = readLength(table, read);
      const append = length < 0 ? -1 : appendBefore(history, key, length);
      if (append >= 0 && transactionOf[append] === from)
        return `${other} read ${keys.nameOf(key)} and got ${listRead(table, key, length)}. The ${wordOf(append)} in it was appended by ${one}.`;
    }
  }
  if (kind === READ_WRITE) {
    for (const read of operationsOf(history, from)) {
      if (table.kind[read] === WRITE) continue;
      const key = table.key[read] as number;
      const length = readLength(table, read);
      if (length < 0) continue;
      const next = appendFrom(history, key, length);
      for (const append of operationsOf(history, to)) {
        if (table.kind[append] !== WRITE || table.key[append] !== key) continue;
        if (append === next || (next < 0 && position[append] === NOT_SHOWN))
          return `${one} read ${keys.nameOf(key)} and got ${listRead(table, key, length)}, without the ${wordOf(append)} that ${other} appended.`;
      }
    }
  }
  if (kind === WRITE_WRITE || kind === IMPLIED) {
    for (const append of operationsOf(history, to)) {
      if (table.kind[append] !== WRITE) continue;
      const key = table.key[append] as number;
      const at = position[append] as number;
      const before = appendBefore(history, key, at === NOT_SHOWN ? table.versions.lengthOf(key) : at);
      if (before >= 0 && transactionOf[before] === from) {
        const proof =
          at === NOT_SHOWN
            ? `reads show the ${wordOf(before)}, and not yet the ${wordOf(append)}`
            : `a read shows ${keys.nameOf(key)} as ${listRead(table, key, at + 1)}`;
        return `${one} appended ${wordOf(before)} to ${keys.nameOf(key)} before ${other} appended ${wordOf(append)}: ${proof}.`;
      }
    }
    for (const append of operationsOf(history, to)) {
      if (table.kind[append] !== WRITE || position[append] !== NOT_SHOWN) continue;
      for (const own of operationsOf(history, from))
        if (table.kind[own] === WRITE && table.key[own] === table.key[append])
          return `${one} appended ${wordOf(own)} to ${keys.nameOf(table.key[own] as number)} right after it had read it, so ${other} appended ${wordOf(append)} later.`;
    }
  }
  return `${one} comes before ${other}.`;
}
