/** Cuts a history in which a client's operations may share their time, and forgets results in it. */
import type { Operation } from '../../../core/history/index.ts';
import type { Model } from '../../models/index.ts';
import { provesSomething } from '../prepare/answers.ts';
import { clientOf, FAIL, INFO } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';

/**
 * The calls that have to take effect, in the order in which they ended. At equal times, those whose result can't be
 * wrong come first. So the first call that has no linearization is never a plain write.
 */
export function endedCalls<S>(
  { operations, calls, placeOf, callOf }: PartitionedHistory,
  model: Model<S>,
): readonly number[] {
  const ended = Array.from(placeOf.keys()).flatMap((call) => {
    if (placeOf[call] === -1 || calls.outcomes[call] === INFO) return [];
    const position = calls.completions[call] as number;
    return [
      {
        call,
        position,
        time: (operations[position] as Operation).time,
        isAnswer: Number(provesSomething(model, callOf(call))),
      },
    ];
  });
  return ended
    .sort((a, b) => a.time - b.time || a.isAnswer - b.isAnswer || a.position - b.position)
    .map(({ call }) => call);
}

/**
 * The history up to the time at which the last of these calls ended. All other calls have an unknown outcome in it,
 * except those that failed. Each of them gets a process of its own, because its client may have begun another one at
 * the same time.
 */
export function withResultsOf(history: PartitionedHistory, known: readonly number[]): readonly Operation[] {
  const { operations, calls, placeOf, callOf } = history;
  const isKnown = new Set(known);
  const end = (operations[calls.completions[known.at(-1) as number] as number] as Operation).time;
  let free = operations.reduce((largest, { process }) => Math.max(largest, Number(process) || 0), 0) + 1;
  return operations.flatMap((operation, position): readonly Operation[] => {
    const call = calls.callAt[position] as number;
    if (isKnown.has(call)) return [operation];
    if (
      call === -1 ||
      operation.type !== 'invoke' ||
      operation.time > end ||
      placeOf[call] === -1 ||
      calls.outcomes[call] === FAIL
    )
      return [];
    // The missing completion may have named the key, or a part of the argument.
    const { key, input } = callOf(call);
    return [
      {
        ...operation,
        process: free++,
        client: Number(clientOf(operation)),
        value: input,
        ...(key === undefined ? {} : { key }),
      },
    ];
  });
}

/** The operations on one object, or all. */
export function operationsOn(
  { operations, calls, callOf }: PartitionedHistory,
  key: string | undefined,
): readonly Operation[] {
  if (key === undefined) return operations;
  return operations.filter(
    (_, position) => calls.callAt[position] !== -1 && callOf(calls.callAt[position] as number).key === key,
  );
}
