/** Finds the data of frameworks among the tables of an application, and notes for the output what that has left out. */
import type { Runs } from '../../../checkers/effects/index.ts';
import { type FrameworkTable, frameworkTableNamed, frameworkTableWith } from '../../../checkers/effects/index.ts';

export class FrameworkData {
  /** Those that are known by their columns. */
  readonly tables = new Map<string, FrameworkTable>();
  readonly #isWanted: (name: string) => boolean;
  readonly #reasons: Map<string, string>;

  /** `isWanted`: has the user asked to compare this? `reasons` gets each name that is left out. */
  constructor(isWanted: (name: string) => boolean, reasons: Map<string, string>) {
    this.#isWanted = isWanted;
    this.#reasons = reasons;
  }

  learn(runs: Runs): void {
    for (const change of runs.flat()) {
      const known = frameworkTableWith(change);
      if (known !== undefined) this.tables.set(change.table, known);
    }
  }

  /** Takes a table or `table.column`. */
  excuses(name: string, as: 'bookkeeping' | 'opaque'): boolean {
    const owner = this.#ownerOf(name, as);
    if (owner === undefined || this.#isWanted(name)) return false;
    this.#reasons.set(name, `${as === 'opaque' ? 'encoded or random data' : 'bookkeeping'} of ${owner}`);
    return true;
  }

  #ownerOf(name: string, as: 'bookkeeping' | 'opaque'): string | undefined {
    const whole = frameworkTableNamed(name);
    if (whole?.[as] === 'all') return whole.of;
    const dot = name.lastIndexOf('.');
    const table = name.slice(0, Math.max(dot, 0));
    const known = frameworkTableNamed(table) ?? this.tables.get(table);
    const columns = known?.[as];
    return columns !== 'all' && columns?.includes(name.slice(dot + 1)) ? known?.of : undefined;
  }
}
