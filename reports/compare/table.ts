/** The table of a comparison: one row for each figure, one column for each run. */
import { tableText } from '../../core/util/table.ts';
import type { ComparedRun } from './figures.ts';

export interface ComparisonRow {
  readonly name: string;
  readonly cells: readonly string[];
}

/** A run without a figure gets a dash in its row. */
export function comparisonRows(runs: readonly ComparedRun[]): readonly ComparisonRow[] {
  const names = [...new Set(runs.flatMap(({ figures }) => figures.map(({ name }) => name)))];
  return names.map((name) => ({
    name,
    cells: runs.map(({ figures }) => figures.find((figure) => figure.name === name)?.text ?? '–'),
  }));
}

export function comparisonText(runs: readonly ComparedRun[]): string {
  const rows = [
    ['', ...runs.map(({ label }) => label)],
    ...comparisonRows(runs).map(({ name, cells }) => [name, ...cells]),
  ];
  return tableText(rows, { alignsRight: (column) => column > 0 });
}
