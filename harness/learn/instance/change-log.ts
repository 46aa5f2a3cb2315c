/**
 * Keeps the trials of one instance apart without a reset. Each begins at the snapshot with which the last one ended, so
 * no change goes unseen. A change to what an earlier trial has made is *late*, and belongs to that trial.
 */

import { type Change, isOutside } from '../../../checkers/effects/index.ts';
import type { EndOfAside, Visit } from '../../customers/index.ts';
import type { Snapshot } from '../../system/index.ts';
import { changesBetween, withNames } from '../effects/index.ts';
import { Halt } from './halt.ts';
import type { Instance } from './instance.ts';
import { type Noise, rowOf } from './noise.ts';
import { Serials } from './serials.ts';

export interface LateChange<Owner> {
  readonly change: Change;
  readonly owner: Owner;
  /** When it was seen. */
  readonly at: number;
}

/** From the beginning of one read to the end of the next. */
export interface Interval {
  readonly from: number;
  readonly to: number;
  changes(): readonly Change[];
}

const idleMs = 1000;
const rereads = 20;
const rereadMs = 250;

export class ChangeLog<Owner> {
  readonly noise: Noise;
  readonly serials = new Serials();
  /** Is called after each read. */
  onInterval: ((interval: Interval) => void) | undefined;
  readonly #instance: Instance;
  /** By row, and by id. */
  readonly #rows = new Map<string, Owner>();
  readonly #ids = new Map<string, Owner>();
  #before: Snapshot = { tables: [], unread: [] };
  #latest = this.#before;
  #first = this.#before;
  #latestFrom = 0;
  /** The changes since the last `close` that lie before a fixture. */
  #carried: readonly Change[] = [];
  #isAside = false;

  constructor(instance: Instance, noise: Noise) {
    this.noise = noise;
    this.#instance = instance;
    instance.setAside = (ids) => this.#setAside(ids);
  }

  /** A fixture is at work. */
  get isAside(): boolean {
    return this.#isAside;
  }

  async #setAside(ids: Visit['ids']): Promise<EndOfAside> {
    this.#carried = await this.read();
    this.#before = this.#latest;
    this.#isAside = true;
    return async (hadOnlyStores) => {
      await this.read();
      const changes = withNames(this.noise.without(changesBetween(this.#before, this.#latest)), ids);
      const late = changes.filter(
        (change) =>
          (change.is === 'added' && this.ownerOf(change) !== undefined) || (hadOnlyStores && isOutside(change)),
      );
      this.#carried = [...this.#carried, ...late];
      // A fixture may use the same keys in every run, so these rows are no earlier trial's any more.
      for (const change of changes) this.#rows.delete(rowOf(change));
      this.#before = this.#latest;
      this.#isAside = false;
    };
  }

  /** Watches the idle state. Resolves with what can't be read. */
  async open(): Promise<Snapshot['unread']> {
    this.#first = this.#before = this.#latest = await this.#instance.snapshot();
    const { stores, sqlite } = this.#instance.system.state;
    if (stores.length === 0 && !sqlite?.names().length) return this.#before.unread;
    await this.#instance.system.clock.sleep(idleMs);
    for (const change of await this.take())
      if (change.is === 'changed') this.noise.learn(change, 'it changes even when idle');
    return this.#before.unread;
  }

  /** With large tables that have changed since `open`. */
  get unread(): Snapshot['unread'] {
    return this.#latest.unread;
  }

  /** From before the first customer. */
  get first(): Snapshot {
    return this.#first;
  }

  /** From the last `close`, or the end of a fixture. */
  get before(): Snapshot {
    return this.#before;
  }

  get latest(): Snapshot {
    return this.#latest;
  }

  /** Everything since the last `close`. */
  async read(ids: Visit['ids'] = new Map()): Promise<readonly Change[]> {
    for (let left = rereads; ; left -= 1) {
      const from = this.#instance.system.clock.now();
      const snapshot = await this.#instance.snapshot();
      const lost = snapshot.unread.find(
        ({ name, isTooLarge }) => !isTooLarge && !this.#before.unread.some((known) => known.name === name),
      );
      if (lost === undefined) {
        this.#advance(snapshot, from);
        break;
      }
      // Its rows would look lost.
      if (left === 0) throw new Halt(`${lost.name} can no longer be read: ${lost.reason}`);
      await this.#instance.system.clock.sleep(rereadMs, this.#instance.system.signal);
    }
    const recent = this.#isAside ? [] : this.noise.without(changesBetween(this.#before, this.#latest));
    const by = this.#instance.sent.author();
    return withNames([...this.#carried, ...recent], ids).map((change) => ({ ...change, by }));
  }

  /** The function that it returns undoes every later `close`, so that `read` counts from the same snapshot again. */
  mark(): () => void {
    const [before, carried] = [this.#before, this.#carried];
    return () => {
      this.#before = before;
      this.#carried = carried;
    };
  }

  /** Reads and closes. */
  async take(ids?: Visit['ids']): Promise<readonly Change[]> {
    const changes = await this.read(ids);
    this.close();
    return changes;
  }

  #advance(snapshot: Snapshot, from: number): void {
    const previous = this.#latest;
    this.onInterval?.({
      from: this.#latestFrom,
      to: this.#instance.system.clock.now(),
      changes: () => changesBetween(previous, snapshot),
    });
    this.#latest = snapshot;
    this.#latestFrom = from;
  }

  /** Its own ids have been replaced by their names, so any id in it is an earlier visit's. */
  ownerOf(change: Change): Owner | undefined {
    if (change.is !== 'added') return this.#rows.get(rowOf(change));
    return this.ownerOfText([...change.cells.values()].join(' '));
  }

  ownerOfText(text: string): Owner | undefined {
    return [...this.#ids].find(([id]) => text.includes(id))?.[1];
  }

  /** For changes that came with no customer. */
  asLate(changes: readonly Change[]): readonly LateChange<Owner | undefined>[] {
    return changes.map((change) => ({ change, owner: this.ownerOf(change), at: this.#instance.system.clock.now() }));
  }

  /** Without an owner, the rows that were added belong to everybody, like a counter that the first visit creates. */
  close(owned?: { readonly owner: Owner; readonly changes: readonly Change[]; readonly ids: Visit['ids'] }): void {
    this.#before = this.#latest;
    this.#carried = [];
    if (owned === undefined) return;
    for (const change of owned.changes) if (change.is === 'added') this.#rows.set(rowOf(change), owned.owner);
    for (const id of owned.ids.values()) this.#ids.set(id, owned.owner);
  }
}
