/**
 * Sets of stacks, as sequence decision diagrams (Loekito, Bailey and Pei, "A binary decision diagram based approach for
 * mining frequent subsequences", 2010). A set is a number. Equal sets have equal numbers, and sets share their common
 * parts. So one number can stand for millions of stacks.
 *
 * Each value on a stack has a *bound*: a call takes effect before the value was pushed only if it was invoked at this
 * position or earlier. From the bottom to the top, bounds never fall.
 */

/** The set without any stack, and the set that holds only the empty stack. */
export const NO_STACK = 0;
export const EMPTY_STACK = 1;

/** Stands for any value in `without`. */
export const ANY_VALUE = -1;

const CACHE_SIZE = 1 << 16;
const BYTES_PER_SET = 40;
/** Deeper recursion could overflow the call stack. */
const MOST_DEPTH = 1_500;

/** Which values `without` removes from the top of a stack. */
export interface Removal {
  /** From the top down. */
  readonly values: readonly number[];
  /** `ANY_VALUE` doesn't stand for this value. */
  readonly except: number;
  /** The stack has to be empty afterwards. */
  readonly empties: boolean;
  /** The values that stay on top of the removed ones have at least this bound. */
  readonly bound: number;
  /** If the first value is on top, the one on top is removed, and no equal one below it. */
  readonly isHasty: boolean;
}

export class StackSets {
  /**
   * Set → the value and the bound on top of some of its stacks, the set of what lies below, and the set of the other
   * stacks.
   */
  #values: Int32Array = new Int32Array(1 << 12);
  #bounds: Int32Array = new Int32Array(1 << 12);
  #below: Int32Array = new Int32Array(1 << 12);
  #others: Int32Array = new Int32Array(1 << 12);
  #count = 2;
  /** A hash table of all sets. */
  #table = new Int32Array(1 << 13);
  /** The results of recent unions. */
  readonly #unions = new Int32Array(3 * CACHE_SIZE);
  /** Set → its result in the current operation, and the number of the operation that stored it. */
  #results: Int32Array = new Int32Array(1 << 12);
  #operations: Int32Array = new Int32Array(1 << 12);
  #operation = 0;
  #depth = 0;
  /** A stack was too deep. All sets made since may be wrong. */
  isTooDeep = false;
  /** How many values may stay above one that is pushed or removed below them. */
  readonly #mostAbove: number;
  /** `mostAbove` has excluded some stacks. */
  isNarrowed = false;
  /** Unions made so far. */
  steps = 0;

  constructor(mostAbove: number) {
    this.#mostAbove = mostAbove;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#values.length * BYTES_PER_SET;
  }

  /** The stacks of both sets. */
  union(one: number, other: number): number {
    if (one === other || other === NO_STACK) return one;
    if (one === NO_STACK) return other;
    const [a, b] = one < other ? [one, other] : [other, one];
    const at = 3 * ((Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca6b)) >>> 16);
    if (this.#unions[at] === a && this.#unions[at + 1] === b) return this.#unions[at + 2] as number;
    if (!this.#descend()) return a;
    this.steps++;
    const order = this.#compare(a, b);
    const [first, second] = order <= 0 ? [a, b] : [b, a];
    const below =
      order === 0 ? this.union(this.#below[a] as number, this.#below[b] as number) : (this.#below[first] as number);
    const others = this.union(this.#others[first] as number, order === 0 ? (this.#others[b] as number) : second);
    const result = this.#make(this.#values[first] as number, this.#bounds[first] as number, below, others);
    this.#depth--;
    this.#unions[at] = a;
    this.#unions[at + 1] = b;
    this.#unions[at + 2] = result;
    return result;
  }

  /**
   * Pushes a value below all values that were pushed after a call with this `invoked` may have taken effect, and
   * between any two of them.
   */
  withPushed(set: number, value: number, invoked: number, bound: number): number {
    this.#operation++;
    return this.#inserted(set, value, invoked, bound, 0);
  }

  /** The stacks from which these values can be removed, without them. */
  without(set: number, removal: Removal): number {
    this.#operation++;
    return this.#removed(set, removal, 0);
  }

  /** The stacks that don't have this value on top, nor below values of which all have at least this bound. */
  withoutOnTop(set: number, value: number, bound: number): number {
    this.#operation++;
    return this.#unreached(set, value, bound);
  }

  /** Replaces all bounds from `least` on. */
  rebound(set: number, least: number, boundOf: (bound: number) => number): number {
    this.#operation++;
    return this.#rebounded(set, least, boundOf);
  }

  /** Forgets all sets except these and their parts. Returns their new numbers. */
  keep(sets: readonly number[]): number[] {
    const kept = new Int32Array(this.#count);
    for (const set of sets) kept[set] = 1;
    // The parts of a set have lower numbers.
    for (let set = this.#count - 1; set >= 2; set--) {
      if (kept[set] === 0) continue;
      kept[this.#below[set] as number] = 1;
      kept[this.#others[set] as number] = 1;
    }
    const count = this.#count;
    this.#count = 2;
    this.#table.fill(0);
    this.#unions.fill(0);
    this.#operations.fill(0);
    kept[NO_STACK] = NO_STACK;
    kept[EMPTY_STACK] = EMPTY_STACK;
    for (let set = 2; set < count; set++) {
      if (kept[set] === 0) continue;
      const below = kept[this.#below[set] as number] as number;
      const others = kept[this.#others[set] as number] as number;
      kept[set] = this.#make(this.#values[set] as number, this.#bounds[set] as number, below, others);
    }
    return sets.map((set) => kept[set] as number);
  }

  /** The values pushed last come first. The empty stack comes last. */
  #compare(a: number, b: number): number {
    if (a === EMPTY_STACK || b === EMPTY_STACK) return a === b ? 0 : a === EMPTY_STACK ? 1 : -1;
    return (
      (this.#bounds[b] as number) - (this.#bounds[a] as number) ||
      (this.#values[a] as number) - (this.#values[b] as number)
    );
  }

  #inserted(set: number, value: number, invoked: number, bound: number, above: number): number {
    return this.union(this.#make(value, bound, set, NO_STACK), this.#insertedBelow(set, value, invoked, above));
  }

  #insertedBelow(set: number, value: number, invoked: number, above: number): number {
    if (set <= EMPTY_STACK || (this.#bounds[set] as number) < invoked) return NO_STACK;
    if (above === this.#mostAbove) {
      this.isNarrowed = true;
      return NO_STACK;
    }
    if (this.#operations[set] === this.#operation) return this.#results[set] as number;
    if (!this.#descend()) return set;
    const bound = this.#bounds[set] as number;
    const below = this.#inserted(this.#below[set] as number, value, invoked, bound, above + 1);
    const others = this.#insertedBelow(this.#others[set] as number, value, invoked, above);
    return this.#store(set, this.union(this.#make(this.#values[set] as number, bound, below, NO_STACK), others));
  }

  #removed(set: number, removal: Removal, above: number): number {
    return this.union(this.#taken(set, removal, 0), this.#removedBelow(set, removal, above));
  }

  #removedBelow(set: number, removal: Removal, above: number): number {
    if (set <= EMPTY_STACK || (this.#bounds[set] as number) < removal.bound) return NO_STACK;
    if (above === this.#mostAbove && !removal.empties) {
      this.isNarrowed = true;
      return NO_STACK;
    }
    if (this.#operations[set] === this.#operation) return this.#results[set] as number;
    if (!this.#descend()) return set;
    const others = this.#removedBelow(this.#others[set] as number, removal, above);
    if (removal.isHasty && removal.values[0] === this.#values[set]) return this.#store(set, others);
    const below = this.#removed(this.#below[set] as number, removal, above + 1);
    const kept =
      below === NO_STACK
        ? NO_STACK
        : this.#make(this.#values[set] as number, this.#bounds[set] as number, below, NO_STACK);
    return this.#store(set, this.union(kept, others));
  }

  #unreached(set: number, value: number, bound: number): number {
    if (set <= EMPTY_STACK) return set;
    if (this.#operations[set] === this.#operation) return this.#results[set] as number;
    if (!this.#descend()) return set;
    const others = this.#unreached(this.#others[set] as number, value, bound);
    if (this.#values[set] === value) return this.#store(set, others);
    const own = this.#bounds[set] as number;
    const below =
      own < bound ? (this.#below[set] as number) : this.#unreached(this.#below[set] as number, value, bound);
    return this.#store(set, below === NO_STACK ? others : this.#make(this.#values[set] as number, own, below, others));
  }

  /** Removes the values from `at` on from the top. */
  #taken(set: number, removal: Removal, at: number): number {
    const { values, except, empties } = removal;
    if (at === values.length) return empties ? this.#emptyIn(set) : set;
    const wanted = values[at] as number;
    let found = NO_STACK;
    for (let rest = set; rest > EMPTY_STACK; rest = this.#others[rest] as number) {
      const value = this.#values[rest];
      if (wanted === ANY_VALUE ? value !== except : value === wanted) {
        found = this.union(found, this.#taken(this.#below[rest] as number, removal, at + 1));
      }
    }
    return found;
  }

  #emptyIn(set: number): number {
    let rest = set;
    while (rest > EMPTY_STACK) rest = this.#others[rest] as number;
    return rest;
  }

  #rebounded(set: number, least: number, boundOf: (bound: number) => number): number {
    if (set <= EMPTY_STACK || (this.#bounds[set] as number) < least) return set;
    if (this.#operations[set] === this.#operation) return this.#results[set] as number;
    if (!this.#descend()) return set;
    const below = this.#rebounded(this.#below[set] as number, least, boundOf);
    const others = this.#rebounded(this.#others[set] as number, least, boundOf);
    const changed = this.#make(this.#values[set] as number, boundOf(this.#bounds[set] as number), below, NO_STACK);
    return this.#store(set, this.union(changed, others));
  }

  /** Each function that calls this ends with `#store`. */
  #descend(): boolean {
    if (this.#depth < MOST_DEPTH) this.#depth++;
    else this.isTooDeep = true;
    return !this.isTooDeep;
  }

  #store(set: number, result: number): number {
    this.#depth--;
    this.#operations[set] = this.#operation;
    this.#results[set] = result;
    return result;
  }

  #make(value: number, bound: number, below: number, others: number): number {
    let at = this.#hash(value, bound, below, others);
    for (let set = this.#table[at] as number; set !== 0; set = this.#table[at] as number) {
      if (
        this.#below[set] === below &&
        this.#others[set] === others &&
        this.#values[set] === value &&
        this.#bounds[set] === bound
      )
        return set;
      at = (at + 1) & (this.#table.length - 1);
    }
    if (this.#count === this.#values.length) {
      this.#grow();
      return this.#make(value, bound, below, others);
    }
    const set = this.#count++;
    this.#values[set] = value;
    this.#bounds[set] = bound;
    this.#below[set] = below;
    this.#others[set] = others;
    this.#table[at] = set;
    return set;
  }

  #hash(value: number, bound: number, below: number, others: number): number {
    const mixed =
      Math.imul(value, 0x27d4eb2f) ^
      Math.imul(bound, 0x165667b1) ^
      Math.imul(below, 0x9e3779b1) ^
      Math.imul(others, 0x85ebca6b);
    return (mixed ^ (mixed >>> 15)) & (this.#table.length - 1);
  }

  #grow(): void {
    const longer = (array: Int32Array): Int32Array => {
      const grown = new Int32Array(2 * array.length);
      grown.set(array);
      return grown;
    };
    this.#values = longer(this.#values);
    this.#bounds = longer(this.#bounds);
    this.#below = longer(this.#below);
    this.#others = longer(this.#others);
    this.#results = longer(this.#results);
    this.#operations = longer(this.#operations);
    this.#table = new Int32Array(2 * this.#table.length);
    for (let set = 2; set < this.#count; set++) {
      let at = this.#hash(
        this.#values[set] as number,
        this.#bounds[set] as number,
        this.#below[set] as number,
        this.#others[set] as number,
      );
      while (this.#table[at] !== 0) at = (at + 1) & (this.#table.length - 1);
      this.#table[at] = set;
    }
  }
}
