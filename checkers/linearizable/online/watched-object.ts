/**
 * The incremental beam search for one object whose history is still being recorded. Each completion continues the
 * search.
 */
import type { Call, Model } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { contradictsItself } from '../counterexample/contradiction.ts';
import { cutAt } from '../counterexample/excerpt.ts';
import { NEVER } from '../search/problem.ts';
import { type WideningOutcome, WideningSearch } from '../search/widening.ts';
import { GrowingProblem } from './growing-problem.ts';
import { Unobserved } from './unobserved.ts';

export class WatchedObject<S> {
  readonly key: string | undefined;
  /** The memory that the search held when it last checked its budget. */
  bytes = 0;
  readonly #problem: GrowingProblem<S>;
  readonly #search: WideningSearch;
  readonly #unobserved: Unobserved;

  constructor(key: string | undefined, model: Model<S>, initial: unknown, budget: Budget) {
    const problem = new GrowingProblem(model, initial);
    const isImpossible = (event: number): boolean =>
      contradictsItself(cutAt(problem, problem.soFar(), { model, initial, event }), budget);
    this.key = key;
    this.#problem = problem;
    this.#search = new WideningSearch(problem, { budget, isImpossible });
    this.#unobserved = new Unobserved(model.asRegister?.bind(model));
  }

  get configurations(): number {
    return this.#search.configurations;
  }

  get mostHeld(): number {
    return this.#search.mostHeld;
  }

  /**
   * Adds the next invocation in real-time order and returns the operation's number for `complete`. `completed`: a
   * number that grows with the completion time.
   */
  invoke(call: Call, completed: number): number {
    for (const info of this.#unobserved.releasedBy(call)) this.#problem.invoke(info, NEVER);
    return this.#problem.invoke(call, completed);
  }

  /** Adds the next invocation in real-time order, of an operation with an unknown outcome. */
  invokeInfo(call: Call): void {
    for (const info of this.#unobserved.releasedByInfo(call)) this.#problem.invoke(info, NEVER);
  }

  /**
   * Adds a completion and continues the search: does the history still have a linearization? After an outcome other
   * than `linearizable`, don't call this method again.
   */
  complete(operation: number): WideningOutcome {
    this.#problem.complete(operation);
    return this.#search.run();
  }
}
