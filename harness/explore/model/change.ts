/** The difference of one row between two snapshots. */
import type { Table } from '../../stores/state.ts';

export interface Change {
  readonly table: string;
  readonly kind: Table['kind'];
  readonly key: string;
  readonly is: 'added' | 'changed' | 'removed';
  /**
   * By column, with dots for what is nested. Of a changed row only those that differ, numbers as differences, and times
   * as offsets.
   */
  readonly cells: ReadonlyMap<string, string>;
}
