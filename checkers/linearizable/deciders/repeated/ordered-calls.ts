/**
 * Completed calls of one kind, numbered in the order of their completions, and the sets of them that a search has let
 * take effect.
 */
import { NEVER } from '../../search/problem.ts';
import type { ValueSpan } from './collection-calls.ts';

/**
 * All calls before `first`, and those in `ahead`. That list is in ascending order, and at most as long as there are
 * clients.
 */
export interface Done {
  readonly first: number;
  readonly ahead: readonly number[];
  /** Equal for equal sets. */
  readonly hash: number;
}

export const NONE_DONE: Done = { first: 0, ahead: [], hash: 0 };

export function isSame(one: Done, other: Done): boolean {
  if (one === other) return true;
  return (
    one.first === other.first &&
    one.ahead.length === other.ahead.length &&
    one.ahead.every((call, at) => call === other.ahead[at])
  );
}

export class OrderedCalls {
  /** It also stands for "no call". */
  readonly count: number;
  readonly values: Int32Array;
  readonly invoked: Int32Array;
  readonly #completed: Int32Array;
  /**
   * Call → the next one with the same value, and the earliest invocation among this one and all later ones with its
   * value.
   */
  readonly #nextOfValue: Int32Array;
  readonly #invokedFrom: Int32Array;
  readonly #ofValue: number[][] = [];

  /** Leaves out the calls that never completed. */
  constructor(all: readonly ValueSpan[]) {
    const calls = all.filter(({ completed }) => completed !== NEVER).sort((a, b) => a.completed - b.completed);
    this.count = calls.length;
    this.values = Int32Array.from(calls, ({ value }) => value);
    this.invoked = Int32Array.from(calls, ({ invoked }) => invoked);
    this.#completed = Int32Array.from([...calls.map(({ completed }) => completed), NEVER]);
    this.#nextOfValue = new Int32Array(this.count).fill(this.count);
    this.#invokedFrom = new Int32Array(this.count + 1).fill(NEVER);
    for (const [call, value] of this.values.entries()) {
      const same = this.#ofValue[value] ?? [];
      this.#ofValue[value] = same;
      if (same.length > 0) this.#nextOfValue[same.at(-1) as number] = call;
      same.push(call);
    }
    for (let call = this.count - 1; call >= 0; call--)
      this.#invokedFrom[call] = Math.min(
        this.invoked[call] as number,
        this.#invokedFrom[this.#nextOfValue[call] as number] as number,
      );
  }

  /** The earliest completion of a call that is left, or `NEVER`. */
  deadline({ first }: Done): number {
    return this.#completed[first] as number;
  }

  /** Was this call, or a later one with its value, invoked before the position? */
  anyInvokedBefore(call: number, position: number): boolean {
    return (this.#invokedFrom[call] as number) < position;
  }

  /** The first call with this value that is left. */
  firstLeft(done: Done, value: number): number {
    const same = this.#ofValue[value] ?? [];
    let low = 0;
    for (let high = same.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((same[middle] as number) < done.first) low = middle + 1;
      else high = middle;
    }
    const call = same[low] ?? this.count;
    return done.ahead.includes(call) ? this.leftAfter(done, call) : call;
  }

  /** The next call with the value of this one that is left. */
  leftAfter({ first, ahead }: Done, call: number): number {
    let next = this.#nextOfValue[call] as number;
    while (next < first || ahead.includes(next)) next = this.#nextOfValue[next] as number;
    return next;
  }

  with({ first, ahead, hash }: Done, call: number): Done {
    const mixed = Math.imul(call + 1, 0x9e3779b1);
    const changed = hash ^ Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
    if (call !== first) {
      const longer = ahead.slice();
      let at = longer.length;
      for (; at > 0 && (longer[at - 1] as number) > call; at--) longer[at] = longer[at - 1] as number;
      longer[at] = call;
      return { first, ahead: longer, hash: changed };
    }
    let passed = 0;
    while (passed < ahead.length && ahead[passed] === first + passed + 1) passed++;
    return { first: first + passed + 1, ahead: passed === 0 ? ahead : ahead.slice(passed), hash: changed };
  }
}
