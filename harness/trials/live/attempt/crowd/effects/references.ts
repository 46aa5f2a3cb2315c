/**
 * Learns how the rows of one customer refer to each other: two columns have the same value in every run, and another
 * value in each. That needs no schema, so it also works across services, and in JSON and calls.
 */

import { namesId } from '../../../../../../checkers/effects/index.ts';
import { isDistinctive, keyColumn, type WordedRow } from './words.ts';

export interface Column {
  readonly table: string;
  readonly column: string;
}

/** A row belongs to the owner of the row that has its value of `from` in `to`. */
export interface Link {
  readonly from: Column;
  readonly to: Column;
  /** The names agree, as `order_id` and `orders.id` do. Sequences that run in step make all their columns equal. */
  readonly isNamed: boolean;
}

export interface References {
  /** By `nameOf`: the columns that get a new value for each customer. */
  readonly fresh: ReadonlySet<string>;
  /** For short values. A distinctive one is followed wherever it stands. */
  readonly links: readonly Link[];
}

export const nameOf = ({ table, column }: Column): string => `${table}\n${column}`;

interface FreshColumn extends Column {
  /** By run: the words that no other run has there. */
  readonly words: readonly (readonly string[])[];
  readonly isKey: boolean;
}

/** `journeys`: the rows of each run of each. */
export function learnReferences(journeys: readonly (readonly (readonly WordedRow[])[])[]): References {
  const columns = journeys.map(freshColumnsIn).map(withOneKey);
  const links = columns.flatMap(linksAmong);
  const explained = new Set(links.flatMap(({ from, isNamed }) => (isNamed && !isOwnKey(from) ? nameOf(from) : [])));
  const possible = links.filter(
    ({ from, to, isNamed }) => isNamed || ![from, to].some((one) => explained.has(nameOf(one))),
  );
  return {
    fresh: new Set(columns.flat().map(nameOf)),
    links: [...new Map(possible.map((link) => [`${nameOf(link.from)}\n${nameOf(link.to)}`, link])).values()],
  };
}

function freshColumnsIn(runs: readonly (readonly WordedRow[])[]): readonly FreshColumn[] {
  const cells = runs.flatMap((rows, run) =>
    rows.flatMap(({ change: { table, key }, words }) =>
      [...words].map(([column, own]) => ({ table, column, key, run, own })),
    ),
  );
  return [...Map.groupBy(cells, nameOf).values()].flatMap((same): FreshColumn | [] => {
    const all = runs.map((_, run) => new Set(same.flatMap((cell) => (cell.run === run ? cell.own : []))));
    const words = all.map((own) => [...own].filter((word) => all.every((other) => other === own || !other.has(word))));
    const [first] = same;
    if (first === undefined || words.some(({ length }) => length === 0)) return [];
    const { table, column, key } = first;
    // The key of a row in SQL is also among its columns.
    if (column === keyColumn && key.startsWith('[')) return [];
    return { table, column, words, isKey: isOwnKey(first) || same.every((cell) => cell.key === `["${cell.own[0]}"]`) };
  });
}

const isId = ({ column }: Column): boolean => /^_?id$/i.test(column);
const isOwnKey = (one: Column): boolean => isId(one) || one.column === keyColumn;

/** While sequences run in step, `orders.customer_id` equals the key of its row too. Then the name must decide. */
function withOneKey(columns: readonly FreshColumn[]): readonly FreshColumn[] {
  const keys = columns.filter((one) => isOwnKey(one) || names(one, one));
  return columns.map((one) =>
    !keys.includes(one) && keys.some(({ table }) => table === one.table) ? { ...one, isKey: false } : one,
  );
}

const areEqual = (from: FreshColumn, to: FreshColumn): boolean =>
  from.words.every((words, run) => words.some((word) => !isDistinctive(word) && to.words[run]?.includes(word)));

function linksAmong(columns: readonly FreshColumn[]): readonly Link[] {
  // The shortest name fits best: `user_id` means `users`, and not `team_users`.
  const means = (from: FreshColumn, to: FreshColumn): boolean =>
    names(from, to) &&
    !columns.some((other) => other.table.length < to.table.length && names(from, other) && areEqual(from, other));
  return columns.flatMap((from) =>
    columns.flatMap((to): Link | [] => {
      if (!areEqual(from, to) || from.table === to.table || (isId(from) && isId(to))) return [];
      const isNamed = means(from, to) || means(to, from) || (from.column === to.column && namesId(from.column));
      // Without a name, a row's own serial key would seem to be referred to by every column that runs in step.
      return isNamed || (to.isKey && !isId(from)) ? { from, to, isNamed } : [];
    }),
  );
}

/** As `payload.entryId` does the key of `shop_entries`, but not that of `entry_lines`. */
function names({ column }: Column, { table, isKey }: FreshColumn): boolean {
  const lettersOf = (name: string): string => name.toLowerCase().replace(/[^a-z]/g, '');
  const stem = lettersOf(column.replace(/[._]?id$/i, '').replace(/^.*\./, '')).replace(/y$/, '');
  return isKey && stem !== '' && ['', 's', 'es', 'y', 'ies'].some((ending) => lettersOf(table).endsWith(stem + ending));
}
