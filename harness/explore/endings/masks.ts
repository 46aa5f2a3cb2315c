/**
 * Turns changes into effects that can be compared. A mask can blind the judge, so a column is masked only if it differs
 * in *all* fault-free runs, and only its digits if that is enough.
 */
import { createHash } from 'node:crypto';
import type { Change } from './changes.ts';

export interface Effect extends Pick<Change, 'table' | 'kind' | 'is'> {
  /** `payments kind=capture amount=1250`, `stock changed available=-1`. Equal effects have equal texts. */
  readonly text: string;
}

const valueLengthMax = 40;
/** For columns that no fault-free run writes, so that nothing can be learned of them. */
const idColumn = /(?:^|[_.])(?:id|key|token|seq|at)$|[a-z](?:Id|ID|Key|At)$/;

const withoutDigits = (value: string): string => value.replace(/(?:^[+-])?\d+(?:\.\d+)?/g, '*');
export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 10);

export class Masks {
  /** By `table.column`. */
  readonly #masks = new Map<string, 'digits' | 'all'>();
  readonly #written = new Set<string>();
  /** Tables and columns that vary without faults. */
  readonly #suspected = new Set<string>();
  readonly #isIgnored: (name: string) => boolean;

  constructor(isIgnored: (name: string) => boolean) {
    this.#isIgnored = (name) => this.#suspected.has(name) || isIgnored(name);
  }

  get names(): readonly string[] {
    return [...this.#masks.keys()].sort();
  }

  /** Does any fault-free run write this table? */
  isWritten(table: string): boolean {
    return this.#written.has(table);
  }

  /** `runs`: what the same journey has changed, up to the same point. */
  learn(runs: readonly (readonly Change[])[], which?: 'only new columns'): void {
    const columns = new Map<string, string[][]>();
    for (const [at, changes] of runs.entries()) {
      for (const { table, cells } of changes) {
        this.#written.add(table);
        for (const [column, value] of cells) {
          const byRun = columns.get(`${table}.${column}`) ?? runs.map((): string[] => []);
          byRun[at]?.push(value);
          columns.set(`${table}.${column}`, byRun);
        }
      }
    }
    for (const [name, byRun] of columns) {
      // Two runs can differ by chance, so they don't overrule three that had a value.
      if (which !== undefined && this.#written.has(name)) continue;
      this.#written.add(name);
      const variants = (shown: (value: string) => string): number =>
        new Set(byRun.map((values) => values.map(shown).sort().join('\n'))).size;
      if (variants(String) < runs.length || byRun.some((values) => values.length === 0)) continue;
      this.#masks.set(name, variants(withoutDigits) === 1 ? (this.#masks.get(name) ?? 'digits') : 'all');
    }
  }

  /**
   * Leaves out what still differs among these runs of one journey: columns if that is enough, otherwise their table.
   * Returns their names. That may be bookkeeping or two workers that race, so a person must be asked.
   */
  suspect(runs: readonly (readonly Change[])[]): readonly string[] {
    const names = [...new Set(runs.flat().map(({ table }) => table))].flatMap((table) => {
      const ofTable = runs.map((changes) => changes.filter((change) => change.table === table));
      const variesIn = (isKept: (column: string) => boolean): boolean =>
        this.differ(ofTable.map((changes) => changes.map((change) => withColumns(change, isKept))));
      if (!variesIn(() => true)) return [];
      const columns = new Set(ofTable.flat().flatMap(({ cells }) => [...cells.keys()]));
      const varying = [...columns].filter((column) => variesIn((other) => other === column));
      return variesIn((column) => !varying.includes(column)) ? table : varying.map((column) => `${table}.${column}`);
    });
    for (const name of names) this.#suspected.add(name);
    return names;
  }

  /** Do these runs have different effects? */
  differ(runs: readonly (readonly Change[])[]): boolean {
    const textOf = (changes: readonly Change[]): string =>
      this.effectsOf(changes)
        .map(({ text }) => text)
        .sort()
        .join('\n');
    return new Set(runs.map(textOf)).size > 1;
  }

  effectsOf(changes: readonly Change[]): readonly Effect[] {
    return changes.flatMap(({ table, kind, is, cells }) => {
      const kept = [...cells].filter(([column]) => !this.#isIgnored(`${table}.${column}`));
      if (this.#isIgnored(table) || (is === 'changed' && kept.length === 0)) return [];
      const words = kept
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([column, value]) => `${column}=${this.#shown(table, column, value)}`);
      return { table, kind, is, text: [table, ...(is === 'added' ? [] : [is]), ...words].join(' ') };
    });
  }

  #shown(table: string, column: string, given: string): string {
    const name = `${table}.${column}`;
    const isGuessed =
      !this.#written.has(name) && (idColumn.test(column) || /\s/.test(given) || given.length > valueLengthMax);
    const mask = this.#masks.get(name);
    if (mask === 'all' || isGuessed) return '*';
    const value = (mask === 'digits' ? withoutDigits(given) : given).replace(/\s/g, '_');
    return value.length > valueLengthMax
      ? `${value.slice(0, valueLengthMax - 8)}…${digestOf(value).slice(0, 6)}`
      : value;
  }
}

const withColumns = (change: Change, isKept: (column: string) => boolean): Change => ({
  ...change,
  cells: new Map([...change.cells].filter(([column]) => isKept(column))),
});

/** What `all` has more often than `others`. */
export function minus(all: readonly Effect[], others: readonly Effect[]): readonly Effect[] {
  const left = new Map<string, number>();
  for (const { text } of others) left.set(text, (left.get(text) ?? 0) + 1);
  return all.filter(({ text }) => (left.set(text, (left.get(text) ?? 0) - 1).get(text) ?? 0) < 0);
}

/** Leaves out masked columns, unless a row of `others` differs only in that they are null. */
export function linesOf(effects: readonly Effect[], others: readonly Effect[] = []): readonly string[] {
  const short = ({ text, is }: Effect): string => (is === 'changed' ? text : text.replace(/ \S+=\*(?= |$)/g, ''));
  return effects
    .map((effect) => (others.some((other) => short(other) === short(effect)) ? effect.text : short(effect)))
    .sort();
}
