/**
 * Tells a reference from a quantity. A cursor names the newest row, so it moves by +3 for two rows if a retry has used
 * up a number of their sequence. It counts as the number of new rows that it has passed, which is +2 again.
 *
 * A total of orders may equal their ids by chance. Once it is moved twice it names no new row, and counts as it is.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Change, Cursor } from '../../../checkers/effects/index.ts';
import { byColumn, type RowDifference } from './row-difference.ts';

const wholeNumberIn = (value: unknown): bigint | undefined =>
  typeof value !== 'object' && /^\d{1,20}$/.test(String(value)) ? BigInt(String(value)) : undefined;

/** What the new rows have in one column. */
interface NewNumbers {
  readonly numbers: Set<bigint>;
  readonly isKey: boolean;
}

/** Returns a function that finds the cursors of one of these rows. */
export function cursorsAmong(all: readonly RowDifference[]): (row: RowDifference) => ReadonlyMap<string, Cursor> {
  let columns: ReadonlyMap<string, NewNumbers> | undefined;
  return ({ table, key, values }) =>
    byColumn(values, ({ was, is }, column) => {
      const from = wholeNumberIn(was);
      const to = wholeNumberIn(is);
      if (from === undefined || to === undefined || to <= from) return undefined;
      columns ??= newNumbersIn(all);
      const countIn = (numbers: ReadonlySet<bigint>): number =>
        [...numbers].filter((one) => one > from && one <= to).length;
      const passed = [...columns].flatMap(([name, { numbers, isKey }]) =>
        numbers.has(to) ? [[name, { count: countIn(numbers), isKey }] as const] : [],
      );
      // Without a key of its own, a row is known by its content, which changes.
      return { place: [table.name, table.isKeyless ? '' : key, column].join('\n'), passed: new Map(passed) };
    });
}

/** By `table.column`. */
function newNumbersIn(all: readonly RowDifference[]): ReadonlyMap<string, NewNumbers> {
  const found = new Map<string, NewNumbers>();
  for (const { table, key, values } of all.filter(({ is, table: { kind } }) => is === 'added' && kind === 'rows'))
    for (const [column, number] of byColumn(values, ({ is }) => wholeNumberIn(is))) {
      const name = `${table.name}.${column}`;
      const { numbers, isKey } = found.get(name) ?? { numbers: new Set<bigint>(), isKey: true };
      found.set(name, { numbers: numbers.add(number), isKey: isKey && key === `["${number}"]` });
    }
  return found;
}

interface Followed {
  /** `table.column` */
  readonly name: string;
  /** How far the cursor moves for each new row. */
  readonly stride: number;
  readonly isKey: boolean;
}

interface Sighting {
  readonly place: string;
  readonly follows: readonly Followed[];
}

/** Keys may share their sequence with another table. Any other column with gaps may be the balance in a ledger. */
function sightingsIn({ cursors, cells }: Change): readonly Sighting[] {
  return [...(cursors ?? [])].map(([column, { place, passed }]) => ({
    place,
    follows: [...passed].flatMap(([name, { count, isKey }]) => {
      const stride = Number(cells.get(column)) / count;
      return stride === 1 || (isKey && Number.isInteger(stride)) ? { name, stride, isKey } : [];
    }),
  }));
}

export class References {
  /** By the place of a cursor: the columns that it has followed in every fault-free run. */
  readonly followed = new Map<string, readonly Followed[]>();

  /** `runs`: what the same journey has changed in the end. */
  learn(runs: readonly (readonly Change[])[]): void {
    const sightings = runs.flat().flatMap(sightingsIn);
    for (const [place, same] of Map.groupBy(sightings, (one) => one.place))
      if (same.length >= runs.length && !this.followed.has(place)) this.followed.set(place, same[0]?.follows ?? []);
    this.learnPassing(runs.flat());
  }

  /**
   * A number that moves before the row is there follows nothing. It hands numbers out, as a count of sold seats does,
   * and a gap means that it was moved twice.
   */
  learnPassing(changes: readonly Change[]): void {
    for (const { place, follows } of changes.flatMap(sightingsIn))
      this.#keep(place, (one) => follows.some((other) => isDeepStrictEqual(one, other)));
  }

  /**
   * A total falls behind the ids at their first gap, and a second step would then look like a cursor that catches up.
   * But meanwhile it moves without naming a new row, in attempts that end as expected.
   */
  learnExpected(changes: readonly Change[]): void {
    for (const { place, passed } of changes.flatMap(({ cursors }) => [...(cursors?.values() ?? [])]))
      this.#keep(place, ({ name }) => passed.has(name));
  }

  /** As `table.column`: those that follow new rows in each of their places. */
  get followers(): readonly string[] {
    const byName = Map.groupBy([...this.followed], ([place]) => place.replace(/\n.*\n/s, '.'));
    return [...byName].flatMap(([name, places]) => (places.every(([, { length }]) => length > 0) ? name : []));
  }

  /** A count may equal the serial keys of what it counts. This follows a position that rows have beside their keys. */
  followsPosition({ cursors }: Change, column: string): boolean {
    const followed = this.followed.get(cursors?.get(column)?.place ?? '') ?? [];
    return followed.length > 0 && !followed.some(({ isKey }) => isKey);
  }

  /** As `table.column`: those that name a new row, and have jumped over other numbers to do so. No total does that. */
  caughtUpIn(changes: readonly Change[]): readonly string[] {
    return changes.flatMap((change) =>
      [...this.withoutGaps(change, () => false)].flatMap(([column, counted]) =>
        Number(change.cells.get(column)) > Number(counted) ? `${change.table}.${column}` : [],
      ),
    );
  }

  #keep(place: string, isKept: (one: Followed) => boolean): void {
    const still = this.followed.get(place)?.filter(isKept);
    if (still !== undefined) this.followed.set(place, still);
  }

  /** The cells of a change. A column that an entry of the accept file speaks of keeps its gaps, as the entry has. */
  withoutGaps({ table, cells, cursors }: Change, isNamed: (name: string) => boolean): Change['cells'] {
    const counted = [...(cursors ?? [])].flatMap(([column, { place, passed }]) => {
      if (!cells.has(column) || isNamed(`${table}.${column}`)) return [];
      for (const { name, stride } of this.followed.get(place) ?? []) {
        const count = passed.get(name)?.count;
        if (count !== undefined) return [[column, `+${count * stride}`] as const];
      }
      return [];
    });
    return new Map([...cells, ...counted]);
  }
}
