/** For the user to see: what one customer leaves in each table, and the roles by which that is judged. */
import type { LearnedTable } from '../../../core/evidence/exploration.ts';
import { asShown, type ColumnRole, type Effect, lineOf, withColumns } from '../model/index.ts';
import { placeInBrief, roleOf, roleOfColumn } from '../roles/index.ts';
import type { Baseline } from './compare.ts';
import { finalState } from './states.ts';

const shownRoles: readonly ColumnRole[] = ['amount', 'balance', 'stock', 'state', 'bookkeeping'];
const cellsMax = 4;

/** Takes a baseline whose rows have their roles. */
export function tablesIn({ states }: Baseline): readonly LearnedTable[] {
  return [...Map.groupBy(states.toReversed().flat(), ({ table }) => table)].map(([name, rows]) => {
    const roles = rows.flatMap((row) => [...row.cells.keys()].map((one) => [one, roleOfColumn(row, one)] as const));
    return {
      name,
      // A ledger has money and refunds.
      role: [...new Set(rows.map(roleOf))].sort().join(', '),
      leaves: finalState(states)
        .flatMap((row) => (row.table === name ? shortLineOf(row) : []))
        .sort(),
      columns: [...new Map(roles)].flatMap(([column, role]) =>
        shownRoles.includes(role) ? { name: column, role } : [],
      ),
    };
  });
}

function shortLineOf(row: Effect): string {
  const [shown = row] = asShown([row]);
  const rankOf = (cell: readonly [string, string]): number => {
    const role = roleOfColumn(row, cell[0]);
    if (role === 'bookkeeping') return 9;
    return shownRoles.includes(role) ? -1 : (placeInBrief(cell) ?? 8);
  };
  const kept = new Map([...shown.cells].sort((a, b) => rankOf(a) - rankOf(b)).slice(0, cellsMax));
  return lineOf(withColumns(shown, (column) => kept.has(column)));
}
