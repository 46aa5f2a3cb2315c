import { NEMESIS, type Operation } from '../../core/history/index.ts';

/** An invocation and its completion. If there is no completion, the outcome is as unknown as after `info`. */
export interface RecordedCall {
  readonly invocation: Operation;
  readonly completion?: Operation;
}

/**
 * Pairs the invocations of clients with their completions, in the order of the invocations. Throws an error that names
 * the operation if that is impossible, because an inconsistent history proves nothing.
 */
export function pairCalls(history: readonly Operation[]): readonly RecordedCall[] {
  const calls: { invocation: Operation; completion?: Operation }[] = [];
  const open = new Map<number, { invocation: Operation; completion?: Operation }>();
  for (const operation of history) {
    const { process } = operation;
    if (process === NEMESIS) continue;
    const pending = open.get(process);
    if (operation.type === 'invoke') {
      if (pending !== undefined) {
        throw new Error(
          `invalid history: operation ${operation.index} invokes while process ${process} still waits for operation ${pending.invocation.index}`,
        );
      }
      const call = { invocation: operation };
      calls.push(call);
      open.set(process, call);
    } else {
      if (pending === undefined) {
        throw new Error(
          `invalid history: operation ${operation.index} completes a call of process ${process} that was never invoked`,
        );
      }
      if (operation.time < pending.invocation.time) {
        throw new Error(
          `invalid history: operation ${operation.index} completes before operation ${pending.invocation.index} invoked it`,
        );
      }
      pending.completion = operation;
      open.delete(process);
    }
  }
  return calls;
}

export function operationIndexes(...calls: readonly RecordedCall[]): readonly number[] {
  return calls.flatMap(({ invocation, completion }) =>
    completion === undefined ? [invocation.index] : [invocation.index, completion.index],
  );
}
