/**
 * A value that each customer gets anew, such as a slot or the number of an invoice, is masked. So the orders of a race
 * can't show that two have got the same, and such values are compared for equality.
 */
import { type Change, namesNumber } from '../../../../../checkers/effects/index.ts';

/** By `table.column`, where there are two new rows or more. */
function valuesIn(changes: readonly Change[]): ReadonlyMap<string, readonly string[]> {
  const cells = changes.flatMap(({ table, kind, is, cells: ofRow, freshIds, appointments }) =>
    kind === 'rows' && is === 'added'
      ? [...new Map([...ofRow, ...(freshIds ?? []), ...(appointments ?? [])])].map(([column, value]) => ({
          name: `${table}.${column}`,
          value,
        }))
      : [],
  );
  const columns = [...Map.groupBy(cells, ({ name }) => name)].filter(([, all]) => all.length > 1);
  return new Map(columns.map(([name, all]) => [name, all.map(({ value }) => value)]));
}

/** Two customers at once may well have the same time, also as an offset or in seconds since 1970. */
const mayBeTime = (value: string): boolean =>
  /\d:\d\d:\d\d|^[+-]?[\d.]+m?[smhd]$|^1\d{9}(?:\d{3})?(?:\.\d+)?$/.test(value);

/** The columns in which no two new rows of these serial runs are equal, with how many rows each run has. */
export function numberedIn(runs: readonly (readonly Change[])[]): ReadonlyMap<string, number> {
  const all = runs.map(valuesIn);
  const isNumbered = (name: string, rows: number): boolean => {
    const values = all.flatMap((run) => run.get(name) ?? []);
    const isAlike = all.every((run) => run.get(name)?.length === rows);
    return isAlike && new Set(values).size === values.length && (namesNumber(name) || !values.some(mayBeTime));
  };
  return new Map(
    [...(all[0] ?? [])].flatMap(([name, { length }]) => (isNumbered(name, length) ? [[name, length]] : [])),
  );
}

/** Those in which two new rows have the same value. A further row may rightly name the same order as another. */
export function sameNumbersIn(changes: readonly Change[], numbered: ReadonlyMap<string, number>): readonly string[] {
  const values = valuesIn(changes);
  return [...numbered].flatMap(([name, rows]) =>
    values.get(name)?.length === rows && new Set(values.get(name)).size < rows ? name : [],
  );
}
