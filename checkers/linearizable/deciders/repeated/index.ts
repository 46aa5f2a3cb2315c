/** Decides collections in which a value can be inserted several times. */
import type { CollectionOrder } from '../../../models/index.ts';
import type { Budget } from '../../budget.ts';
import type { Partition } from '../../prepare/partitions.ts';
import { bagExplained } from './bag.ts';
import type { CollectionCalls } from './collection-calls.ts';
import { type Explained, firstUnexplained, type Unexplained } from './first-unexplained.ts';
import { queueExplained } from './queue.ts';

const deciders: Readonly<Partial<Record<CollectionOrder, (calls: CollectionCalls, end: number, budget: Budget) => Explained>>> = {
  fifo: queueExplained,
  any: bagExplained,
};

export function collectionConflict(calls: CollectionCalls, order: CollectionOrder, partition: Partition, budget: Budget): Unexplained {
  const explained = deciders[order];
  if (explained === undefined) return { event: undefined, isFirst: false, steps: 0 };
  return firstUnexplained(partition, (end) => explained(calls, end, budget));
}

export { stackConflict } from '../stack/conflict.ts';
export { miscount } from './bag-counts.ts';
export { type CollectionCalls, collectionCalls } from './collection-calls.ts';
