/**
 * Tells when a fault-free run is complete, for a journey whose work waits for a timer or a slow poller. How long that
 * takes depends on when the poller comes next, so a run waits until its state resembles a final one. Values can't be
 * compared yet, since no masks are known.
 */
import type { Change } from '../../../explore/index.ts';
import type { Settler } from '../../stage/settle.ts';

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

export class Lateness {
  /** Absent: a run must outlast the horizon first. */
  #final: ReadonlySet<string> | undefined;
  /** What one run had after a whole horizon, and another had not. */
  readonly #varying = new Set<string>();
  readonly #counts: (part: string) => boolean;
  #pauseMs = 0;

  /** Without `expected`, all of the state counts. Otherwise only that these tables have changed. */
  constructor(expected?: readonly string[]) {
    this.#final = expected && new Set(expected);
    this.#counts = (part) => !this.#varying.has(part) && (expected?.includes(part) ?? true);
  }

  /** The longest time without a change after which work went on. */
  get pauseMs(): number {
    return this.#pauseMs;
  }

  async untilComplete(settler: Settler, read: () => Promise<readonly Change[]>): Promise<void> {
    if (this.#final?.size === 0) return;
    let before = undefined as ReadonlySet<string> | undefined;
    let calmBeforeMs = 0;
    for (const wait = settler.beginWait(); ; await wait.pause()) {
      const { seen, calmMs, isHorizonOver, isOverdue } = await wait.look(async () => outlineOf(await read()));
      if (before !== undefined && this.#differences(before, seen).length > 0)
        this.#pauseMs = Math.max(this.#pauseMs, calmBeforeMs);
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

  #differences(one: ReadonlySet<string>, other: ReadonlySet<string>): readonly string[] {
    return [...one, ...other].filter((part) => one.has(part) !== other.has(part) && this.#counts(part));
  }
}
