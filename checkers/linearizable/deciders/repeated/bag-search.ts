/**
 * A backtracking search with greedy matching, for bags in which a value can be inserted several times.
 *
 * The removals that found the bag empty need moments at which it was empty. The search chooses these moments, one after
 * another. Everything that completed before such a moment took effect before it, in pairs of an insertion and a removal
 * of the same value. If a call of a pair lacks a partner that completed, it takes one that was invoked: the one that
 * completes first, because the others can wait longer.
 */
import type { Budget } from '../../budget.ts';
import { NEVER } from '../../search/problem.ts';
import { miscount } from './bag-counts.ts';
import type { CollectionCalls, Span, ValueSpan } from './collection-calls.ts';
import { WaitingCalls } from './waiting-calls.ts';

/** What took effect before a moment at which the bag was empty, and after the previous one. */
interface Stretch {
  readonly insertions: readonly number[];
  readonly removals: readonly number[];
  readonly empties: readonly number[];
  readonly unknown: number;
}

interface Step {
  readonly name: string;
  /** Index in `#moments` of the next moment to try. */
  next: number;
  readonly before: Stretch | undefined;
}

export class BagSearch {
  readonly #insertions: WaitingCalls<ValueSpan>;
  readonly #removals: WaitingCalls<ValueSpan>;
  readonly #empties: WaitingCalls<Span>;
  readonly #unknown: readonly number[];
  readonly #valueCount: number;
  #unknownUsed = 0;
  /** All invocations, in ascending order. The bag can be empty just after one of them, or else it can be so later. */
  readonly #moments: Int32Array;
  readonly #refuted = new Set<string>();
  #nameBytes = 0;
  steps = 0;
  /** The latest moment that was tried. */
  reached = 0;

  constructor({ valueCount, insertions, removals, empties, unknownRemovals }: CollectionCalls) {
    this.#insertions = new WaitingCalls(insertions);
    this.#removals = new WaitingCalls(removals);
    this.#empties = new WaitingCalls(empties);
    this.#unknown = unknownRemovals;
    this.#valueCount = valueCount;
    const invoked = [insertions, removals, empties].flatMap((calls) => calls.map((call) => call.invoked));
    this.#moments = Int32Array.from([...invoked, ...unknownRemovals]).sort();
  }

  /** Is there a linearization? `undefined`: not decided within the limits. */
  run(mostSteps: number, budget: Budget): boolean | undefined {
    const path: Step[] = [{ name: '', next: 0, before: undefined }];
    for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
      if (this.steps >= mostSteps || budget.exceeded(() => this.#nameBytes) !== undefined) return undefined;
      const deadline = this.#empties.deadline;
      if (deadline === NEVER && miscount(this.#rest()) === -1) return true;
      const stretch = deadline === NEVER ? undefined : this.#nextStretch(last, deadline);
      if (stretch === undefined) {
        this.#refuted.add(last.name);
        this.#nameBytes += 2 * last.name.length + 60;
        if (last.before !== undefined) this.#takeBack(last.before);
        path.pop();
        continue;
      }
      this.#take(stretch);
      const name = `${this.#unknownUsed};${this.#insertions.name()};${this.#removals.name()};${this.#empties.name()}`;
      if (this.#refuted.has(name)) this.#takeBack(stretch);
      else path.push({ name, next: last.next - 1, before: stretch });
    }
    return false;
  }

  #nextStretch(step: Step, deadline: number): Stretch | undefined {
    const { invoked } = this.#empties.calls[this.#empties.first] as Span;
    while (step.next < this.#moments.length) {
      const moment = this.#moments[step.next] as number;
      if (moment >= deadline) return undefined;
      step.next++;
      if (moment < invoked) continue;
      this.steps++;
      this.reached = Math.max(this.reached, moment);
      const stretch = this.#stretchBefore(moment);
      if (stretch !== undefined) return stretch;
    }
    return undefined;
  }

  /** `undefined` if the bag can't be empty at this moment. */
  #stretchBefore(moment: number): Stretch | undefined {
    const insertions: number[] = [];
    const removals: number[] = [];
    const inserted = byValue(this.#insertions, moment);
    const removed = byValue(this.#removals, moment);
    let unknown = 0;
    for (const [value, removing] of removed) {
      const waiting = inserted.get(value) ?? [];
      for (const removal of removing.splice(0, completedBefore(this.#removals, removing, moment))) {
        const { completed } = this.#removals.calls[removal] as ValueSpan;
        const at = waiting.findIndex(
          (insertion) => (this.#insertions.calls[insertion] as ValueSpan).invoked < completed,
        );
        if (at === -1) return undefined;
        insertions.push(...waiting.splice(at, 1));
        removals.push(removal);
      }
    }
    for (const [value, waiting] of inserted) {
      const count = completedBefore(this.#insertions, waiting, moment);
      const partners = (removed.get(value) ?? []).slice(0, count);
      for (const insertion of waiting.slice(0, count)) insertions.push(insertion);
      for (const partner of partners) removals.push(partner);
      unknown += count - partners.length;
    }
    if (unknown > 0 && (this.#unknown[this.#unknownUsed + unknown - 1] ?? NEVER) > moment) return undefined;
    return { insertions, removals, empties: [...this.#empties.invokedBefore(moment + 1)], unknown };
  }

  #take({ insertions, removals, empties, unknown }: Stretch): void {
    for (const call of insertions) this.#insertions.take(call);
    for (const call of removals) this.#removals.take(call);
    for (const call of empties) this.#empties.take(call);
    this.#unknownUsed += unknown;
  }

  #takeBack({ insertions, removals, empties, unknown }: Stretch): void {
    for (const call of insertions) this.#insertions.takeBack(call);
    for (const call of removals) this.#removals.takeBack(call);
    for (const call of empties) this.#empties.takeBack(call);
    this.#unknownUsed -= unknown;
  }

  #rest(): CollectionCalls {
    const rest = (calls: WaitingCalls<ValueSpan>): ValueSpan[] => calls.calls.filter((_, call) => !calls.isDone(call));
    return {
      valueCount: this.#valueCount,
      insertions: rest(this.#insertions),
      removals: rest(this.#removals),
      empties: [],
      unknownRemovals: [],
    };
  }
}

/** Value → the calls that can take effect before this moment, in the order of their completions. */
function byValue(calls: WaitingCalls<ValueSpan>, moment: number): Map<number, number[]> {
  const found = new Map<number, number[]>();
  for (const waiting of [calls.invokedBefore(moment + 1), calls.openBefore(moment + 1)]) {
    for (const call of waiting) {
      const { value } = calls.calls[call] as ValueSpan;
      const same = found.get(value);
      if (same === undefined) found.set(value, [call]);
      else same.push(call);
    }
  }
  return found;
}

/** How many of these calls completed before this moment. */
function completedBefore(calls: WaitingCalls<ValueSpan>, waiting: readonly number[], moment: number): number {
  const count = waiting.findIndex((call) => (calls.calls[call] as ValueSpan).completed > moment);
  return count === -1 ? waiting.length : count;
}
