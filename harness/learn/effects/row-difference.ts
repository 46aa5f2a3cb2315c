/** How a row differs between two snapshots, before anything is masked or rounded. */

import type { Change } from '../../../checkers/effects/index.ts';
import type { Table } from '../../system/index.ts';

export interface Values {
  readonly was: unknown;
  readonly is: unknown;
}

export interface RowDifference extends Pick<Change, 'key' | 'is' | 'messages' | 'published'> {
  readonly table: Table;
  /** By column. Only those that differ. */
  readonly values: ReadonlyMap<string, Values>;
}

/** Without the columns for which `read` returns nothing. */
export function byColumn<Read>(
  all: RowDifference['values'],
  read: (values: Values, column: string) => Read | undefined,
): ReadonlyMap<string, Read> {
  const found = new Map<string, Read>();
  for (const [column, values] of all) {
    const one = read(values, column);
    if (one !== undefined) found.set(column, one);
  }
  return found;
}
