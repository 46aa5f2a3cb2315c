/**
 * The numbers in new rows that refer to other new rows, whatever their columns are called. They are masked like any id.
 * But one that moves on to each newer row, as `last_message` does, shows when it is left behind.
 */

import type { Change, Runs } from '../../../checkers/effects/index.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';

interface Cell {
  readonly row: Change;
  readonly value: number;
}

/** By journey, table and column. */
type Columns = ReadonlyMap<string, readonly Cell[]>;

const placeOf = ({ by, table }: Change, column: string): string => `${by?.journey}\n${table}.${column}`;

const valuesOf = (cells: readonly Cell[] = []): readonly number[] => cells.map(({ value }) => value);

function wholeNumbersIn(changes: readonly Change[]): Columns {
  const cells = changes
    .filter(({ kind, is }) => kind === 'rows' && is === 'added')
    .flatMap((row) =>
      [...row.cells].flatMap(([column, text]) => (/^\d{1,15}$/.test(text) ? { row, column, value: Number(text) } : [])),
    );
  return Map.groupBy(cells, ({ row, column }) => placeOf(row, column));
}

/** Each run goes on after the one before it. A balance in a ledger may grow too, but it is no key and has gaps. */
function isSequence(place: string, runs: readonly Columns[]): boolean {
  return runs.every((run, at) => {
    const cells = run.get(place) ?? [];
    const values = valuesOf(cells).toSorted((a, b) => a - b);
    const isKey = cells.length > 0 && cells.every(({ row, value }) => row.key === `["${value}"]`);
    const first = minOf(values);
    const isGapless = values.length > 1 && values.every((value, index) => value === first + index);
    return (isKey || isGapless) && valuesOf(runs[at - 1]?.get(place)).every((value) => value < first);
  });
}

function refersTo(cells: readonly Cell[] = [], targets: readonly Cell[] = []): boolean {
  const known = new Set(valuesOf(targets));
  return cells.length > 0 && cells.every(({ row, value }) => row.table !== targets[0]?.row.table && known.has(value));
}

/** `cells`: of one column, at all moments of a run. */
const movesOn = (cells: readonly Cell[] = []): boolean =>
  new Set(cells.map(({ row }) => row.key)).size === 1 && new Set(valuesOf(cells)).size > 1;

export class Pointers {
  readonly places = new Set<string>();
  /** For each of `places` that moves on to the newest row: the place of that row's number. */
  readonly newest = new Map<string, string>();

  /**
   * `ends`: what runs of one journey have changed in the end, in their order. `paths`: what some have at any moment.
   * `pauses`: between two steps.
   */
  learn(ends: Runs, paths: Runs, pauses: Runs): void {
    const final = ends.map(wholeNumbersIn);
    const passing = paths.map(wholeNumbersIn);
    const atRest = [...final, ...pauses.map(wholeNumbersIn)];
    const places = [...(final[0]?.keys() ?? [])].sort();
    const sequences = places.filter((place) => isSequence(place, final));
    for (const place of places) {
      const targets = sequences.filter((target) =>
        [...final, ...passing].every((run) => refersTo(run.get(place), run.get(target))),
      );
      if (targets.length > 0) this.places.add(place);
      const followed = targets.find((target) =>
        atRest.every((run) => !run.has(place) || minOf(valuesOf(run.get(place))) === maxOf(valuesOf(run.get(target)))),
      );
      if (followed !== undefined && passing.some((run) => movesOn(run.get(place)))) this.newest.set(place, followed);
    }
  }

  has(row: Change, column: string): boolean {
    return row.is === 'added' && this.places.has(placeOf(row, column));
  }

  followsNewest(row: Change, column: string): boolean {
    return this.newest.has(placeOf(row, column));
  }

  /** Returns a function that tells whether a cell of these changes is left behind. */
  outdatedIn(changes: readonly Change[]): (row: Change, column: string) => boolean {
    const columns = wholeNumbersIn(this.newest.size > 0 ? changes : []);
    const outdated = [...this.newest].flatMap(([place, target]) => {
      const values = valuesOf(columns.get(place));
      // Of a row that is there twice, only one can have the newest, and the two must still look alike.
      return values.length === 1 && valuesOf(columns.get(target)).some((one) => one > maxOf(values)) ? place : [];
    });
    return (row, column) => outdated.length > 0 && row.is === 'added' && outdated.includes(placeOf(row, column));
  }
}
