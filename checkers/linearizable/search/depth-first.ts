/**
 * Depth-first search with backtracking and memoisation for one linearization (Wing and Gong, "Testing and verifying
 * concurrent objects", 1993, with the cache of Lowe, "Testing for linearizability", 2017, §3).
 *
 * Unlike the search over events (`search.ts`), it follows one configuration only and steps back when no operation can
 * come next. That is much faster if a `Forecast` recognises wrong steps early. It never proves a violation.
 */
import type { Budget } from '../budget.ts';
import { type Problem, READ } from './problem.ts';

/**
 * Tells which steps make a linearization impossible. A wrong forecast can hide a linearization, but never make one up.
 */
export interface Forecast<C> {
  /** What the forecast has to know about the state before the first operation. */
  readonly initial: C;
  /** The same after `call` has taken effect. */
  after(contents: C, call: number): C;
  /**
   * `pending`: operations that can take effect now. All others either have, or are invoked at event `position` or
   * later.
   */
  isTooEarly(call: number, contents: C, pending: readonly number[], position: number): boolean;
}

interface Configuration<C> {
  /** The completion at this event needs one of the `pending` operations. */
  readonly position: number;
  readonly state: number;
  /** In the order of their completions. */
  readonly pending: readonly number[];
  readonly contents: C;
  /** Index in `pending` of the next operation to try. */
  next: number;
}

export class DepthFirstSearch<C> {
  readonly #problem: Problem;
  readonly #forecast: Forecast<C>;
  /** Names of configurations that lead to no linearization. */
  readonly #refuted = new Set<string>();
  #nameBytes = 0;
  /** Operations tried so far. */
  steps = 0;

  constructor(problem: Problem, forecast: Forecast<C>) {
    this.#problem = problem;
    this.#forecast = forecast;
  }

  /** How many configurations it remembers. */
  get held(): number {
    return this.#refuted.size;
  }

  /** True if it finds a linearization. False says nothing about the history. */
  run(mostSteps: number, budget: Budget): boolean {
    const { events, initialStates } = this.#problem;
    const path: Configuration<C>[] = [];
    let reached = this.#advance(0, initialStates[0] as number, [], this.#forecast.initial);
    while (reached.position < events.length) {
      if (!this.#refuted.has(nameOf(reached))) path.push(reached);
      let following: Configuration<C> | undefined;
      while (following === undefined) {
        const last = path.at(-1);
        if (last === undefined || this.steps > mostSteps) return false;
        if ((this.steps & 63) === 0 && budget.exceeded(() => this.#bytes()) !== undefined) return false;
        following = this.#step(last);
        if (following === undefined) this.#refute(path.pop() as Configuration<C>);
      }
      reached = following;
    }
    return true;
  }

  /** Lets the next possible operation take effect. */
  #step(from: Configuration<C>): Configuration<C> | undefined {
    const { actions, space, obliged } = this.#problem;
    const { position, state, pending, contents } = from;
    while (from.next < pending.length) {
      const call = pending[from.next++] as number;
      const action = actions[call] as number;
      if (space.nature(action) === READ || this.#isTried(from, action)) continue;
      this.steps++;
      if (this.#forecast.isTooEarly(call, contents, pending, position)) continue;
      const next = space.next(state, action);
      if (next === -1 || (next === state && obliged[call] === 0)) continue;
      const rest = pending.filter((other) => other !== call && (next === state || !this.#isAnswered(other, next)));
      return this.#advance(position, next, rest, this.#forecast.after(contents, call));
    }
    return undefined;
  }

  /** An operation that does the same and completes earlier was tried before. */
  #isTried({ pending, next }: Configuration<C>, action: number): boolean {
    for (let at = 0; at < next - 1; at++) if (this.#problem.actions[pending[at] as number] === action) return true;
    return false;
  }

  /** A read that fits the state can take effect at once, because it changes nothing. */
  #isAnswered(call: number, state: number): boolean {
    const { actions, space } = this.#problem;
    const action = actions[call] as number;
    return space.nature(action) === READ && space.next(state, action) !== -1;
  }

  /** Passes the events up to the completion of an operation that has not taken effect yet. */
  #advance(from: number, state: number, before: readonly number[], contents: C): Configuration<C> {
    const { events, completedAt, obliged, actions, space } = this.#problem;
    const pending = [...before];
    let position = from;
    for (; position < events.length; position++) {
      const event = events[position] as number;
      const call = event >> 1;
      if ((event & 1) === 1) {
        if (pending.includes(call)) break;
        continue;
      }
      const isIdle = obliged[call] === 0 && space.nature(actions[call] as number) === READ;
      if (!isIdle && !this.#isAnswered(call, state)) pending.push(call);
    }
    pending.sort((a, b) => (completedAt[a] as number) - (completedAt[b] as number) || a - b);
    return { position, state, pending, contents, next: 0 };
  }

  #refute(configuration: Configuration<C>): void {
    const name = nameOf(configuration);
    this.#refuted.add(name);
    this.#nameBytes += name.length + 60;
  }

  #bytes(): number {
    return this.#nameBytes + this.#problem.space.bytes();
  }
}

function nameOf<C>({ position, state, pending }: Configuration<C>): string {
  return `${position} ${state} ${pending.join(' ')}`;
}
