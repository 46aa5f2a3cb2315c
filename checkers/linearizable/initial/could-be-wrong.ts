/** Tells whether the answers of an object prove anything if its initial state is unknown. */
import type { Model } from '../../models/index.ts';
import { provesSomething } from '../prepare/answers.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../prepare/partitions.ts';
import { NEVER } from '../search/problem.ts';

/**
 * Could an answer have been wrong? A single answer may only show the unknown initial state. It can be wrong only after
 * a write that had completed. Even that is not enough for a counter: some initial count explains every total.
 */
export function couldBeWrong<S>(
  history: PartitionedHistory,
  partition: Partition,
  model: Model<S>,
  isInitialKnown: boolean,
): boolean {
  let answer: number | undefined;
  let changedAt = NEVER;
  for (let local = 0; local < partition.count; local++) {
    const completedAt = partition.completedAt[local] as number;
    if (completedAt === NEVER) continue;
    const call = history.callOf(partition.calls[local] as number);
    if (provesSomething(model, call)) {
      if (isInitialKnown || answer !== undefined) return true;
      answer = local;
    } else if (model.nature?.(call) !== 'read') changedAt = Math.min(changedAt, completedAt);
  }
  return (
    answer !== undefined &&
    model.counting === undefined &&
    changedAt < (invocationPositions(partition)[answer] as number)
  );
}
