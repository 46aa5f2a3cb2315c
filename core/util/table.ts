/** Aligns rows of cells in columns, for the terminal. */

export interface TableOptions {
  /** Put before each line. */
  readonly indent?: string;
  /** Whether the column with this index is aligned to the right. Default: none is. */
  readonly alignsRight?: (column: number) => boolean;
}

/** Returns one line for each row, with two spaces between columns and none at the end. */
export function table(rows: readonly (readonly string[])[], { indent = '', alignsRight }: TableOptions = {}): string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, cell.length);
  const padded = (cell: string, column: number): string =>
    alignsRight?.(column) === true ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0);
  return rows.map((row) => `${indent}${row.map(padded).join('  ')}`.trimEnd());
}

/** The same as one string, in which each line ends with a line break. */
export function tableText(rows: readonly (readonly string[])[], options?: TableOptions): string {
  return table(rows, options)
    .map((line) => `${line}\n`)
    .join('');
}
