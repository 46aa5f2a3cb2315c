/**
 * A decrease-and-conquer monitor for stacks in which each value is pushed at most once, in O(n log n). The monitor
 * removes one value after another from the history. It removes a value only if the rest has a linearization exactly
 * when the whole has one. (The method is by Lee and Mathur, "Efficient decrease-and-conquer linearizability
 * monitoring", OOPSLA 2025. The argument below justifies the values that this monitor chooses.)
 *
 * Each value has three intervals:
 * - its *stay* on the stack, from some moment of its push to a later moment of its pop;
 * - its *core*, from the completion of the push to the invocation of the pop: the value is certainly on the stack;
 * - its *reach*, from the invocation of the push to the completion of the pop.
 *
 * A stay contains the core and lies within the reach. A history has a linearization exactly when stays exist such that
 * any two of them are disjoint or one contains the other. It follows:
 * - A value without a core (its push and pop overlap) can stay for a single moment, so it never conflicts. The monitor
 *   removes it.
 * - A stay need not extend far beyond its core. So groups of overlapping cores can be judged separately.
 * - In such a group, one stay contains all the others, so the reach of its value contains all cores of the group.
 *   Conversely, any value whose reach contains all cores can have this outermost stay, whatever the other stays are
 *   (cut down to its reach). The monitor removes this value. If the rest of the group falls apart, it judges the parts
 *   separately. If no reach contains all cores, no linearization exists.
 * - A pop that found the stack empty needs a moment outside all stays. Any moment between two groups will do.
 */
import { NEVER } from '../../search/problem.ts';
import { CollectionCut, type CollectionSpans } from './collection-spans.ts';
import { CoverTree, LeastTree } from './trees.ts';

export function lifoConflictBefore(spans: CollectionSpans, end: number): number {
  const cut = new CollectionCut(spans, end);
  const cores = coresOf(cut);
  if (cores.count > 0) new Decomposition(cut, cores).run();
  return cut.conflict;
}

/**
 * The values with a core, in the order in which their cores begin. All begins and ends of cores, sorted by position,
 * have ranks from 0.
 */
interface Cores {
  readonly count: number;
  readonly values: Int32Array;
  /** Core → rank of its begin, and of its end. */
  readonly begins: Int32Array;
  readonly ends: Int32Array;
  /** Rank → position. */
  readonly positions: Int32Array;
  /** Rank → how many cores begin before it. */
  readonly begunBefore: Int32Array;
}

const FREE = -2;
const ENDS = -1;

function coresOf(cut: CollectionCut): Cores {
  const { spans, end } = cut;
  /** Position → value whose core begins there, or `ENDS`. */
  const at = new Int32Array(end + 1).fill(FREE);
  let count = 0;
  for (let value = 0; value < spans.insertInvoked.length; value++) {
    const inserted = cut.inserted(value);
    const presentUntil = Math.min(cut.presentUntil(value), end);
    // (If the push never completed, `inserted` is `NEVER`, so the value has no core.)
    if (inserted >= presentUntil) continue;
    at[inserted] = value;
    at[presentUntil] = ENDS;
    count++;
  }
  const values = new Int32Array(count);
  const begins = new Int32Array(count);
  const ends = new Int32Array(count);
  const positions = new Int32Array(2 * count);
  const begunBefore = new Int32Array(2 * count + 1);
  const rankAt = new Int32Array(end + 1);
  let rank = 0;
  let begun = 0;
  for (let position = 0; position <= end; position++) {
    const value = at[position] as number;
    if (value === FREE) continue;
    positions[rank] = position;
    begunBefore[rank] = begun;
    rankAt[position] = rank;
    if (value !== ENDS) {
      values[begun] = value;
      begins[begun++] = rank;
    }
    rank++;
  }
  begunBefore[rank] = begun;
  for (let core = 0; core < count; core++)
    ends[core] = rankAt[Math.min(cut.presentUntil(values[core] as number), end)] as number;
  return {
    count,
    values,
    begins,
    ends,
    positions: positions.subarray(0, rank),
    begunBefore: begunBefore.subarray(0, rank + 1),
  };
}

class Decomposition {
  readonly #cut: CollectionCut;
  readonly #cores: Cores;
  /**
   * Core → begin of its reach, for cores whose reach may begin after their part does. When a search finds that it
   * begins earlier, the core moves to `#early`. It never moves back, because the parts that contain a core only shrink.
   */
  readonly #late: LeastTree;
  /** Core → end of its reach, negated, for cores whose reach begins early enough. */
  readonly #early: LeastTree;
  /** How many cores cover each gap between two ranks. */
  readonly #cover: CoverTree;

  constructor(cut: CollectionCut, cores: Cores) {
    this.#cut = cut;
    this.#cores = cores;
    const { count, values, begins, ends, positions } = cores;
    this.#late = new LeastTree(Int32Array.from(values, (value) => cut.spans.insertInvoked[value] as number));
    this.#early = new LeastTree(new Int32Array(count).fill(NEVER));
    const covered = new Int32Array(positions.length);
    for (let core = 0; core < count; core++) {
      const begin = begins[core] as number;
      const end = ends[core] as number;
      covered[begin] = (covered[begin] as number) + 1;
      covered[end] = (covered[end] as number) - 1;
    }
    for (let rank = 1; rank < covered.length; rank++)
      covered[rank] = (covered[rank] as number) + (covered[rank - 1] as number);
    // Gap `rank` lies between `rank` and the next rank. There is no gap after the last rank.
    this.#cover = new CoverTree(covered.subarray(0, covered.length - 1));
  }

  run(): void {
    const parts = [0, this.#cores.positions.length - 1];
    this.#split(parts);
    while (parts.length > 0) {
      const last = parts.pop() as number;
      const first = parts.pop() as number;
      const outermost = this.#outermost(first, last);
      if (outermost === -1) {
        this.#addPartConflict(first, last);
        continue;
      }
      this.#early.set(outermost, NEVER);
      this.#cover.uncover(this.#cores.begins[outermost] as number, this.#cores.ends[outermost] as number);
      parts.push(first, last);
      this.#split(parts);
    }
  }

  /** Replaces the last part of `parts` (its first and last rank) by the separate parts that remain of it. */
  #split(parts: number[]): void {
    const last = parts.pop() as number;
    let first = parts.pop() as number;
    for (let gap = this.#cover.takeUncovered(); gap !== -1; gap = this.#cover.takeUncovered()) {
      if (gap > first) parts.push(first, gap);
      first = gap + 1;
    }
    if (last > first) parts.push(first, last);
  }

  /** A core of this part whose reach contains the whole part, or -1. */
  #outermost(first: number, last: number): number {
    const { begunBefore, positions, values } = this.#cores;
    const from = begunBefore[first] as number;
    const to = begunBefore[last + 1] as number;
    const begin = positions[first] as number;
    for (let core = this.#late.findBelow(from, to, begin); core !== -1; core = this.#late.findBelow(from, to, begin)) {
      this.#late.set(core, NEVER);
      this.#early.set(core, -this.#cut.removed(values[core] as number));
    }
    return this.#early.findBelow(from, to, -(positions[last] as number));
  }

  /** Records the conflict of a part without an outermost core, at the completion that made it certain. */
  #addPartConflict(first: number, last: number): void {
    const { begunBefore, values } = this.#cores;
    let knownAt = -1;
    for (let core = begunBefore[first] as number; core < (begunBefore[last + 1] as number); core++) {
      const early = this.#early.get(core) !== NEVER;
      if (!early && this.#late.get(core) === NEVER) continue; // The monitor has removed this value.
      knownAt = Math.max(knownAt, this.#cut.inserted(values[core] as number));
      // Until its pop completed, a core in `#early` could still be the outermost one, so the conflict was not certain
      // before.
      if (early) knownAt = Math.max(knownAt, this.#cut.removed(values[core] as number));
    }
    this.#cut.addConflict(knownAt);
  }
}
