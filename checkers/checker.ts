import type { RunEvidence, RunOutline, TrafficRecord } from '../core/evidence/index.ts';
import type { CheckResult } from '../core/history/index.ts';

/** Bounds on a checker's own effort. Past them the verdict is `unknown`, never a guess. */
export interface CheckLimits {
  readonly timeMs: number;
  readonly memoryBytes: number;
}

/** A pure function of evidence to a verdict. */
export interface Checker {
  readonly name: string;
  /** The question it answers, one sentence. */
  readonly question: string;
  /**
   * Which traffic it reads. Absent: none. Records that no checker reads are not kept in memory, and reports don't see
   * them.
   */
  reads?(record: TrafficRecord): boolean;
  /**
   * The same for a checker that can leave out a record because of earlier ones, or by what the target says. The
   * returned function is asked about each record of one run, in their order.
   */
  selects?(run: RunOutline): (record: TrafficRecord) => boolean;
  /**
   * The rules it can find violated, as evidence names them. For each there are golden histories in
   * `test-support/golden/`, good and bad.
   */
  readonly clauses?: readonly string[];
  /**
   * Was the run meant to exercise this property? Absent: always. Where it says no, the checker is still asked, since a
   * violation counts however it came to light, but its `unknown` is set aside instead of spoiling a run that never set
   * out to answer it.
   */
  applies?(evidence: RunEvidence): boolean;
  /**
   * `pipeline` (the default): a property of the pipeline. `run`: how good the test itself was, for example whether its
   * faults had any effect; such a checker can make a verdict `unknown`, but a run in which only such checkers spoke has
   * shown nothing.
   */
  readonly subject?: 'pipeline' | 'run';
  check(evidence: RunEvidence, limits: CheckLimits): CheckResult | Promise<CheckResult>;
}
