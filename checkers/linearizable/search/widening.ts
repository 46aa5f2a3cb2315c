/**
 * Beam search with iterative widening: runs the search with few configurations first. One linearization is enough, and
 * the most promising configurations usually lead to one. With many concurrent operations, this takes a fraction of the
 * time. If no kept configuration is left, the checker first tests whether the last operations contradict each other,
 * which proves a violation. If they don't, the search starts again with more configurations, and finally with all.
 */
import type { Budget } from '../budget.ts';
import type { Problem } from './problem.ts';
import { Search } from './search.ts';

const FIRST_WIDTH = 32;
const SECOND_WIDTH = 1024;

export interface WideningOptions {
  readonly budget: Budget;
  /** How many configurations the first search keeps. Affects the speed only, never the outcome. */
  readonly firstWidth?: number | undefined;
  /** Is it certain that the completion at this position of the problem's events can't be explained? */
  readonly isImpossible: (event: number) => boolean;
}

export type WideningOutcome =
  | { readonly outcome: 'linearizable' }
  | { readonly outcome: 'not-linearizable'; readonly event: number }
  | { readonly outcome: 'exhausted'; readonly reason: 'time' | 'memory' };

export class WideningSearch {
  readonly #problem: Problem;
  readonly #options: WideningOptions;
  #width: number;
  #search: Search;
  /** Configurations that the earlier, narrower searches examined. */
  #configurationsBefore = 0;
  /** Configurations that all searches examined. */
  configurations = 0;
  /** The largest number of configurations that one search held at a time. */
  mostHeld = 0;

  constructor(problem: Problem, options: WideningOptions) {
    this.#problem = problem;
    this.#options = options;
    this.#width = options.firstWidth ?? FIRST_WIDTH;
    this.#search = this.#begin();
  }

  /**
   * Decides all events of the problem. After `linearizable`, the caller may add events to the problem and call `run`
   * again.
   */
  run(): WideningOutcome {
    for (;;) {
      const found = this.#search.run();
      this.configurations = this.#configurationsBefore + found.configurations;
      this.mostHeld = Math.max(this.mostHeld, found.mostHeld);
      if (found.outcome !== 'too-narrow') return found;
      if (this.#options.isImpossible(found.event)) return { outcome: 'not-linearizable', event: found.event };
      this.#width = this.#width < SECOND_WIDTH ? SECOND_WIDTH : Number.POSITIVE_INFINITY;
      this.#configurationsBefore = this.configurations;
      this.#search = this.#begin();
    }
  }

  #begin(): Search {
    return new Search(this.#problem, { budget: this.#options.budget, width: this.#width });
  }
}
