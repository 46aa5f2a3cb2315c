/**
 * Tells when a fault-free run is complete, for a journey whose work waits for a timer or a slow poller. How long that
 * takes depends on when the poller comes next, so a run waits until its state resembles a final one. Values can't be
 * compared yet, since no masks are known.
 */

import type { Change } from '../../../checkers/effects/index.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import type { Settler } from '../../runs/index.ts';
import type { Masks } from '../effects/index.ts';

const word = /^[a-z_ -]{1,24}$/i;

/** Which columns have changed in which tables, with the values that look like states. */
function outlineOf(changes: readonly Change[]): ReadonlySet<string> {
  return new Set(
    changes.flatMap(({ table, is, cells }) => [
      is === 'removed' ? `${table} ${is}` : table,
      ...[...cells].map(([column, value]) => `${table} ${column}${word.test(value) ? `=${value}` : ''}`),
    ]),
  );
}

interface Pause {
  readonly ms: number;
  readonly before: readonly Change[];
  readonly after: readonly Change[];
}

/** As plain data. */
export interface LatenessLesson {
  readonly expected: readonly string[] | undefined;
  readonly final: readonly Change[] | undefined;
  readonly varying: readonly string[];
  readonly goesOnAfterQuiet: boolean | undefined;
}

export class Lateness {
  /** As a job does that is due a moment later. Absent: no run has waited long enough to tell. */
  goesOnAfterQuiet: boolean | undefined;
  writesOfFirst = 0;
  /** Absent: a run must outlast the horizon first. */
  #final: readonly Change[] | undefined;
  /** What one run had after a whole horizon, and another had not. */
  readonly #varying = new Set<string>();
  readonly #expected: readonly string[] | undefined;
  readonly #compared: Masks['compared'];
  readonly #pauses: Pause[] = [];

  /**
   * Without `expected`, all of the state counts. Otherwise only that these tables have changed. What `masks` leave out
   * later is no longer waited for.
   */
  constructor(expected?: readonly string[], masks?: Masks) {
    this.#expected = expected;
    this.#final = expected?.map((table) => ({ table, kind: 'call', key: '', is: 'added', cells: new Map() }));
    this.#compared = (changes) => masks?.compared(changes) ?? changes;
  }

  static of({ expected, final, varying, goesOnAfterQuiet }: LatenessLesson, masks: Masks): Lateness {
    const lateness = new Lateness(expected, masks);
    lateness.#final = final;
    lateness.goesOnAfterQuiet = goesOnAfterQuiet;
    for (const part of varying) lateness.#varying.add(part);
    return lateness;
  }

  get lesson(): LatenessLesson {
    const { goesOnAfterQuiet } = this;
    return { expected: this.#expected, final: this.#final, varying: [...this.#varying], goesOnAfterQuiet };
  }

  /** The longest time without a change after which work went on. */
  get pauseMs(): number {
    const pauses = this.#pauses.filter(({ before, after }) => this.#differences(before, after).length > 0);
    return maxOf([0, ...pauses.map(({ ms }) => ms)]);
  }

  /** It looks at least once, which sets what comes later apart from the customer's own work. */
  async untilComplete(settler: Settler, read: () => Promise<readonly Change[]>): Promise<void> {
    let before = undefined as readonly Change[] | undefined;
    let calmBeforeMs = 0;
    for (const wait = settler.beginWait(); ; await wait.pause()) {
      const { seen, calmMs, isHorizonOver, isOverdue } = await wait.look(read);
      if (before !== undefined && this.#differences(before, seen).length > 0)
        this.#pauses.push({ ms: calmBeforeMs, before, after: seen });
      before = seen;
      calmBeforeMs = Math.max(calmMs, calmBeforeMs);
      const differences = this.#final && this.#differences(this.#final, seen);
      if (differences?.length === 0) return;
      if (!isHorizonOver && !isOverdue) continue;
      for (const part of differences ?? []) this.#varying.add(part);
      this.#final ??= seen;
      return;
    }
  }

  #differences(some: readonly Change[], others: readonly Change[]): readonly string[] {
    const one = outlineOf(this.#compared(some));
    const other = outlineOf(this.#compared(others));
    const counts = (part: string): boolean => !this.#varying.has(part) && (this.#expected?.includes(part) ?? true);
    return [...one, ...other].filter((part) => one.has(part) !== other.has(part) && counts(part));
  }
}
