/** The settings of a check, as its worker thread gets them. */
import { type ModelName, models } from '../../../checkers/index.ts';
import type { HistoryFormat } from '../../../core/formats/index.ts';
import type { TransactionModel } from '../../../core/history/transactions/table.ts';

export const modelNames = Object.keys(models) as readonly ModelName[];
export const transactionModels = ['list-append', 'rw-register'] as const satisfies readonly TransactionModel[];
export const formats = ['jsonl', 'edn', 'jepsen-log'] as const satisfies readonly HistoryFormat[];

export const orders = ['recorded', 'times'] as const;
/**
 * What decides the order of the operations where times go backwards: the index or the lines (`recorded`), or the times.
 */
export type GivenOrder = (typeof orders)[number];

export const partitionings = ['key', 'tuple', 'none'] as const;
export type Partitioning = (typeof partitionings)[number];

/** The settings of a check, as plain data that can be sent to another thread. */
export interface CheckSettings {
  readonly model: ModelName;
  /** The state before the first operation. Absent: the model's own. */
  readonly initial?: unknown;
  /** The initial state is unknown, and may differ by key. */
  readonly anyInitial?: true;
  /** Key → its initial state. */
  readonly initialByKey?: Readonly<Record<string, unknown>>;
  /** A read of `null` found no value (`value`), or says nothing (`any`). */
  readonly nilReads: 'any' | 'value';
  /** A failed compare-and-set never happened (`ignore`), or found another value (`observe`). */
  readonly failedCas: 'ignore' | 'observe';
  /** Absent: the verdict has to hold for both meanings. */
  readonly writeAnswers?: 'ignore' | 'value';
  /** Absent: by key. If the reads show that values are pairs of a key and a value, by the key in the pair. */
  readonly partition?: Partitioning;
  /** Absent: the file decides. If it has two orders, the verdict has to hold under both. */
  readonly order?: GivenOrder;
  readonly timeMs: number;
  readonly memoryBytes: number;
  /** Number of threads that share the keys. Absent: one per processor, but only if the check takes long. */
  readonly workers?: number;
}
