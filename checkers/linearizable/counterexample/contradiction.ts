/**
 * Finds the last operations that contradict each other, by searching ever larger excerpts. They prove that a history
 * has no linearization, whatever happened before them, so a long history needs no complete search. To find them, the
 * checker asks *questions*: does this part of the history have a linearization?
 */
import { type Budget, countedBudget, eitherBudget, unlimited } from '../budget.ts';
import { ask, type Cut, type Excerpt, excerpt } from './excerpt.ts';

/** The limit for one question, in units of 512 search steps. */
export const QUESTION_STEPS = 400;
/**
 * The limit for all questions about one violation, in the same unit. When it is reached, the evidence stays as it is.
 */
const TOTAL_STEPS = 8_000;
/** Preparing a question with this many calls takes about as long as one unit. */
const CALLS_PER_STEP = 100;

/**
 * Limits the work for all questions together, so that finding evidence can't take much longer than finding the verdict.
 */
export class QuestionBudget {
  #steps: number;
  readonly #within: Budget;

  constructor(steps = TOTAL_STEPS, within: Budget = unlimited) {
    this.#steps = steps;
    this.#within = within;
  }

  get exhausted(): boolean {
    return this.#steps <= 0 || this.#within.exceeded(() => 0) !== undefined;
  }

  budget({ locals }: Excerpt): Budget {
    this.#steps -= locals.length / CALLS_PER_STEP;
    const budget = eitherBudget(countedBudget(Math.min(QUESTION_STEPS, this.#steps)), this.#within);
    return {
      exceeded: (bytes) => {
        this.#steps--;
        return budget.exceeded(bytes);
      },
    };
  }
}

/**
 * The limit for `contradictsItself`, in the same unit. It is low because most contradictions show at once. For the
 * others, a search with more configurations is faster.
 */
const CERTAINTY_STEPS = 200;

/**
 * Do the last operations before the cut contradict each other, whatever happened before? Then the completion at the cut
 * is impossible.
 */
export function contradictsItself<S>(cut: Cut<S>, within: Budget): boolean {
  return recentContradiction(cut, new QuestionBudget(CERTAINTY_STEPS, within)) !== undefined;
}

export interface Contradiction {
  readonly questions: QuestionBudget;
  /** The operations that contradict each other. */
  readonly required: readonly number[];
  /** All operations that overlap the span of the required ones. */
  readonly nearby: readonly number[];
}

/** Takes the last completed operations, twice as many each time, until they contradict each other. */
export function recentContradiction<S>(cut: Cut<S>, questions = new QuestionBudget()): Contradiction | undefined {
  const completed: number[] = [];
  for (let position = cut.event; position >= 0; position--) {
    if (((cut.partition.events[position] as number) & 1) === 1)
      completed.push((cut.partition.events[position] as number) >> 1);
  }
  for (let size = 1; !questions.exhausted; size *= 2) {
    const required = completed.slice(0, size);
    const nearby = overlapping(cut, required);
    const question = excerpt(cut, new Set(required), nearby);
    const answer = ask(question, questions.budget(question));
    if (answer === 'contradiction') return { questions, required, nearby };
    if (size >= completed.length) return undefined;
  }
  return undefined;
}

/** All calls that overlap the span of the required ones, in ascending order. */
function overlapping<S>({ partition, invokedAt, event }: Cut<S>, required: readonly number[]): number[] {
  const start = required.reduce((least, local) => Math.min(least, invokedAt[local] as number), event);
  const found: number[] = [];
  for (let local = 0; local < partition.count && (invokedAt[local] as number) < event; local++) {
    if ((partition.completedAt[local] as number) >= start) found.push(local);
  }
  return found;
}
