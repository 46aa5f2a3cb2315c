/** The locks that an ending still holds, although a run without faults releases them. */
import { type Effect, type Form, isMasked } from '../model/index.ts';
import { namesEnd, namesLockColumn, namesLockTable, namesMoment } from '../policy/index.ts';

export interface Lock {
  readonly row: Effect;
  /** Its table, or the columns of its row as `table.column`. */
  readonly names: readonly string[];
  /** It is a lease: a key that expires, or a row that says when it ends, within the hour. */
  readonly hasEnd: boolean;
  /** It has a time, by which somebody may take it for abandoned. */
  readonly hasTime: boolean;
}

/** The columns of this row that say that it is locked. */
export const lockColumnsOf = ({ cells }: Form): readonly string[] =>
  [...cells].flatMap(([column, value]) =>
    namesLockColumn(column) && !/^(?:|0|false|null|-.*)$/i.test(value) ? column : [],
  );

/** `missing` and `extra`: against the nearest allowed state. `final`: the state after a journey without faults. */
export function locksIn(
  { missing, extra }: Readonly<Record<'missing' | 'extra', readonly Effect[]>>,
  final: readonly Effect[],
): readonly Lock[] {
  return extra.flatMap((row): Lock | [] => {
    const { table, kind, is } = row;
    if ((kind !== 'rows' && kind !== 'cache') || is === 'removed') return [];
    const usual = [...missing, ...final].filter((one) => one.table === table);
    const isWhole = is === 'added' && usual.length === 0 && namesLockTable(table);
    const columns = isWhole
      ? [...row.cells.keys()]
      : lockColumnsOf(row).filter((column) => !usual.some((one) => lockColumnsOf(one).includes(column)));
    if (!isWhole && columns.length === 0) return [];
    const hasEnd = kind === 'cache' || columns.some((column) => namesEnd(column) && isMasked(row, column));
    const names = isWhole ? [table] : columns.map((column) => `${table}.${column}`);
    return { row, names, hasEnd, hasTime: hasEnd || columns.some(namesMoment) };
  });
}
