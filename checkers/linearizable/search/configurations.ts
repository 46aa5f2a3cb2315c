/**
 * A set of configurations with subsumption (an antichain). A configuration is one way to explain the events so far: the
 * state of the model, and what the open operations can and must still do.
 *
 * Each configuration is a row `[state, overwritten, available…, needed…]`. `available` and `needed` are bit masks with
 * one bit for each slot of the window (see `window.ts`).
 * - needed: the result of the operation still has to be explained (a read has to see its value, an update has to take
 *   effect).
 * - available: the operation can still take effect. If it is not needed, it may also never do so. Reads change nothing
 *   and are never available.
 * - overwritten: the event at which an overwrite last took effect, or -1. Operations that were open at that event may
 *   still take effect just before that overwrite: it hides the state they leave.
 *
 * The set drops superfluous rows. Row B is superfluous if a row A has the same state, was overwritten at the same event
 * or later, has all the available operations of B, and needs no operation that B does not need. Then A can explain
 * every continuation of the history that B can explain. The comparison is exact: it never relies on hashes.
 */
import { pooledInts } from './pooled.ts';
import type { Trace } from './trace.ts';

/** Index of the first mask word in a row. */
export const AVAILABLE = 2;

const DROPPED = -1;
const INITIAL_ROWS = 64;

export class Configurations {
  /** Words in each of the two masks. */
  readonly words: number;
  /** Length of a row. */
  readonly stride: number;
  rows: Int32Array;
  count = 0;
  traces: (Trace | undefined)[] | undefined;
  /** Row → the next row with the same state, or -1. */
  #chain = pooledInts(INITIAL_ROWS);
  /** State → the first row of its chain. Valid only if the state's stamp equals `#stamp`. */
  #heads = pooledInts(64);
  #stamps = pooledInts(64);
  #stamp = 1;
  #dropped = 0;

  constructor(words: number, traced: boolean) {
    this.words = words;
    this.stride = AVAILABLE + 2 * words;
    this.rows = pooledInts(INITIAL_ROWS * this.stride);
    this.traces = traced ? [] : undefined;
  }

  clear(): void {
    this.count = 0;
    this.#dropped = 0;
    this.#stamp++;
    if (this.traces !== undefined) this.traces = [];
  }

  /** Rows that are not dropped. */
  get live(): number {
    return this.count - this.#dropped;
  }

  bytes(): number {
    return this.rows.byteLength + this.#chain.byteLength + this.#heads.byteLength + this.#stamps.byteLength;
  }

  isDropped(at: number): boolean {
    return this.rows[at * this.stride] === DROPPED;
  }

  /**
   * Adds the row at `from`, unless an existing row makes it superfluous. Drops the rows that the new row makes
   * superfluous.
   */
  insert(row: Int32Array, from: number, trace: Trace | undefined): void {
    const state = row[from] as number;
    if (state >= this.#heads.length) this.#growHeads(state);
    const { rows, stride, words } = this;
    const chain = this.#chain;
    const overwritten = row[from + 1] as number;
    let previous = -1;
    let at = this.#stamps[state] === this.#stamp ? (this.#heads[state] as number) : -1;
    const needs = AVAILABLE + words;
    while (at !== -1) {
      const base = at * stride;
      const presentOverwritten = rows[base + 1] as number;
      // `missing` is not 0 if the new row can do something that the existing row can't. `superfluous` is the reverse.
      let missing = presentOverwritten < overwritten ? 1 : 0;
      let superfluous = presentOverwritten > overwritten ? 1 : 0;
      // Stop as soon as both are set: most pairs differ in both directions, usually in the first words.
      for (let i = AVAILABLE; i < needs && (missing === 0 || superfluous === 0); i++) {
        const needed = rows[base + words + i] as number;
        const newNeeded = row[from + words + i] as number;
        const available = rows[base + i] as number;
        const newAvailable = row[from + i] as number;
        missing |= (needed & ~newNeeded) | (newAvailable & ~available);
        superfluous |= (newNeeded & ~needed) | (available & ~newAvailable);
      }
      if (missing === 0) {
        if (previous !== -1) this.#moveToFront(state, previous, at);
        return;
      }
      const following = chain[at] as number;
      if (superfluous === 0) {
        rows[base] = DROPPED;
        this.#dropped++;
        if (previous === -1) this.#heads[state] = following;
        else chain[previous] = following;
      } else previous = at;
      at = following;
    }
    this.#append(row, from, state, trace);
  }

  /** Moves a row to the front of its chain: a row that made one new row superfluous will probably do so again soon. */
  #moveToFront(state: number, previous: number, at: number): void {
    const chain = this.#chain;
    chain[previous] = chain[at] as number;
    chain[at] = this.#heads[state] as number;
    this.#heads[state] = at;
  }

  #append(row: Int32Array, from: number, state: number, trace: Trace | undefined): void {
    const { stride } = this;
    if ((this.count + 1) * stride > this.rows.length) this.#growRows();
    const { rows } = this;
    const base = this.count * stride;
    for (let i = 0; i < stride; i++) rows[base + i] = row[from + i] as number;
    this.#chain[this.count] = this.#stamps[state] === this.#stamp ? (this.#heads[state] as number) : -1;
    this.#heads[state] = this.count;
    this.#stamps[state] = this.#stamp;
    if (this.traces !== undefined) this.traces[this.count] = trace;
    this.count++;
  }

  /** Removes the gaps that dropped rows left. After this, call `clear` before the next `insert`. */
  compact(): void {
    if (this.#dropped === 0) return;
    let kept = 0;
    for (let at = 0; at < this.count; at++) {
      if (this.isDropped(at)) continue;
      this.#move(at, kept);
      kept++;
    }
    this.count = kept;
    this.#dropped = 0;
  }

  /**
   * Keeps the `limit` most promising rows: few needed operations and many available ones. After this, call `clear`
   * before the next `insert`.
   */
  keepPromising(limit: number): void {
    const { count } = this;
    const remaining = Int32Array.from({ length: count }, (_, at) => this.#remainingWork(at));
    const mostWork = remaining.slice().sort()[limit - 1] as number;
    let placesAtLimit = limit - remaining.reduce((sum, work) => (work < mostWork ? sum + 1 : sum), 0);
    let kept = 0;
    for (let at = 0; at < count; at++) {
      const work = remaining[at] as number;
      if (work > mostWork || (work === mostWork && placesAtLimit-- <= 0)) continue;
      this.#move(at, kept);
      kept++;
    }
    this.count = kept;
  }

  /** Needed operations count double against available ones. A lower number is more promising. */
  #remainingWork(at: number): number {
    const { rows, stride, words } = this;
    let work = 0;
    for (let i = at * stride + AVAILABLE; i < at * stride + AVAILABLE + words; i++) {
      work += 2 * bitCount(rows[i + words] as number) - bitCount(rows[i] as number);
    }
    return work;
  }

  #move(from: number, to: number): void {
    if (from === to) return;
    const { traces } = this;
    this.rows.copyWithin(to * this.stride, from * this.stride, (from + 1) * this.stride);
    if (traces !== undefined) traces[to] = traces[from];
  }

  /** A copy with longer masks, for more slots. */
  widened(words: number): Configurations {
    const wider = new Configurations(words, this.traces !== undefined);
    const row = pooledInts(wider.stride);
    for (let at = 0; at < this.count; at++) {
      const base = at * this.stride;
      row.fill(0);
      row.set(this.rows.subarray(base, base + AVAILABLE + this.words));
      row.set(this.rows.subarray(base + AVAILABLE + this.words, base + this.stride), AVAILABLE + words);
      wider.insert(row, 0, this.traces?.[at]);
    }
    return wider;
  }

  /** State and trace of every row. */
  *partials(): Generator<{ readonly state: number; readonly trace: Trace | undefined }> {
    for (let at = 0; at < this.count; at++) {
      if (!this.isDropped(at)) yield { state: this.rows[at * this.stride] as number, trace: this.traces?.[at] };
    }
  }

  #growRows(): void {
    const rows = pooledInts(this.rows.length * 2);
    rows.set(this.rows);
    this.rows = rows;
    const chain = pooledInts(this.#chain.length * 2);
    chain.set(this.#chain);
    this.#chain = chain;
  }

  #growHeads(state: number): void {
    const length = Math.max(state + 1, this.#heads.length * 2);
    const heads = pooledInts(length);
    heads.set(this.#heads);
    this.#heads = heads;
    const stamps = pooledInts(length);
    stamps.set(this.#stamps);
    this.#stamps = stamps;
  }
}

function bitCount(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
