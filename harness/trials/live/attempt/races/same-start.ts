/**
 * Gives each run of a `t.race` the same durable state. Fresh ids alone don't: a last item that was seeded is gone after
 * one run. Nor does restoring alone, since services remember things in memory. So it takes both.
 */

import type { Change } from '../../../../../checkers/effects/index.ts';
import { messageOf } from '../../../../../core/util/message-of.ts';
import { type ChangeLog, Halt, type Instance } from '../../../../learn/index.ts';
import type { Saved } from '../../../../system/index.ts';

export class SameStart {
  /** Why the stores are not restored. */
  obstacle: string | undefined;
  readonly #instance: Instance;
  readonly #changeLog: ChangeLog<unknown>;
  #saved: Saved | undefined;
  #restoreStandIns: (() => void) | undefined;
  /** When the last trial ended whose changes have stayed. */
  #changedAt: number | undefined;
  #wasAsked = false;

  constructor(instance: Instance, changeLog: ChangeLog<unknown>, checksEverything: boolean) {
    this.#instance = instance;
    this.#changeLog = changeLog;
    if (instance.system.isAttached) this.obstacle = 'the run did not start them';
    else if (checksEverything) this.obstacle = '`checkAll` would miss the rows of earlier runs';
  }

  /** Tells the user what was done to the stores. `undefined`: no race has asked for anything. */
  get notice(): string | undefined {
    const stores = [...this.#instance.system.state.survives.keys()].join(', ');
    if (!this.#wasAsked || stores === '') return undefined;
    return this.obstacle === undefined
      ? `after each run of a race, the data of ${stores} were restored`
      : `the stores are not restored after a run of a race, since ${this.obstacle}`;
  }

  /** Follows a run whose changes stay. */
  async forget(wasTrial: boolean): Promise<void> {
    if (wasTrial) this.#changedAt = this.#instance.system.clock.now();
    await this.#saved?.discard().catch(() => undefined);
    this.#saved = undefined;
  }

  /** Restores the stores after the run, unless there is an obstacle. */
  async around<Result extends { readonly changes: readonly Change[] }>(run: () => Promise<Result>): Promise<Result> {
    const { state, standIns, settler, signal } = this.#instance.system;
    this.#wasAsked = true;
    if (this.obstacle === undefined && this.#saved === undefined) {
      // Work that is put back would be done again, and its outside effects with it.
      if (this.#changedAt !== undefined) await settler.outlastTimers(this.#changedAt, signal);
      this.#saved = await state.save?.().catch((error: unknown) => {
        this.obstacle = messageOf(error);
        return undefined;
      });
      this.#restoreStandIns = standIns.save();
    }
    let result: Result | undefined;
    try {
      result = await run();
      return result;
    } finally {
      if (!signal.aborted) await this.#restore(result?.changes ?? []);
    }
  }

  async #restore(changes: readonly Change[]): Promise<void> {
    if (this.#saved === undefined || !this.#instance.isWhole) return;
    const idle = [...this.#changeLog.noise.reasons.keys()];
    // A heartbeat that is set back would make its worker look dead.
    const isKept = (table: string): boolean =>
      idle.some((name) => `${name}.`.startsWith(`${table}.`)) && !changes.some((change) => change.table === table);
    await this.#saved.restore(isKept).catch((error: unknown) => {
      throw new Halt(`the stores could not be restored after a race: ${messageOf(error)}`);
    });
    this.#restoreStandIns?.();
    await this.#changeLog.take();
  }
}
