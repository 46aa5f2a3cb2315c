/**
 * The options and the result of the linearizability check. Results refer to operations by their `index` in the history.
 */
import type { Verdict } from '../../core/history/index.ts';
import type { CheckLimits } from '../checker.ts';
import type { Model } from '../models/index.ts';
import type { Semantics } from './prepare/semantics.ts';

/** The model, the limits, and how ambiguous results are read. */
export interface LinearizabilityOptions<S> extends Partial<Semantics> {
  readonly model: Model<S>;
  /**
   * The initial state, in the form that the model expects, for example the value of a register. Default: the model's
   * default.
   */
  readonly initial?: unknown;
  /**
   * The meaning of a write that was answered with another value than it was given. `ignore`: the answer only confirms
   * the write. `value`: it is the value that was written. Default: the verdict has to hold for both, or is unknown.
   * `OnlineLinearizability` tries only the first.
   */
  readonly writeAnswers?: 'ignore' | 'value';
  readonly limits: CheckLimits;
  /** `none`: the result has only the verdict and the first impossible operation. Default: `full`. */
  readonly evidence?: 'full' | 'none';
  /**
   * Receives the verdict on a violation before the search for a counterexample begins, because that search can take
   * much longer.
   */
  readonly onViolation?: (found: LinearizabilityResult) => void;
}

/** Why a check of linearizability could not decide. */
export type UnknownReason =
  /** `problem`: the message without the index. */
  | {
      readonly kind: 'invalid-history';
      readonly message: string;
      readonly problem?: string;
      readonly index: number;
      readonly position: number;
    }
  /**
   * The history doesn't say enough: it has no answer that could be wrong, or the verdict depends on an order that it
   * doesn't show.
   */
  | { readonly kind: 'vacuous'; readonly message: string }
  | { readonly kind: 'time-limit' | 'memory-limit'; readonly message: string };

/** One operation of the history, described for a reader. */
export interface NamedCall {
  readonly invocation: number;
  /** Absent when the operation never completed. */
  readonly completion?: number;
  /** The `client` of the operation if it has one, else its process. */
  readonly process: number;
  readonly description: string;
}

/**
 * An order, from the start of the history, that explains everything that completed before the impossible operation did.
 */
export interface PartialLinearization {
  /** The operations, in the order in which they take effect. */
  readonly calls: readonly NamedCall[];
  /** The state after these operations. The impossible operation can't have its result in this state. */
  readonly state: string;
}

/** A counterexample, reduced to the operations that the violation needs. */
export interface MinimalSubHistory {
  /**
   * Operations that contradict each other: no order explains all their results, even if every other operation may take
   * effect at any point of its interval or not at all. If one operation of the core is left out, an order explains the
   * rest.
   */
  readonly core: readonly NamedCall[];
  /**
   * Other operations that a reader needs to follow the core, for example the write of a value that a read of the core
   * returned. The first impossible operation is here if it is not in the core.
   */
  readonly context: readonly NamedCall[];
  /**
   * The checker left out each operation of the core once and found a linearization for the rest. False when its limits
   * ran out first, and sometimes if several clients did more than one operation at the same time.
   */
  readonly verified: boolean;
}

/** A completed read returned a value that only a failed write can have written. */
export interface AbortedRead {
  readonly read: NamedCall;
  readonly write: NamedCall;
}

/** The verdict, with a counterexample if it is `invalid`, and a `reason` if it is `unknown`. */
export interface LinearizabilityResult {
  readonly verdict: Verdict;
  readonly summary: string;
  readonly examined: {
    /** Client operations. An invocation and its completion count as one. */
    readonly operations: number;
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
    /** Completed operations that the order has to explain. */
    readonly constraining: number;
    readonly partitions: number;
    /** Configurations that the search examined. 0 when monitors decided everything. */
    readonly configurations: number;
    /** The largest number of configurations that one search held at a time. */
    readonly mostHeld: number;
  };
  readonly reason?: UnknownReason;
  /** The verdict is unknown because the result of this operation has two meanings: see `writeAnswers`. */
  readonly unclearAnswer?: NamedCall;
  /**
   * The key of the object whose history has no linearization. Absent also if only the order of a client across several
   * keys shows that.
   */
  readonly key?: string;
  /**
   * The operation with the first completion that can't be explained. Everything on its key before this completion has a
   * linearization.
   */
  readonly firstImpossible?: NamedCall;
  /**
   * The check did not confirm that it is the first. It has no linearization, but the mistake may lie in an operation
   * before it or beside it.
   */
  readonly mayNotBeFirst?: true;
  readonly longestPartials?: readonly PartialLinearization[];
  /** Indexes of invocations and completions of `minimal.core` and `minimal.context`, ascending. */
  readonly minimalSubHistory?: readonly number[];
  readonly minimal?: MinimalSubHistory;
  readonly abortedReads?: readonly AbortedRead[];
}
