/** Shortens rows to what a reader needs: the columns that differ, and a few that say which row it is. */

import { asShown, type Form, lineOf, pairsOf, withColumns } from '../model/index.ts';
import { placeInBrief } from '../roles/index.ts';

type Cell = readonly [column: string, value: string];

const namingMax = 2;
const differingMax = 6;
const otherRank = 4;

/** Defaults, and what is nested, seldom tell one row from another. */
const isTelling = ([column, value]: Cell): boolean => !/^(?:\*|0|false|)$/.test(value) && !/\..*\./.test(column);

const rankOf = (cell: Cell): number => placeInBrief(cell) ?? otherRank;

/**
 * Keeps the columns that differ from the same row in `others`, and up to two that say which row it is. `extra`: these
 * rows are no fault-free ones, so all their values differ. An entry for a refund must not accept one of twice as much.
 */
export function briefly(forms: readonly Form[], others: readonly Form[], side?: 'extra'): readonly string[] {
  const pairs = pairsOf(forms, others);
  return forms.map((form, at) => {
    const other = others[pairs.get(at) ?? -1];
    const isDiffering = (cell: Cell): boolean =>
      other === undefined
        ? form.is === 'changed' || (side === 'extra' && isTelling(cell))
        : other.cells.get(cell[0]) !== cell[1];
    const mayName = (cell: Cell): boolean => cell[1] !== '*' && (rankOf(cell) < otherRank || form.cells.size < 4);
    const byRank = [...form.cells].sort((a, b) => rankOf(a) - rankOf(b));
    const differing = byRank.filter(isDiffering).slice(0, side === 'extra' ? undefined : differingMax);
    const naming = byRank.filter((cell) => !isDiffering(cell) && mayName(cell)).slice(0, namingMax);
    const kept = new Map([...differing, ...naming]);
    return lineOf(withColumns(form, (column) => kept.has(column)));
  });
}

export const briefLineOf = (form: Form): string => briefly(asShown([form]), []).join();
