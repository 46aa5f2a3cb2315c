/** What the statements of the simulated shop do to rows. */
import type { Rows, Statement } from './backends.ts';

/** Seconds since 1970, as it would seem: some days ago. */
const credits = Math.floor(Date.now() / 1000) - 1_000_003;
/** The last number of each sequence. No snapshot has it. */
const sequences = new WeakMap<Rows, number>();

export const debit = count('accounts', 'credits', -10, 'all', credits);

export function nextNumber(sequence: Rows): number {
  const number = (sequences.get(sequence) ?? 0) + 1;
  sequences.set(sequence, number);
  return number;
}

export function count(table: string, column: string, step: number, key = 'all', first = 0): Statement {
  const add = (rows: Rows): true =>
    put(rows, key, { ...rows.get(key), [column]: Number(rows.get(key)?.[column] ?? first) + step });
  return [`UPDATE ${table}`, add];
}

export function put(rows: Rows, key: string, row: NonNullable<ReturnType<Rows['get']>>): true {
  rows.set(key, row);
  return true;
}
