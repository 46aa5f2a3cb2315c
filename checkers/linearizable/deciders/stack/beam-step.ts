/**
 * The step of the beam search: the likely ways in which a hypothesis can explain one more pop (see `beam-state.ts`).
 *
 * A push and a pop that overlap fit anywhere. Otherwise the value lies on the stack from the deadline of the push to
 * the invocation of the pop. Each push that falls wholly into this time lies above it, so a pop that is still open has
 * to remove it first. That can make the time longer. All other pushes that completed in it lie below the value.
 */

import { type BeamPair, type Hypothesis, isFork, type Layer, LOST, layer, stacked } from './beam-state.ts';
import { EMPTY, type StackCalls } from './calls.ts';

/** What it costs to spend a call that need not have taken effect, and to need one that the history doesn't have. */
export const SPENT_CALL_PENALTY = 3;
export const MISSING_CALL_PENALTY = 10;
/** What a choice costs that is rarely the right one. */
const UNUSUAL = 0.1;
/** How far below the top a pop looks for its value. */
const MOST_DEPTH = 80;
/** How many values may be in the way of a pop that found the stack empty. Each takes a level of recursion. */
const MOST_EMPTIED = 1_000;
/** How many ways to remove values one hypothesis tries in all. After that it takes the first for each value. */
const MOST_WAYS = 40;

/** The calls that were invoked before the pop completed. */
export interface OpenCalls {
  /** Value → its calls that complete later, in the order of their completions. */
  readonly pushes: ReadonlyMap<number, readonly number[]>;
  readonly pops: ReadonlyMap<number, readonly number[]>;
  /** The invocations of the pops with an unknown result. */
  readonly lostPops: readonly number[];
  /** Value → how many of its pushes never completed. */
  readonly lostPushes: ReadonlyMap<number, number>;
}

/** A value is removed. From `start` to `end` it lay on the stack, above `below`. */
interface Removal {
  readonly hypothesis: Hypothesis;
  readonly below: Hypothesis['stack'];
  readonly start: number;
  readonly end: number;
  /** The outermost comes first. */
  readonly pairs: readonly BeamPair[];
}

export class BeamStep {
  readonly #calls: StackCalls;
  readonly #pop: number;
  readonly #open: OpenCalls;
  readonly #add: (hypothesis: Hypothesis) => void;
  #waysLeft = 0;
  /** Hypotheses that cost more are of no interest. */
  mostCost = Number.POSITIVE_INFINITY;

  constructor(calls: StackCalls, pop: number, open: OpenCalls, add: (hypothesis: Hypothesis) => void) {
    this.#calls = calls;
    this.#pop = pop;
    this.#open = open;
    this.#add = add;
  }

  extend(hypothesis: Hypothesis): void {
    const pop = this.#pop;
    const { kinds, values, invoked, completed } = this.#calls;
    if (hypothesis.early.includes(pop)) {
      this.#add({ ...hypothesis, early: hypothesis.early.filter((call) => call !== pop) });
      return;
    }
    this.#waysLeft = MOST_WAYS;
    const [value, end] = [values[pop] as number, invoked[pop] as number];
    const above: Layer[] = [];
    /** Where in `above` the pushes of the value lie that overlap the pop. */
    const overlapping: number[] = [];
    for (let rest = hypothesis.stack; above.length < (kinds[pop] === EMPTY ? MOST_EMPTIED : MOST_DEPTH);) {
      while (isFork(rest)) rest = rest.branches[0]?.stack;
      if (rest === undefined) break;
      const { push, deadline, below } = rest;
      if (values[push] === value && (completed[push] as number) < end) {
        this.#uncover(above, above.length - 1, {
          hypothesis,
          below,
          start: deadline,
          end,
          pairs: [{ push, pop, deadline }],
        });
        break;
      }
      if (values[push] === value) overlapping.push(above.length);
      above.push(rest);
      rest = below;
    }
    if (kinds[pop] === EMPTY)
      this.#uncover(above, above.length - 1, { hypothesis, below: undefined, start: -1, end, pairs: [] });
    else if (overlapping.length === 0) this.#takeUnpushed(hypothesis, value);
    else this.#takeOverlapping(hypothesis, above, overlapping);
  }

  /**
   * The push that completed first is mostly the least useful later. But it can lie deeper than one that was invoked
   * after it, so that is tried too.
   */
  #takeOverlapping(hypothesis: Hypothesis, above: readonly Layer[], places: readonly number[]): void {
    const { invoked } = this.#calls;
    const pop = this.#pop;
    let latest = -1;
    for (const at of places.toReversed()) {
      const { push, below } = above[at] as Layer;
      if ((invoked[push] as number) < latest) continue;
      const cost = hypothesis.cost + (latest === -1 ? 0 : UNUSUAL);
      this.#finish(
        { ...hypothesis, cost, stack: stacked(above.slice(0, at), below) },
        [{ push, pop }],
        invoked[pop] as number,
      );
      latest = invoked[push] as number;
    }
  }

  #takeUnpushed(hypothesis: Hypothesis, value: number): void {
    const { early, lostPushes, cost } = hypothesis;
    const pop = this.#pop;
    const push = this.#open.pushes.get(value)?.find((call) => !early.includes(call));
    if (push !== undefined) {
      this.#finish({ ...hypothesis, early: [...early, push] }, [{ push, pop }], 0);
      return;
    }
    const isLeft = lostPushes.filter((one) => one === value).length < (this.#open.lostPushes.get(value) ?? 0);
    if (isLeft)
      this.#finish(
        { ...hypothesis, lostPushes: [...lostPushes, value], cost: cost + SPENT_CALL_PENALTY },
        [{ push: LOST, pop }],
        0,
      );
    else this.#finish({ ...hypothesis, cost: cost + MISSING_CALL_PENALTY }, [], 0);
  }

  /** Goes up through the layers `above` the removed value, from the one at `from`. */
  #uncover(above: readonly Layer[], from: number, removal: Removal): void {
    const { hypothesis, start, end, pairs } = removal;
    if (hypothesis.cost > this.mostCost) return;
    let { below } = removal;
    for (let at = from; at >= 0; at--) {
      const { push, deadline } = above[at] as Layer;
      if (deadline < end && (this.#calls.invoked[push] as number) > start) {
        for (const next of this.#withoutLayer(above[at] as Layer, { ...removal, below })) {
          this.#uncover(above, at - 1, next);
          if (--this.#waysLeft <= 0) break;
        }
        return;
      }
      below = layer(push, deadline < end ? Math.min(start, deadline) : deadline, below);
    }
    this.#finish({ ...hypothesis, stack: below }, pairs.toReversed(), end);
  }

  /** The ways to remove a value that is in the way. */
  #withoutLayer({ push, deadline }: Layer, removal: Removal): readonly Removal[] {
    const { values, invoked, completed } = this.#calls;
    const { hypothesis, pairs } = removal;
    const ways: Removal[] = [];
    const add = (pop: number, invocation: number, changes: Partial<Hypothesis>): void => {
      const overlaps = invocation < (completed[push] as number);
      const end = overlaps ? removal.end : Math.max(removal.end, invocation);
      if (end >= (ways.at(-1)?.end ?? Number.POSITIVE_INFINITY) && pop !== LOST) return;
      const pair = overlaps && pop !== LOST ? { push, pop } : { push, pop, deadline };
      ways.push({ ...removal, hypothesis: { ...hypothesis, ...changes }, end, pairs: [...pairs, pair] });
    };
    for (const pop of this.#open.pops.get(values[push] as number) ?? []) {
      if (!hypothesis.early.includes(pop)) add(pop, invoked[pop] as number, { early: [...hypothesis.early, pop] });
    }
    if (ways.at(-1)?.end === removal.end) return ways;
    const lost = this.#open.lostPops[hypothesis.lostPops];
    if (lost === undefined)
      return [...ways, { ...removal, hypothesis: { ...hypothesis, cost: hypothesis.cost + MISSING_CALL_PENALTY } }];
    add(LOST, lost, { lostPops: hypothesis.lostPops + 1, cost: hypothesis.cost + SPENT_CALL_PENALTY });
    return ways;
  }

  #finish(hypothesis: Hypothesis, pairs: readonly BeamPair[], end: number): void {
    this.#add({
      ...hypothesis,
      steps: { position: this.#calls.completed[this.#pop] as number, pairs, end, before: hypothesis.steps },
    });
  }
}
