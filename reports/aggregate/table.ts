/**
 * A table stored by columns, for charts and for the page they are embedded in. As rows it would be three times as
 * large.
 */
export type Cell = string | number | null;
export type Table<Column extends string = string> = Readonly<Record<Column, readonly Cell[]>>;
