/** What the check found. Everything in it is plain data. */

import type { Verdict } from '../../core/history/index.ts';
import type { TransactionModel } from '../../core/history/transactions/table.ts';
import type { AnomalyName } from './anomalies.ts';
import type { Findings, Level } from './levels.ts';

/** A transaction that is part of an explanation. */
export interface NamedTransaction {
  /** `T1`, `T2`, … */
  readonly name: string;
  /** `process 3` */
  readonly client: string;
  /** Lines of the file, or indexes of the history: where it began and ended. */
  readonly places: readonly number[];
  /** What it did: `append 3 to x`, `read x → [1, 2]`. */
  readonly operations: readonly string[];
}

/** One transaction must come before another one. */
export interface Step {
  readonly from: number;
  readonly to: number;
  readonly kind: 'write' | 'read' | 'overwrite' | 'client' | 'time' | 'other';
  readonly reason: string;
}

export interface Explanation {
  readonly transactions: readonly NamedTransaction[];
  /**
   * A cycle: the last one leads back to the first transaction. Empty if single operations already show what is wrong.
   */
  readonly steps: readonly Step[];
  readonly conclusion: string;
}

export interface Anomaly {
  readonly name: AnomalyName;
  /** In plain words, with the usual name: `write skew (G2-item)`. */
  readonly title: string;
  /** How many transactions take part in such anomalies. */
  readonly transactions: number;
  /** The weakest levels that forbid it. */
  readonly breaks: readonly Level[];
  readonly explanation: Explanation;
}

export interface IsolationResult {
  readonly verdict: Verdict;
  readonly summary: string;
  readonly model: TransactionModel;
  /** The level that was promised. */
  readonly promised: Level;
  readonly levels: Findings;
  readonly strongest: readonly Level[];
  /** The worst first. */
  readonly anomalies: readonly Anomaly[];
  readonly examined: {
    readonly transactions: number;
    readonly committed: number;
    readonly failed: number;
    readonly unknown: number;
    readonly keys: number;
    readonly operations: number;
  };
  /** What could not be judged, with its line. */
  readonly notes: readonly string[];
}
