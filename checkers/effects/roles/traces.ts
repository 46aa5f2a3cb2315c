/**
 * The bookkeeping that needs no question: what a retry leaves in a job's own row, a row's version, and a lease. A name
 * alone is never enough. The runs without faults must show that the column or the row is used that way.
 */
import { areEqual, distinct, type Effect, type Form, withColumns } from '../model/index.ts';
import { namesTries, namesVersion } from '../policy/index.ts';
import { roleOfColumn } from './columns.ts';
import { type Lock, lockColumnsOf } from './locks.ts';

/** Each row of a run without faults, with its forms in their order. */
type Path = readonly { readonly forms: readonly Form[] }[];

const rowsOf = (table: string, path: Path): readonly (readonly Form[])[] =>
  path.flatMap(({ forms }) => (forms[0]?.table === table ? [forms] : []));

const contentOf = (form: Form): Form => withColumns(form, (column) => roleOfColumn(form, column) !== 'bookkeeping');

const movesOn = (forms: readonly Form[]): boolean => distinct(forms.map(contentOf)).length > 1;

/** As `table` or `table.column`: the locks that end by themselves, and that a run without faults takes too. */
export function leasesAmong(locks: readonly Lock[], path: Path): readonly string[] {
  const isTaken = ({ row: { table }, names }: Lock): boolean =>
    rowsOf(table, path)
      .flat()
      .some((form) =>
        [table, ...lockColumnsOf(form).map((one) => `${table}.${one}`)].some((one) => names.includes(one)),
      );
  return locks.flatMap((lock) => (lock.hasEnd && isTaken(lock) ? lock.names : []));
}

/**
 * As `table.column`: those of the rows in `extra` that only tell of tries or writes. `polled`: the tables in which idle
 * workers look for work.
 */
export function countersIn(
  extra: readonly Effect[],
  locks: readonly Lock[],
  path: Path,
  polled: readonly string[] = [],
): readonly string[] {
  const held = locks.flatMap(({ names }) => names);
  const isTrace = (row: Effect, column: string): boolean => {
    const usual = rowsOf(row.table, path);
    if (row.kind !== 'rows' || isBehind(row, column, usual.flat())) return false;
    const isJob = row.is === 'added' && polled.includes(row.table) && usual.some(movesOn);
    if (namesVersion(column)) return isJob || usual.some((forms) => countsWrites(column, forms));
    // A job that is done may still name its last worker.
    const isHolder = lockColumnsOf(row).includes(column) && !held.includes(`${row.table}.${column}`);
    return isJob && (namesTries(column) || isHolder);
  };
  return [...Map.groupBy(extra, ({ table }) => table)].flatMap(([table, rows]) =>
    [...new Set(rows.flatMap(({ cells }) => [...cells.keys()]))]
      .filter((column) => rows.every((row) => isTrace(row, column)))
      .map((column) => `${table}.${column}`),
  );
}

/** It goes up whenever something else in its row changes, as JPA's `@Version` does. The rest shows what was done. */
function countsWrites(column: string, forms: readonly Form[]): boolean {
  const [first] = forms;
  // A row that was there before shows only what has changed.
  const all = first?.is === 'changed' ? [{ ...first, cells: new Map([[column, '0']]) }, ...forms] : forms;
  const numbers = all.map(({ cells }) => Number(cells.get(column)));
  return movesOn(all) && numbers.slice(1).every((number, at) => number > Number(numbers[at]));
}

/** A retry only adds. Less than a run without faults has at the same point may be a write that was lost. */
function isBehind(row: Form, column: string, usual: readonly Form[]): boolean {
  const value = row.cells.get(column);
  const isAhead = ({ cells }: Form): boolean =>
    cells.has(column) && (value === undefined || Number(cells.get(column)) > Number(value));
  const alike = usual.filter((form) => areEqual(contentOf(form), contentOf(row)));
  return alike.length > 0 && alike.every(isAhead);
}
