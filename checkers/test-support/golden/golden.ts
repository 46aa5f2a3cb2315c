/**
 * Golden evidence for one checker. For each rule there is evidence that breaks this rule and no other, and legal
 * evidence that comes close to breaking it. There is also evidence that shows nothing.
 */
import type { RunEvidence } from '../../../core/evidence/index.ts';

export interface Golden<Clause extends string = string> {
  readonly clauses: Readonly<Record<Clause, GoldenClause<Clause>>>;
  /** Evidence whose verdict is `unknown`. Each key is the part of the summary that says what was missing. */
  readonly vacuous: Readonly<Record<string, RunEvidence>>;
}

export interface GoldenClause<Clause extends string = string> {
  readonly broken: RunEvidence;
  /** Other rules that this evidence must also break, because they can't hold when this rule is broken. */
  readonly follows?: readonly Clause[];
  /** Evidence that is close to a violation, but `valid`. Each key says what makes it legal. */
  readonly legal: Readonly<Record<string, RunEvidence>>;
}
