/**
 * A formula in conjunctive normal form that an order of calls must satisfy: in each clause, at least one literal must
 * hold. A literal is `2 × variable`, or that plus 1 for its opposite. A variable says that one call comes before
 * another, or stands for nothing but itself.
 */

/** Literals that real time has decided. `literal ^ 1` is the opposite of these too. */
export const TRUE = -2;
export const FALSE = -1;

export class Formula {
  readonly invokedAt: Int32Array;
  readonly completedAt: Int32Array;
  /** Literal → the call that comes first if it holds, or -1. The other call is that of the opposite literal. */
  readonly firsts: number[] = [];
  readonly clauses: number[][] = [];
  readonly #pairs = new Map<number, number>();

  /** The arguments are positions of events. */
  constructor(invokedAt: Int32Array, completedAt: Int32Array) {
    this.invokedAt = invokedAt;
    this.completedAt = completedAt;
  }

  /** A new variable. */
  free(): number {
    return this.firsts.push(-1, -1) - 2;
  }

  before(first: number, second: number): number {
    if (first > second) return this.before(second, first) ^ 1;
    if ((this.completedAt[first] as number) < (this.invokedAt[second] as number)) return TRUE;
    if ((this.completedAt[second] as number) < (this.invokedAt[first] as number)) return FALSE;
    const pair = first * this.invokedAt.length + second;
    let literal = this.#pairs.get(pair);
    if (literal === undefined) {
      literal = this.firsts.push(first, second) - 2;
      this.#pairs.set(pair, literal);
    }
    return literal;
  }

  require(...literals: readonly number[]): void {
    if (!literals.includes(TRUE)) this.clauses.push([...new Set(literals)].filter((literal) => literal !== FALSE));
  }
}
