/** The difference of one row between two snapshots. */
import type { TableKind } from '../../../core/evidence/table-kinds.ts';

export interface Change {
  readonly table: string;
  readonly kind: TableKind;
  readonly key: string;
  readonly is: 'added' | 'changed' | 'removed';
  /**
   * By column, with dots for what is nested. Of a changed row only those that differ, numbers as differences, and times
   * as offsets.
   */
  readonly cells: ReadonlyMap<string, string>;
  /** The whole numbers that have grown, by column. They may be references. */
  readonly cursors?: ReadonlyMap<string, Cursor>;
  /** The numbers that `cells` takes for times, by column. They may be quantities, so `cells` may be empty. */
  readonly epochs?: ReadonlyMap<string, Epoch>;
  /** The UUIDs and digests that `cells` shows as `*`, by column. They only tell that the column was written. */
  readonly freshIds?: ReadonlyMap<string, string>;
  /** The whole minutes and dates ahead, by column, which `cells` shows as offsets. They are chosen, and no clock's. */
  readonly appointments?: ReadonlyMap<string, string>;
  /** Of a topic: how many it has got. */
  readonly messages?: number;
  /**
   * Those that the traffic shows, if that is not all. The last id of a stream counts as one, however many it has got.
   */
  readonly published?: number;
  readonly by?: Author;
}

export type Runs = readonly (readonly Change[])[];

/** The customer whose visit was the latest when a change was read. */
export interface Author {
  readonly journey: string;
  /** What it had sent by then, by name. */
  readonly sent: ReadonlyMap<string, string>;
}

export interface Cursor {
  /** Its table, row and column. */
  readonly place: string;
  /** By each `table.column` in which a new row has its new value: how many new values it has passed there. */
  readonly passed: ReadonlyMap<string, { readonly count: number; readonly isKey: boolean }>;
}

export interface Epoch {
  /** Its cell, if it is a quantity. */
  readonly asQuantity: string;
  /** If it is a time, how far that lay ahead of the clock when it was written: at least, and at most. */
  readonly leadMs: readonly [number, number];
  /** A whole minute, or a step of a time. Such a time may well be the same in some runs. */
  readonly isRound: boolean;
}
