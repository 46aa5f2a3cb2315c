/**
 * The calls on a collection that need not have taken effect. A linearization *spends* them where it needs them. Calls
 * of one *kind* do the same, so the one that was invoked first is spent first. The kinds: the insertions of each value,
 * its removals, and the removals with an unknown result.
 */
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls } from './collection-calls.ts';

/** The kind of each call that is spent, in ascending order. */
export type Spent = readonly number[];

const UNKNOWN_REMOVAL = 0;

export class SpareCalls {
  /** Kind → the invocations of its calls, in ascending order. */
  readonly #invoked = new Map<number, number[]>();
  /** Kind → how many of its calls are settled. */
  readonly #settled = new Map<number, number>();

  constructor({ insertions, removals, unknownRemovals }: CollectionCalls) {
    const add = (kind: number, invoked: number): void => {
      if (this.#invoked.get(kind)?.push(invoked) === undefined) this.#invoked.set(kind, [invoked]);
    };
    for (const invoked of unknownRemovals) add(UNKNOWN_REMOVAL, invoked);
    for (const { value, invoked, completed } of insertions)
      if (completed === NEVER) add(this.insertionOf(value), invoked);
    for (const { value, invoked, completed } of removals)
      if (completed === NEVER) add(this.insertionOf(value) + 1, invoked);
    for (const positions of this.#invoked.values()) positions.sort((a, b) => a - b);
  }

  /** From now on, these calls count as spent without being listed. */
  settle(spent: Spent): void {
    for (const kind of spent) this.#settled.set(kind, (this.#settled.get(kind) ?? 0) + 1);
  }

  unsettleAll(): void {
    this.#settled.clear();
  }

  insertionOf(value: number): number {
    return 1 + 2 * value;
  }

  /** The kinds that can remove this value. The last can remove others too, so it should be kept if possible. */
  removalsOf(value: number): readonly number[] {
    return [this.insertionOf(value) + 1, UNKNOWN_REMOVAL];
  }

  /** The invocation of the first call of this kind that is left, or `NEVER`. */
  nextInvoked(spent: Spent, kind: number): number {
    const positions = this.#invoked.get(kind);
    return positions?.[(this.#settled.get(kind) ?? 0) + startOf(spent, kind + 1) - startOf(spent, kind)] ?? NEVER;
  }

  with(spent: Spent, kind: number): Spent {
    return spent.toSpliced(startOf(spent, kind), 0, kind);
  }
}

/** How many of these calls have a lower kind. */
function startOf(spent: Spent, kind: number): number {
  let low = 0;
  for (let high = spent.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((spent[middle] as number) < kind) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Does `other` spend all that `one` spends? */
export function isPartOf(one: Spent, other: Spent): boolean {
  if (one === other) return true;
  let at = 0;
  for (let otherAt = 0; at < one.length && one.length - at <= other.length - otherAt; otherAt++) {
    if (one[at] === other[otherAt]) at++;
    else if ((one[at] as number) < (other[otherAt] as number)) return false;
  }
  return at === one.length;
}

/** What both spend. */
export function commonTo(one: Spent, other: Spent): Spent {
  const common: number[] = [];
  for (let at = 0, otherAt = 0; at < one.length && otherAt < other.length;) {
    const difference = (one[at] as number) - (other[otherAt] as number);
    if (difference === 0) common.push(one[at] as number);
    if (difference <= 0) at++;
    if (difference >= 0) otherAt++;
  }
  return common;
}

/** `part` must be a part of `whole`. */
export function without(whole: Spent, part: Spent): Spent {
  const rest: number[] = [];
  let at = 0;
  for (const kind of whole) {
    if (kind === part[at]) at++;
    else rest.push(kind);
  }
  return rest;
}
