/** The interface of a decider: an algorithm for one kind of model, which answers *valid*, *invalid at* or *pass*. */
import type { Model } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { modelProblem, registerProblem } from '../prepare/formulate.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';
import { type RegisterColumns, type RegisterTable, relevantCalls } from '../prepare/register-columns.ts';
import type { Problem } from '../search/problem.ts';
import { type CollectionSpans, collectionSpans } from './monitors/index.ts';
import { type CollectionCalls, collectionCalls } from './repeated/index.ts';

export interface Conflict {
  /** The position in the partition's events of a completion that can't be linearized. */
  readonly event: number;
  /** False: the history may have no linearization up to an earlier completion either. */
  readonly isFirst: boolean;
}

export interface Work {
  /** How many configurations were examined. */
  readonly configurations: number;
  /** How many were held at a time. Memory grows with this number. */
  readonly mostHeld: number;
}

export type Proof = Work &
  ({ readonly outcome: 'linearizable' } | ({ readonly outcome: 'not-linearizable' } & Conflict));

export interface Decider {
  readonly name: string;
  /** It has already looked for the first conflict, so the general search needn't. */
  readonly locatesItself?: true;
  /** `pass`: it doesn't apply to this partition, or proved nothing within its limits. */
  decide<S>(input: DeciderInput<S>): Proof | 'pass';
}

export const valid = (configurations: number = 0, mostHeld: number = 0): Proof => ({
  outcome: 'linearizable',
  configurations,
  mostHeld,
});

export function invalidAt(event: number, isFirst: boolean, configurations: number = 0): Proof {
  return { outcome: 'not-linearizable', event, isFirst, configurations, mostHeld: 0 };
}

/** For an algorithm that finds the first impossible completion, or -1 if there is none. */
export const exactly = (event: number): Proof => (event === -1 ? valid() : invalidAt(event, true));

/** What all partitions of a history share. */
export interface DeciderContext<S> {
  readonly history: PartitionedHistory;
  readonly model: Model<S>;
  readonly initial: unknown;
  readonly budget: Budget;
  /** Present if the model is decided as a register. */
  readonly registers: RegisterTable | undefined;
}

export interface RegisterCalls {
  readonly columns: RegisterColumns;
  readonly relevant: ReturnType<typeof relevantCalls>;
}

/** One partition. Several deciders need its calls in the same form, so each form is made at most once. */
export class DeciderInput<S> {
  readonly context: DeciderContext<S>;
  readonly partition: Partition;
  /** `null`: not made yet. */
  #distinct: CollectionSpans | undefined | null = null;
  #repeated: CollectionCalls | undefined | null = null;
  #register: RegisterCalls | undefined | null = null;

  constructor(context: DeciderContext<S>, partition: Partition) {
    this.context = context;
    this.partition = partition;
  }

  /** The calls on a collection, if no value is inserted twice. */
  distinctValues(): CollectionSpans | undefined {
    const { history, model } = this.context;
    if (this.#distinct === null)
      this.#distinct = model.collection && collectionSpans(history, this.partition, model.collection.as);
    return this.#distinct;
  }

  /** The calls on a collection, if `distinctValues` has none. */
  repeatedValues(): CollectionCalls | undefined {
    const { history, model } = this.context;
    if (this.distinctValues() !== undefined) return undefined;
    if (this.#repeated === null)
      this.#repeated = model.collection && collectionCalls(history, this.partition, model.collection.as);
    return this.#repeated;
  }

  register(): RegisterCalls | undefined {
    if (this.#register === null) {
      const columns = this.context.registers?.columnsOf(this.partition);
      this.#register = columns && { columns, relevant: relevantCalls(columns, this.partition.completedAt) };
    }
    return this.#register;
  }

  /** The input of a search. That of a register leaves out irrelevant calls, and needs no steps of the model. */
  problem(): Problem {
    const { history, model, initial } = this.context;
    const calls = this.register();
    return calls === undefined
      ? modelProblem(history, this.partition, model, initial)
      : registerProblem(calls.columns, calls.relevant, this.partition);
  }
}
