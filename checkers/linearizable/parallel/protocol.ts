/**
 * The messages between the main thread and the threads that judge keys. Every thread first splits its shard into
 * partitions, which finds all input errors. Only then do the threads judge. Otherwise a violation in one shard could
 * hide an input error in another.
 */

import type { SharedLimits } from '../budget.ts';
import type { HistoryProblem } from '../prepare/calls.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import type { Examined } from '../verdicts.ts';
import type { Shard } from './shards.ts';

/** The options of a check, in a form that can be sent to a thread: the name of the model replaces the model. */
export interface ShardQuestion
  extends Pick<LinearizabilityOptions<unknown>, 'initial' | 'nilReads' | 'failedCas' | 'limits' | 'evidence'> {
  readonly model: string;
}

export interface ShardRequest {
  readonly kind: 'shard';
  readonly shard: Shard;
  readonly question: ShardQuestion;
  readonly shared: SharedLimits;
  /** The slot of this thread in the shared limits. */
  readonly slot: number;
}

export type ToWorker = ShardRequest | { readonly kind: 'judge' };

export type FromWorker =
  /** The thread has split its shard into partitions. */
  | { readonly kind: 'cut'; readonly examined: Examined }
  /** The shard is not a consistent history. The position refers to the whole history. */
  | { readonly kind: 'problem'; readonly problem: HistoryProblem }
  /** The thread has found a violation, and now looks for a counterexample. */
  | { readonly kind: 'violation'; readonly found: LinearizabilityResult }
  | { readonly kind: 'judged'; readonly result: LinearizabilityResult };
