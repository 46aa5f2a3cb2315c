/**
 * Takes a mask off where it isn't needed: in a journey that always writes the same, and in one kind of row. Otherwise
 * one nonce in a table of keys and values would hide all its values, and one test would blind all others.
 */
import type { Change, Runs } from '../../../checkers/effects/index.ts';
import { isSuspectedColumn, namesId } from '../../../checkers/effects/index.ts';

const tableOf = ({ by, table }: Change): string => `${by?.journey}\n${table}`;

/** By each place that `placesOf` gives a cell: the values of each run. */
export function valuesBy(
  runs: Runs,
  placesOf: (row: Change, column: string) => readonly string[],
): ReadonlyMap<string, string[][]> {
  const found = new Map<string, string[][]>();
  for (const [at, rows] of runs.entries())
    for (const row of rows)
      for (const [column, value] of row.cells)
        for (const place of placesOf(row, column)) {
          const byRun = found.get(place) ?? runs.map((): string[] => []);
          byRun[at]?.push(value);
          found.set(place, byRun);
        }
  return found;
}

const agree = (byRun: readonly (readonly string[])[]): boolean =>
  new Set(byRun.map((values) => JSON.stringify([...new Set(values)].sort()))).size <= 1;

export class SteadyCells {
  /** By journey and table: the columns that tell its kinds of new rows apart. A count of tries makes no other kind. */
  readonly naming = new Map<string, readonly string[]>();
  /** By journey and column, with or without a kind of row: have all runs had the same values there? */
  readonly places = new Map<string, boolean>();

  /** `runs`: what the same journey has changed in the end. */
  learn(runs: Runs): void {
    const tables = runs.map((rows) => Map.groupBy(rows, tableOf));
    for (const table of tables[0]?.keys() ?? []) {
      const columns = valuesBy(
        tables.map((run) => run.get(table) ?? []),
        (_, column) => [column],
      );
      if (!this.naming.has(table))
        this.naming.set(
          table,
          [...columns].flatMap(([name, all]) => (agree(all) && !isSuspectedColumn(name) ? name : [])),
        );
    }
    for (const [place, byRun] of valuesBy(runs, this.#placesOf))
      this.places.set(place, this.places.get(place) !== false && agree(byRun));
  }

  /** Takes runs that may lack some rows, and so only show what is not steady. */
  narrow(runs: Runs): void {
    for (const [place, byRun] of valuesBy(runs, this.#placesOf))
      if (!agree(byRun.filter(({ length }) => length > 0))) this.places.set(place, false);
  }

  /** An id may be the same only until another journey has run. */
  has(row: Change, column: string): boolean {
    return !namesId(column) && this.#placesOf(row, column).some((place) => this.places.get(place) === true);
  }

  readonly #placesOf = (row: Change, column: string): readonly string[] => {
    const naming = (this.naming.get(tableOf(row)) ?? []).filter((other) => other !== column);
    const kind = row.is === 'changed' ? [row.key] : naming.map((other) => row.cells.get(other));
    const whole = `${tableOf(row)}.${column}`;
    return [whole, [whole, row.is, ...kind].join('\n')];
  };
}
