/**
 * Measures how far a guess of pairs is from an explanation. With its pairs, a history is like one of distinct values, so the rule of
 * `monitors/lifo.ts` applies: where cores overlap, one of their values must be able to lie below all others. Unlike the monitor, this goes on after a
 * conflict. It leaves out the value that comes closest, and adds up how much was missing.
 */
import { NEVER } from '../problem.ts';
import type { Span } from './collection-calls.ts';
import type { StackPairs } from './stack-pairs.ts';

export interface Misfit {
  /** 0 if the pairs explain the events before the horizon. */
  readonly size: number;
  /** Calls that take part in a conflict. */
  readonly suspects: readonly number[];
  /** The placed pops with an unknown result that remove a value, in the order of their moments. */
  readonly spent: readonly number[];
}

/** What a value adds that lies on the stack while a pop finds it empty. */
const IN_THE_WAY = 0.7;

export class StackMisfit {
  readonly #pairs: StackPairs;
  readonly #empties: readonly Span[];
  /** The pushes that certainly happened, in the order of their completions. */
  readonly #pushes: Int32Array;
  /** In the order of their invocations. */
  readonly unknownPops: readonly number[];
  /** Pop → the position from which it can take effect. */
  readonly earliest: Int32Array;
  /** Push → the end of its core and of its reach. */
  readonly #coreEnds: Int32Array;
  readonly #reachEnds: Int32Array;
  /** The pushes that have a core. */
  readonly #cores: Int32Array;
  #size = 0;
  #suspects: number[] = [];
  /** Changes from one measure to the next, so that different values of a conflict become suspects. */
  #turn = 0;

  constructor(pairs: StackPairs, empties: readonly Span[]) {
    const { count, isPush, completed } = pairs;
    const calls = Array.from({ length: count }, (_, call) => call);
    this.#pairs = pairs;
    this.#empties = empties;
    this.#pushes = Int32Array.from(calls.filter((call) => isPush[call] === 1 && completed[call] !== NEVER)).sort(
      (a, b) => (completed[a] as number) - (completed[b] as number),
    );
    this.unknownPops = calls.filter((call) => pairs.isUnknownPop(call));
    this.earliest = pairs.invoked.slice();
    this.#coreEnds = new Int32Array(count);
    this.#reachEnds = new Int32Array(count);
    this.#cores = new Int32Array(this.#pushes.length);
  }

  /** Judges the calls that completed before the position `horizon`. */
  measure(horizon: number): Misfit {
    this.#pairs.pairUp();
    this.#size = 0;
    this.#suspects = [];
    this.#turn++;
    this.#measureStrays(horizon);
    const spent = this.#spendUnknownPops();
    const count = this.#findCores(horizon);
    this.#measureEmpties(count, horizon);
    this.#peel(count);
    return { size: this.#size, suspects: this.#suspects, spent };
  }

  #measureStrays(horizon: number): void {
    const { strays, partners, invoked, completed, span } = this.#pairs;
    for (const pop of strays) {
      const push = partners[pop] as number;
      const missing = (push === -1 ? horizon : (invoked[push] as number)) - (completed[pop] as number);
      if (missing <= 0) continue;
      this.#size += 1 + Math.log(1 + missing / span);
      this.#suspects.push(pop);
    }
  }

  /** Pops with an unknown result differ only in their invocations. So the first value to be removed gets the earliest, and so on. */
  #spendUnknownPops(): readonly number[] {
    const { partners, completed, moments, invoked } = this.#pairs;
    const spent = this.unknownPops
      .filter((pop) => partners[pop] !== -1 && completed[partners[pop] as number] !== NEVER)
      .sort((a, b) => (moments[a] as number) - (moments[b] as number));
    for (const [rank, pop] of spent.entries()) this.earliest[pop] = invoked[this.unknownPops[rank] as number] as number;
    return spent;
  }

  /** Returns their number. A push and a pop that overlap have no core: they fit anywhere. */
  #findCores(horizon: number): number {
    const { partners, completed } = this.#pairs;
    const pushes = this.#pushes;
    let count = 0;
    for (let at = 0; at < pushes.length; at++) {
      const push = pushes[at] as number;
      if ((completed[push] as number) >= horizon) break;
      const pop = partners[push] as number;
      const end = pop === -1 ? horizon : Math.min(horizon, this.earliest[pop] as number);
      if (end < (completed[push] as number)) continue;
      this.#coreEnds[push] = end;
      this.#reachEnds[push] = pop === -1 ? NEVER : (completed[pop] as number);
      this.#cores[count++] = push;
    }
    return count;
  }

  /** Empty pops are in the order of their invocations, like cores in that of their beginnings. So one pass finds those that cores cover. */
  #measureEmpties(count: number, horizon: number): void {
    const { completed } = this.#pairs;
    let next = 0;
    let coveredUntil = -1;
    let counted = -1;
    for (const empty of this.#empties) {
      if (empty.completed >= horizon) continue;
      for (; next < count; next++) {
        const push = this.#cores[next] as number;
        if ((completed[push] as number) > Math.max(coveredUntil, empty.invoked)) break;
        coveredUntil = Math.max(coveredUntil, this.#coreEnds[push] as number);
      }
      if (coveredUntil < empty.completed || empty.invoked <= counted) continue;
      counted = this.#measureCovered(empty, count);
    }
  }

  /** Counts the values on the stack where they are fewest during this pop, and returns that position. */
  #measureCovered({ invoked, completed }: Span, count: number): number {
    const begins = this.#pairs.completed;
    const near = this.#cores
      .subarray(0, count)
      .filter((push) => (begins[push] as number) < completed && (this.#coreEnds[push] as number) > invoked);
    let fewest = near;
    let where = invoked;
    for (const position of [invoked, ...near.map((push) => this.#coreEnds[push] as number).filter((end) => end < completed)]) {
      const held = near.filter((push) => (begins[push] as number) <= position && (this.#coreEnds[push] as number) > position);
      if (held.length <= fewest.length) [fewest, where] = [held, position];
    }
    this.#size += IN_THE_WAY * fewest.length;
    this.#suspects.push(fewest[this.#turn % fewest.length] as number);
    return where;
  }

  /** Splits the cores into parts that overlap, and takes the lowest values out of each part, until nothing is left. */
  #peel(count: number): void {
    const { completed } = this.#pairs;
    const [cores, coreEnds] = [this.#cores, this.#coreEnds];
    const left = [0, count];
    while (left.length > 0) {
      const end = left.pop() as number;
      for (let from = left.pop() as number, to = from; from < end; from = to) {
        let last = cores[to++] as number;
        for (; to < end && (completed[cores[to] as number] as number) < (coreEnds[last] as number); to++) {
          if ((coreEnds[cores[to] as number] as number) > (coreEnds[last] as number)) last = cores[to] as number;
        }
        if (to > from + 1) left.push(from, this.#takeLowest(from, to, last));
      }
    }
  }

  /** Moves the other cores of a part to its front, and returns where they end. `last`: the core that ends last. */
  #takeLowest(from: number, to: number, last: number): number {
    const { invoked, completed, span } = this.#pairs;
    const [cores, reachEnds] = [this.#cores, this.#reachEnds];
    const first = cores[from] as number;
    const [begin, end] = [completed[first] as number, this.#coreEnds[last] as number];
    let kept = from;
    let closest = from;
    let least = Number.POSITIVE_INFINITY;
    for (let at = from; at < to; at++) {
      const push = cores[at] as number;
      const missing = Math.max(0, (invoked[push] as number) - begin) + Math.max(0, end - (reachEnds[push] as number));
      if (missing === 0) continue;
      if (missing < least) [least, closest] = [missing, kept];
      cores[kept++] = push;
    }
    if (kept < to) return kept;
    this.#size += (1 + Math.log(1 + (4 * least) / span)) / 2;
    const some = (among: number): number => cores[from + ((this.#turn * 7) % Math.min(among, to - from))] as number;
    this.#suspects.push(first, last, cores[closest] as number, some(6), some(to - from));
    cores.copyWithin(closest, closest + 1, to);
    return to - 1;
  }
}
