/**
 * Depth-first search for a history in which several clients did more than one operation at the same time: first each
 * object alone, then all together.
 */
import { type Model, sameValue } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { provesSomething } from '../prepare/answers.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';
import { type RegisterColumns, RegisterTable } from '../prepare/register-columns.ts';
import { LimitReached } from './explorer.ts';
import { jointConflict } from './joint-search.ts';
import { ObjectSearch } from './object-search.ts';
import { endedCalls } from './prefix.ts';

/**
 * `call`: no order gets past its completion. `partition`: the one that has no linearization. Absent: each has one, but
 * they contradict each other.
 */
export type TiedOutcome =
  | { readonly outcome: 'linearizable' }
  | { readonly outcome: 'not-linearizable'; readonly call: number; readonly partition?: Partition }
  | { readonly outcome: 'exhausted'; readonly reason: 'time' | 'memory' };

export const stepsBetweenChecks = 64;

export function searchTies<S>(
  history: PartitionedHistory,
  model: Model<S>,
  initialOf: (partition: Partition) => unknown,
  budget: Budget,
): TiedOutcome {
  const objects: ObjectSearch<S>[] = [];
  let [steps, bytes, finishedBytes] = [0, 0, 0];
  const onStep = (added: number): void => {
    bytes += added;
    if (++steps % stepsBetweenChecks !== 0) return;
    const limit = budget.exceeded(() => bytes + finishedBytes + (objects.at(-1)?.bytes() ?? 0));
    if (limit !== undefined) throw new LimitReached(limit);
  };
  /** A plain write can't be wrong, so the next result among these calls is named instead. */
  const answerNear = (call: number, calls: Iterable<number>): number => {
    const own = new Set(calls);
    const ended = endedCalls(history, model).filter((one) => own.has(one));
    return ended.slice(ended.indexOf(call)).find((one) => provesSomething(model, history.callOf(one))) ?? call;
  };
  const table = model.asRegister && new RegisterTable(history, model.asRegister, model.init(undefined));
  try {
    for (let number = 0; number < history.partitionCount; number++) {
      const partition = history.partition(number);
      const initial = initialOf(partition);
      const columns = beginningWith(model.init(initial), table?.columnsOf(partition));
      const object = new ObjectSearch(history, { partition, model, initial, columns }, onStep);
      finishedBytes += objects.at(-1)?.bytes() ?? 0;
      objects.push(object);
      if (!object.canFinish(object.start))
        return { outcome: 'not-linearizable', call: answerNear(object.lastReached, partition.calls), partition };
    }
    const call = objects.length < 2 ? undefined : jointConflict(history, objects, onStep);
    return call === undefined
      ? { outcome: 'linearizable' }
      : { outcome: 'not-linearizable', call: answerNear(call, history.placeOf.keys()) };
  } catch (error) {
    if (error instanceof LimitReached) return { outcome: 'exhausted', reason: error.limit };
    throw error;
  }
}

/** The table has one initial value for all objects, and here each may have its own. */
function beginningWith(value: unknown, columns: RegisterColumns | undefined): RegisterColumns | undefined {
  if (columns === undefined) return undefined;
  const { valueCount, valueAt } = columns;
  for (let initial = 0; initial < valueCount; initial++)
    if (sameValue(valueAt(initial), value)) return { ...columns, initial };
  return {
    ...columns,
    initial: valueCount,
    valueCount: valueCount + 1,
    valueAt: (number) => (number < valueCount ? valueAt(number) : value),
  };
}
