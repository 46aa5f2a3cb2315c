/** The three possible results of a checker. `unknown` always comes with a reason, and never counts as `valid`. */
export type Verdict = 'valid' | 'invalid' | 'unknown';

const severity: Record<Verdict, number> = { valid: 0, unknown: 1, invalid: 2 };

/**
 * Returns the most severe verdict: `invalid` before `unknown` before `valid`. Without any verdict the result is
 * `unknown`.
 */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.length === 0) return 'unknown';
  return verdicts.reduce((worst, next) => (severity[next] > severity[worst] ? next : worst));
}

/** One statement about the run, with the operations, log lines and requests that support it. */
export interface Evidence {
  /** The statement, in one sentence. */
  readonly summary: string;
  /** `violation`: the property was broken. `proof`: it was tested and held. `context`: explains the other evidence. */
  readonly kind: 'violation' | 'proof' | 'context';
  /** Indexes of operations in the history. */
  readonly operations?: readonly number[];
  /** Unchanged lines of node logs, with the node that printed them. */
  readonly logLines?: readonly { readonly node: string; readonly line: string }[];
  /** Positions in `traffic.jsonl` (`TrafficRecord.id`). */
  readonly traffic?: readonly number[];
  /** Other data as plain JSON. Reports show it as a table. */
  readonly data?: Readonly<Record<string, unknown>>;
}

/** The result of one checker. */
export interface CheckResult {
  readonly verdict: Verdict;
  /** The question that the checker answers, in one sentence. */
  readonly question: string;
  /** The answer in one sentence. For `unknown` it contains the reason, for `invalid` the violation. */
  readonly summary: string;
  /** How many operations, requests and so on were examined, by name. If all are 0, the property was never tested. */
  readonly examined: Readonly<Record<string, number>>;
  readonly evidence: readonly Evidence[];
  /** All violations by rule. `evidence` has only the first few of each. */
  readonly violations?: readonly RuleViolations[];
}

/**
 * How often a rule was violated, and by what. A report finds the times of the violations with it, and so the faults
 * that were active.
 */
export interface RuleViolations {
  readonly clause: string;
  readonly count: number;
  /**
   * For each violation, the last operation or request that shows it. The first 1,000; none for a violation that only
   * the final state shows.
   */
  readonly operations: readonly number[];
  readonly traffic: readonly number[];
}

/** The content of `verdict.json`. */
export interface RunVerdict {
  readonly schemaVersion: 1;
  readonly verdict: Verdict;
  readonly summary: string;
  readonly checkers: Readonly<Record<string, CheckResult>>;
  /** Results of checkers whose property the run did not test. Always `unknown`, and not part of the verdict. */
  readonly notExercised?: Readonly<Record<string, CheckResult>>;
}
