/**
 * After `TRUNCATE … RESTART IDENTITY`, the payment of every run has the id 1. No mask would be learned for that, and a
 * second payment with the id 2 would not look like the first. So the runs without faults are renumbered, as if the
 * sequence had gone on.
 */
import { type Change, namesId } from '../../../checkers/effects/index.ts';
import { rowOf } from './noise.ts';

const idsPerRun = 1000;

const serialOf = ({ is, kind, key }: Change): string | undefined =>
  is === 'added' && kind === 'rows' ? /^\["?(\d{1,9})"?\]$/.exec(key)?.[1] : undefined;

/** As `entry_id` does to `shop.entries`. */
export function refersTo(column: string, table: string): boolean {
  const stem = column.toLowerCase().replace(/y?_?id$/, '');
  return stem !== '' && table.toLowerCase().includes(stem);
}

export class Serials {
  readonly #added = new Set<string>();
  #runs = 0;

  /** Takes the changes of a whole run. Returns the function that renumbers a change of that run. */
  renumbering(changes: readonly Change[]): (change: Change) => Change {
    const numbered = changes.filter((change) => serialOf(change) !== undefined);
    const reused = numbered.filter((change) => this.#added.has(rowOf(change)));
    for (const change of numbered) this.#added.add(rowOf(change));
    const offset = idsPerRun * this.#runs++;
    return (change) => {
      if (reused.length === 0) return change;
      const holdsKeyOf = (row: Change, column: string): boolean =>
        refersTo(column, row.table) || (rowOf(row) === rowOf(change) && column.toLowerCase() === 'id');
      const cells = [...change.cells].map(([column, value]): [string, string] => {
        const isReused = namesId(column) && reused.some((row) => serialOf(row) === value && holdsKeyOf(row, column));
        return [column, isReused ? String(Number(value) + offset) : value];
      });
      return { ...change, cells: new Map(cells) };
    };
  }
}
