/**
 * A number that each customer gets anew, such as that of an invoice, is masked. So the orders of a race can't show that
 * two have got the same.
 */
import { groupBy } from '../../../../../core/util/group-by.ts';
import type { Change } from '../../../logic/index.ts';

/** By `table.column`, where there are two new rows or more. */
function valuesIn(changes: readonly Change[]): ReadonlyMap<string, readonly string[]> {
  const cells = changes.flatMap(({ table, kind, is, cells: ofRow }) =>
    kind === 'rows' && is === 'added'
      ? [...ofRow].map(([column, value]) => ({ name: `${table}.${column}`, value }))
      : [],
  );
  const columns = [...groupBy(cells, ({ name }) => name)].filter(([, all]) => all.length > 1);
  return new Map(columns.map(([name, all]) => [name, all.map(({ value }) => value)]));
}

/** The seconds of a time may follow each other too. */
const counted = /^[^:]*?(?<!\d)(\d{1,9})\D*$/;

function isCount(values: readonly string[] = []): boolean {
  const numbers = values.map((value) => Number(counted.exec(value)?.[1])).sort((a, b) => a - b);
  return numbers.length > 1 && numbers.every((number, at) => number === (numbers[0] ?? 0) + at);
}

/**
 * The columns whose new rows count up in each of these serial runs, and go on from run to run, with how many there are.
 */
export function numberedIn(runs: readonly (readonly Change[])[]): ReadonlyMap<string, number> {
  const all = runs.map(valuesIn);
  const goesOn = (name: string): boolean => {
    const values = all.flatMap((run) => run.get(name) ?? []);
    return new Set(values).size === values.length;
  };
  const isNumbered = (name: string): boolean => all.every((run) => isCount(run.get(name))) && goesOn(name);
  return new Map([...(all[0] ?? [])].flatMap(([name, { length }]) => (isNumbered(name) ? [[name, length]] : [])));
}

/** Those in which two new rows have the same value. A further row may rightly name the same order as another. */
export function sameNumbersIn(changes: readonly Change[], numbered: ReadonlyMap<string, number>): readonly string[] {
  const values = valuesIn(changes);
  return [...numbered].flatMap(([name, rows]) =>
    values.get(name)?.length === rows && new Set(values.get(name)).size < rows ? name : [],
  );
}
