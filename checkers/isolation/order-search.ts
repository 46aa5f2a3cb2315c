/**
 * Searches for an order of events. Some come before others for certain; of other pairs, either may come first, and each
 * answer adds edges.
 *
 * It keeps a topological order while edges are added (Pearce and Kelly), so that most questions look at a few nodes
 * only.
 */
import { IntList } from './columns.ts';
import type { Edges } from './edges.ts';

/** Either all edges of `first` hold or all of `second`: from, to, from, to, … */
export interface Choice {
  readonly first: readonly number[];
  readonly second: readonly number[];
}

export type OrderExists = 'yes' | 'no' | 'unknown';

export interface SearchLimits {
  /** Edges to follow. */
  readonly steps: number;
  /** As `performance.now()` counts. */
  readonly until: number;
}

const none = -1;
/** So many choices are looked at again after each guess. */
const lookAhead = 100;

interface Guess {
  readonly choice: number;
  /** How many edges and decisions there were before it. */
  readonly edges: number;
  readonly decisions: number;
  readonly other: readonly number[];
}

export class OrderSearch {
  readonly #order: Int32Array;
  readonly #lastOut: Int32Array;
  readonly #lastIn: Int32Array;
  readonly #from = new IntList(256);
  readonly #to = new IntList(256);
  readonly #beforeOut = new IntList(256);
  readonly #beforeIn = new IntList(256);
  readonly #seen: Uint8Array;
  readonly #found = new IntList(256);
  #steps = 0;
  /** The last choice that had no possible answer, or -1. */
  impossible = -1;
  /** False: the certain edges alone have a cycle. */
  readonly isPossible: boolean;

  /**
   * `patient`: nodes below this number come as late as possible. So snapshots begin right before they are needed, and
   * few of them overlap.
   */
  constructor({ nodes, count, from, to }: Edges, patient = 0) {
    this.#order = new Int32Array(nodes);
    this.#lastOut = new Int32Array(nodes).fill(none);
    this.#lastIn = new Int32Array(nodes).fill(none);
    this.#seen = new Uint8Array(nodes);
    for (let edge = 0; edge < count; edge++) this.#link(from[edge] as number, to[edge] as number);
    this.isPossible = this.#sort(patient);
  }

  /** Puts all nodes in an order that agrees with the certain edges. False: there is none. */
  #sort(patient: number): boolean {
    const nodes = this.#order.length;
    const before = new Int32Array(nodes);
    for (const node of this.#to.view) before[node] = (before[node] as number) + 1;
    const ready = new IntList(nodes + 1);
    const waiting = new IntList(nodes + 1);
    for (let node = 0; node < nodes; node++) if (before[node] === 0) (node < patient ? waiting : ready).push(node);
    let sorted = 0;
    for (let nextReady = 0, nextWaiting = 0; nextReady < ready.length || nextWaiting < waiting.length; sorted++) {
      const node = (nextReady < ready.length ? ready.items[nextReady++] : waiting.items[nextWaiting++]) as number;
      this.#order[node] = sorted;
      for (let edge = this.#lastOut[node] as number; edge !== none; edge = this.#beforeOut.items[edge] as number) {
        const next = this.#to.items[edge] as number;
        before[next] = (before[next] as number) - 1;
        if (before[next] === 0) (next < patient ? waiting : ready).push(next);
      }
    }
    return sorted === nodes;
  }

  /** Node → its place in an order that agrees with all edges so far. */
  get order(): Int32Array {
    return this.#order;
  }

  /** Is there an order? Choices that have to do with each other should stand close together. */
  solve(choices: readonly Choice[], limits: SearchLimits): OrderExists {
    if (!this.isPossible) return 'no';
    const decided = new Uint8Array(choices.length);
    const trail: number[] = [];
    const guesses: Guess[] = [];
    const decideAfter = (choice: number): boolean =>
      this.#decideForced(
        choices,
        { from: choice, to: Math.min(choices.length, choice + lookAhead) },
        decided,
        trail,
        limits,
      );
    let consistent = this.#decideForced(choices, { from: 0, to: choices.length }, decided, trail, limits);
    let next = 0;
    for (;;) {
      if (this.#isOver(limits)) return 'unknown';
      if (!consistent) {
        const guess = guesses.pop();
        if (guess === undefined) return 'no';
        this.#removeTo(guess.edges);
        while (trail.length > guess.decisions) decided[trail.pop() as number] = 0;
        decided[guess.choice] = 1;
        trail.push(guess.choice);
        next = guess.choice;
        consistent = this.#addAll(guess.other) && decideAfter(next);
        continue;
      }
      while (decided[next] === 1) next++;
      if (next >= choices.length) return 'yes';
      const { first, second } = choices[next] as Choice;
      // The present order mostly is a good guess.
      const agrees = (this.#order[first[0] as number] as number) < (this.#order[first[1] as number] as number);
      guesses.push({ choice: next, edges: this.#from.length, decisions: trail.length, other: agrees ? second : first });
      decided[next] = 1;
      trail.push(next);
      consistent = this.#addAll(agrees ? first : second) && decideAfter(next);
    }
  }

  #isOver({ steps, until }: SearchLimits): boolean {
    return this.#steps > steps || performance.now() > until;
  }

  /** Decides all choices of a range that have only one possible answer. False: one has none. */
  #decideForced(
    choices: readonly Choice[],
    { from, to }: { readonly from: number; readonly to: number },
    decided: Uint8Array,
    trail: number[],
    limits: SearchLimits,
  ): boolean {
    for (let changed = true; changed;) {
      changed = false;
      for (let at = from; at < to; at++) {
        if (decided[at] === 1) continue;
        if (this.#isOver(limits)) return true;
        const { first, second } = choices[at] as Choice;
        const canBeFirst = this.#isAddable(first);
        if (canBeFirst && this.#isAddable(second)) continue;
        if (!this.#addAll(canBeFirst ? first : second)) {
          this.impossible = at;
          return false;
        }
        decided[at] = 1;
        trail.push(at);
        changed = true;
      }
    }
    return true;
  }

  /**
   * Would none of the edges close a cycle? Each is looked at alone: all lead to the same transaction, so no shortest
   * cycle has two of them. Edges with the same end stand together.
   */
  #isAddable(pairs: readonly number[]): boolean {
    for (let at = 0; at < pairs.length;) {
      const to = pairs[at + 1] as number;
      let farthest = -1;
      let end = at;
      for (; end < pairs.length && pairs[end + 1] === to; end += 2) {
        const place = this.#order[pairs[end] as number] as number;
        if (place > farthest) farthest = place;
      }
      if (farthest >= (this.#order[to] as number) && this.#reaches(to, pairs, at, end, farthest)) return false;
      at = end;
    }
    return true;
  }

  /** Does a path lead from `origin` to the beginning of one of these edges? */
  #reaches(origin: number, pairs: readonly number[], from: number, to: number, farthest: number): boolean {
    this.#follow(origin, farthest);
    let found = false;
    for (let at = from; at < to; at += 2) found ||= this.#seen[pairs[at] as number] === 1;
    this.#forget();
    return found;
  }

  /** Marks and collects all nodes after `origin` whose place is not beyond `farthest`. */
  #follow(origin: number, farthest: number): void {
    const found = this.#found;
    found.length = 0;
    found.push(origin);
    this.#seen[origin] = 1;
    for (let at = 0; at < found.length; at++) {
      for (
        let edge = this.#lastOut[found.items[at] as number] as number;
        edge !== none;
        edge = this.#beforeOut.items[edge] as number
      ) {
        this.#steps++;
        const node = this.#to.items[edge] as number;
        if (this.#seen[node] === 1 || (this.#order[node] as number) > farthest) continue;
        this.#seen[node] = 1;
        found.push(node);
      }
    }
  }

  #forget(): void {
    for (let at = 0; at < this.#found.length; at++) this.#seen[this.#found.items[at] as number] = 0;
  }

  #addAll(pairs: readonly number[]): boolean {
    for (let at = 0; at < pairs.length; at += 2)
      if (!this.#add(pairs[at] as number, pairs[at + 1] as number)) return false;
    return true;
  }

  #removeTo(count: number): void {
    while (this.#from.length > count) {
      this.#lastOut[this.#from.pop()] = this.#beforeOut.pop();
      this.#lastIn[this.#to.pop()] = this.#beforeIn.pop();
    }
  }

  /** False: the edge would close a cycle, and is not added. */
  #add(from: number, to: number): boolean {
    if (from === to) return false;
    if ((this.#order[from] as number) > (this.#order[to] as number) && !this.#reorder(from, to)) return false;
    this.#link(from, to);
    return true;
  }

  #link(from: number, to: number): void {
    const edge = this.#from.length;
    this.#from.push(from);
    this.#to.push(to);
    this.#beforeOut.push(this.#lastOut[from] as number);
    this.#beforeIn.push(this.#lastIn[to] as number);
    this.#lastOut[from] = edge;
    this.#lastIn[to] = edge;
  }

  #reorder(from: number, to: number): boolean {
    const order = this.#order;
    this.#follow(to, order[from] as number);
    const closes = this.#seen[from] === 1;
    const after = closes ? undefined : this.#found.view.slice();
    this.#forget();
    if (after === undefined) return false;
    const before = this.#before(from, order[to] as number);
    const byOrder = (a: number, b: number): number => (order[a] as number) - (order[b] as number);
    const moved = [...before.sort(byOrder), ...after.sort(byOrder)];
    const places = Int32Array.from(moved, (node) => order[node] as number).sort();
    for (let at = 0; at < moved.length; at++) order[moved[at] as number] = places[at] as number;
    return true;
  }

  /** All nodes before `origin` whose place is not before `nearest`. */
  #before(origin: number, nearest: number): Int32Array {
    const found = this.#found;
    found.length = 0;
    found.push(origin);
    this.#seen[origin] = 1;
    for (let at = 0; at < found.length; at++) {
      for (
        let edge = this.#lastIn[found.items[at] as number] as number;
        edge !== none;
        edge = this.#beforeIn.items[edge] as number
      ) {
        this.#steps++;
        const node = this.#from.items[edge] as number;
        if (this.#seen[node] === 1 || (this.#order[node] as number) < nearest) continue;
        this.#seen[node] = 1;
        found.push(node);
      }
    }
    const all = found.view.slice();
    this.#forget();
    return all;
  }
}
