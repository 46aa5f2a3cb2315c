/** Says why one transaction on registers must come before another one. */
import { WRITE } from '../../core/history/transactions/table.ts';
import { IMPLIED, READ_WRITE, WRITE_READ, WRITE_WRITE } from './edges.ts';
import { INITIAL, type RegisterHistory } from './registers.ts';

export function reasonInRegisters(
  history: RegisterHistory,
  from: number,
  to: number,
  kind: number,
  nameOf: (transaction: number) => string,
): string {
  const { table, transactionOf, source } = history;
  const [one, other] = [nameOf(from), nameOf(to)];
  const keyOf = (operation: number): string => table.keys.nameOf(table.key[operation] as number);
  const wordOf = (operation: number): string => table.values.textOf(table.value[operation] as number);
  const operationsOf = (transaction: number): readonly number[] =>
    Array.from(
      { length: table.operationCount[transaction] as number },
      (_, at) => (table.firstOperation[transaction] as number) + at,
    );
  const writesOf = (transaction: number): readonly number[] =>
    operationsOf(transaction).filter((operation) => table.kind[operation] === WRITE);
  if (kind === WRITE_READ) {
    const read = operationsOf(to).find(
      (operation) => (source[operation] as number) >= 0 && transactionOf[source[operation] as number] === from,
    );
    if (read !== undefined) return `${other} read ${keyOf(read)} = ${wordOf(read)}, which ${one} had written.`;
  }
  if (kind === READ_WRITE) {
    for (const read of operationsOf(from)) {
      if (table.kind[read] === WRITE || (source[read] as number) < INITIAL) continue;
      const write = writesOf(to).find((operation) => table.key[operation] === table.key[read]);
      if (write === undefined || table.value[write] === table.value[read]) continue;
      const seen =
        source[read] === INITIAL ? `found no value of ${keyOf(read)}` : `read ${keyOf(read)} = ${wordOf(read)}`;
      return `${one} ${seen}, and not the ${wordOf(write)} that ${other} wrote.`;
    }
  }
  if (kind === WRITE_WRITE || kind === IMPLIED) {
    for (const write of writesOf(from)) {
      const later = writesOf(to).find((operation) => table.key[operation] === table.key[write]);
      if (later !== undefined)
        return `${one} wrote ${keyOf(write)} = ${wordOf(write)} before ${other} wrote ${keyOf(write)} = ${wordOf(later)}.`;
    }
  }
  return `${one} comes before ${other}.`;
}
