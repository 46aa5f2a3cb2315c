/**
 * A CDCL solver (conflict-driven clause learning) over the order of pairs of operations (Marques-Silva and Sakallah,
 * "GRASP: a search algorithm for propositional satisfiability", 1999). It backjumps, because chronological
 * backtracking tries every order of the calls since the choice that caused a conflict, which had no part in it.
 */
import type { Budget } from '../../budget.ts';
import type { Formula } from './formula.ts';
import { Moments } from './moments.ts';
import { VariableHeap } from './variable-heap.ts';

/**
 * Most conflicts of a long history concern a few neighbours. If more choices than this lie between theirs, the solver
 * takes back only the last one, instead of making all others again (Nadel and Ryvchin, "Chronological backtracking",
 * 2018).
 */
const FAR = 100;
const STEPS_PER_CHECK = 512;
export const BYTES_PER_CLAUSE = 120;
const BYTES_PER_LITERAL = 100;

export class Solver {
  readonly moments: Moments;
  readonly #firsts: readonly number[];
  readonly #heap: VariableHeap;
  /** Literal → 1 if it holds, -1 if its opposite does, else 0. */
  readonly #values: Int8Array;
  /**
   * Literal → the clauses that have it in one of their first two places. Only those need a look when it becomes false.
   */
  readonly #watchers: readonly number[][][];
  /**
   * By variable: how many choices had been made when it got its value, the clause that forced it, and the literal that
   * held last (or -1).
   */
  readonly #levels: Int32Array;
  readonly #reasons: (readonly number[] | undefined)[];
  readonly #last: Int32Array;
  readonly #isSeen: Uint8Array;
  /** The literals that hold, in the order in which they came to. */
  readonly #trail: number[] = [];
  /** Where in the trail each choice stands. */
  readonly #choices: number[] = [];
  /** Learned clauses of one literal. They hold whatever is chosen. */
  readonly #facts: number[] = [];
  #followed = 0;
  #bytes: number;
  #isImpossible = false;
  steps = 0;

  constructor({ firsts, clauses, invokedAt, completedAt }: Formula) {
    const count = firsts.length / 2;
    this.moments = new Moments(invokedAt, completedAt);
    this.#firsts = firsts;
    this.#heap = new VariableHeap(count);
    this.#values = new Int8Array(firsts.length);
    this.#watchers = firsts.map(() => []);
    this.#levels = new Int32Array(count);
    this.#reasons = Array.from({ length: count });
    this.#last = new Int32Array(count).fill(-1);
    this.#isSeen = new Uint8Array(count);
    this.#bytes = clauses.length * BYTES_PER_CLAUSE + firsts.length * BYTES_PER_LITERAL;
    for (const clause of clauses) {
      const [only] = clause;
      if (clause.length > 1) this.#watch(clause);
      else if (only === undefined || this.#values[only] === -1) this.#isImpossible = true;
      else if (this.#values[only] === 0) this.#assign(only, undefined);
    }
  }

  /** True: `moments` has an order. False: there is none. `undefined`: not decided within the limits. */
  solve(mostSteps: number, budget: Budget): boolean | undefined {
    while (!this.#isImpossible) {
      if (this.steps >= mostSteps) return undefined;
      if (this.steps++ % STEPS_PER_CHECK === 0 && budget.exceeded(() => this.#bytes) !== undefined) return undefined;
      const conflict = this.#follow();
      if (conflict === undefined) {
        if (!this.#choose()) return true;
      } else if (this.#choices.length === 0) this.#isImpossible = true;
      else this.#learn(conflict);
    }
    return false;
  }

  /** False if every variable has a value. */
  #choose(): boolean {
    for (let variable = this.#heap.take(); variable !== undefined; variable = this.#heap.take()) {
      const literal = 2 * variable;
      if (this.#values[literal] !== 0) continue;
      const [first, second] = [this.#firsts[literal] as number, this.#firsts[literal + 1] as number];
      const guess = first === -1 || this.moments.prefers(first, second) ? literal : literal + 1;
      this.#choices.push(this.#trail.length);
      this.#assign(this.#last[variable] === -1 ? guess : (this.#last[variable] as number), undefined);
      return true;
    }
    return false;
  }

  #assign(literal: number, reason: readonly number[] | undefined): void {
    this.#values[literal] = 1;
    this.#values[literal ^ 1] = -1;
    this.#levels[literal >> 1] = this.#choices.length;
    this.#reasons[literal >> 1] = reason;
    this.#trail.push(literal);
  }

  #watch(clause: number[]): void {
    this.#watchers[clause[0] as number]?.push(clause);
    this.#watchers[clause[1] as number]?.push(clause);
  }

  /**
   * Draws all conclusions from the literals that hold. Returns a clause of which no literal can hold, if there is one.
   */
  #follow(): readonly number[] | undefined {
    while (this.#followed < this.#trail.length) {
      const literal = this.#trail[this.#followed++] as number;
      const first = this.#firsts[literal] as number;
      const contradicting =
        first === -1 ? undefined : this.moments.choose(first, this.#firsts[literal ^ 1] as number, literal);
      const conflict = contradicting?.map((held) => held ^ 1) ?? this.#lose(literal ^ 1);
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  /** The clauses that counted on this literal need another one. */
  #lose(lost: number): readonly number[] | undefined {
    const values = this.#values;
    const watchers = this.#watchers[lost] as number[][];
    for (let at = watchers.length - 1; at >= 0; at--) {
      const clause = watchers[at] as number[];
      const other = (clause[0] === lost ? clause[1] : clause[0]) as number;
      if (values[other] === 1) continue;
      let spare = 2;
      while (spare < clause.length && values[clause[spare] as number] === -1) spare++;
      if (spare === clause.length) {
        if (values[other] === -1) return clause;
        this.#assign(other, clause);
        continue;
      }
      clause[0] = other;
      clause[1] = clause[spare] as number;
      clause[spare] = lost;
      this.#watchers[clause[1]]?.push(clause);
      watchers[at] = watchers.at(-1) as number[];
      watchers.pop();
    }
    return undefined;
  }

  /** Replaces literals of the conflict by their reasons, until only one of them stems from the last choice. */
  #learn(conflict: readonly number[]): void {
    const [levels, isSeen] = [this.#levels, this.#isSeen];
    const earlier: number[] = [];
    let [open, at, held] = [0, this.#trail.length, -1];
    do {
      for (const literal of held === -1 ? conflict : (this.#reasons[held >> 1] as readonly number[])) {
        const variable = literal >> 1;
        if (literal === held || isSeen[variable] === 1 || levels[variable] === 0) continue;
        isSeen[variable] = 1;
        this.#heap.bump(variable);
        if (levels[variable] === this.#choices.length) open++;
        else earlier.push(literal);
      }
      do held = this.#trail[--at] as number;
      while (isSeen[held >> 1] === 0);
      isSeen[held >> 1] = 0;
    } while (--open > 0);
    const isImplied = (literal: number): boolean =>
      this.#reasons[literal >> 1]?.every((other) => isSeen[other >> 1] === 1 || levels[other >> 1] === 0) === true;
    const needed = earlier
      .filter((literal) => !isImplied(literal))
      .sort((a, b) => (levels[b >> 1] as number) - (levels[a >> 1] as number));
    for (const literal of earlier) isSeen[literal >> 1] = 0;
    const learned = [held ^ 1, ...needed];
    const involved = needed[0] === undefined ? 0 : (levels[needed[0] >> 1] as number);
    this.#keepChoices(this.#choices.length - involved > FAR ? this.#choices.length - 1 : involved);
    for (const fact of this.#facts) if (this.#values[fact] === 0) this.#assign(fact, []);
    if (needed.length === 0) this.#facts.push(held ^ 1);
    if (needed.length > 0) this.#watch(learned);
    this.#assign(held ^ 1, learned);
    this.#bytes += BYTES_PER_CLAUSE + 8 * learned.length;
    this.#heap.decay();
  }

  #keepChoices(count: number): void {
    this.#followed = this.#choices[count] as number;
    this.#choices.length = count;
    while (this.#trail.length > this.#followed) {
      const literal = this.#trail.pop() as number;
      this.moments.undo(literal);
      this.#values[literal] = 0;
      this.#values[literal ^ 1] = 0;
      this.#last[literal >> 1] = literal;
      this.#heap.insert(literal >> 1);
    }
  }
}
