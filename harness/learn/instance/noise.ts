/**
 * The record of what varies without faults: what changes even when idle, such as a heartbeat or the registration of a
 * worker, and what controls have found since. The columns that differ from run to run are in `Masks`.
 */

import type { Change, Effect } from '../../../checkers/effects/index.ts';
import { idLengths } from '../../../core/evidence/journeys.ts';
import { addAll, type Collections } from '../../../core/util/add-all.ts';
import { memoized } from '../../../core/util/memoized.ts';

export const anyJourneyId = new RegExp(`q[\\da-z]{${idLengths.id - 1}}`, 'g');

/** Also by its name, as in `$order`. */
export const carriesId = ({ key, cells }: Change): boolean =>
  [key, ...cells.values()].some((text) => text.search(anyJourneyId) !== -1 || /\$[a-z]/i.test(text));

export const rowOf = ({ table, key }: Pick<Change, 'table' | 'key'>): string => `${table}\n${key}`;

/** The elements of an array are one column, since a history grows by one each time. */
export const columnOf = memoized((path): string => path.replace(/(?<=\.)\d+(?=\.|$)/g, '*'));

/** Without the words that have digits, such as a pid or a port. */
const formOf = ({ table, cells }: Change): string => `${table} ${[...cells].join(' ').replace(/[^\s,]*\d\S*/g, '*')}`;

const entryOf = (change: Change): string => `${rowOf(change)}\n${JSON.stringify([...change.cells])}`;

type IdleLessons = Collections<'reasons' | 'cells' | 'columns' | 'tables' | 'rows' | 'forms'>;

export class Noise {
  /** By `table` or `table.column`: why it is not compared. */
  readonly reasons = new Map<string, string>();
  /** By journey: what customers have begun to leave since the baseline was learned. It is taken out of every look. */
  readonly drift = new Map<string, readonly Effect[]>();
  /** As `table.column`: numbers that a mere delay makes grow. */
  readonly durations = new Set<string>();
  /** As `table.column`: numbers that were left behind once, and caught up with the next customer. */
  readonly cursors = new Set<string>();
  /** Tables and `table.column` that a retry or a takeover changes by itself. */
  readonly bookkeeping = new Set<string>();
  /** The tables in which rows with a stack trace were left out. */
  readonly errorLogs = new Set<string>();
  readonly #cached = new Set<string>();
  readonly #known = {
    reasons: this.reasons,
    /** By row and column. */
    cells: new Set<string>(),
    /** In all rows, by table and column. */
    columns: new Set<string>(),
    /** Rows come and go there by themselves. Those are remembered, for their later changes. */
    tables: new Set<string>(),
    rows: new Set<string>(),
    /** The same for rows of one form only, as a start adds them. */
    forms: new Set<string>(),
  };

  /** Give it the changes of a warm-up. */
  learnCached(changes: readonly Change[]): void {
    for (const change of changes)
      if (change.kind === 'cache' && change.is === 'added') this.#cached.add(entryOf(change));
  }

  /** A key that a warm-up has left has expired, and is back with the same value. Only a long run sees that. */
  isRefill(change: Change): boolean {
    return change.is === 'added' && this.#cached.has(entryOf(change));
  }

  /** What changes even when idle, as plain data. */
  get lessons(): IdleLessons {
    return structuredClone(this.#known);
  }

  /** Returns the function that undoes this. */
  adopt(lessons: IdleLessons): () => void {
    return addAll(this.#known, lessons);
  }

  /** `at a start`: each start has another row, but of the same form. Returns the names of what is now left out. */
  learn(change: Change, why: string, when: 'over time' | 'at a start' = 'over time'): readonly string[] {
    const { table, is, cells, kind } = change;
    // A file that grows is never compared.
    if (kind === 'file' && is === 'changed') return [];
    const columns = is === 'changed' ? [...new Set([...cells.keys()].map(columnOf))] : [];
    if (is !== 'changed') {
      if (when === 'over time') this.#known.tables.add(table);
      else this.#known.forms.add(formOf(change));
      this.#known.rows.add(rowOf(change));
    }
    for (const column of columns)
      if (when === 'over time') this.#known.cells.add(`${rowOf(change)}\n${column}`);
      else this.#known.columns.add(`${table}\n${column}`);
    const names = is === 'changed' ? columns.map((column) => `${table}.${column.replace(/\.\*.*/, '')}`) : [table];
    for (const name of names) this.reasons.set(name, this.reasons.get(name) ?? why);
    return names;
  }

  /** A row with a journey's id is always compared. */
  without(changes: readonly Change[]): readonly Change[] {
    const withIdleCells = new Set([...this.#known.cells].map((cell) => cell.slice(0, cell.lastIndexOf('\n'))));
    return changes.flatMap((change) => {
      const { table, is } = change;
      const row = rowOf(change);
      const comesAndGoes =
        is !== 'changed' &&
        (this.#known.tables.has(table) || (this.#known.forms.size > 0 && this.#known.forms.has(formOf(change))));
      if ((comesAndGoes || this.#known.rows.has(row)) && !carriesId(change)) {
        this.#known.rows.add(row);
        return [];
      }
      if (is !== 'changed' && !withIdleCells.has(row)) return change;
      const isIdle = (column: string): boolean =>
        this.#known.cells.has(`${row}\n${column}`) ||
        (is === 'changed' && this.#known.columns.has(`${table}\n${column}`));
      const cells = new Map([...change.cells].filter(([path]) => !isIdle(columnOf(path))));
      return is === 'changed' && cells.size === 0 && change.epochs === undefined ? [] : { ...change, cells };
    });
  }
}
