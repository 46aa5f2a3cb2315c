import type { Operation } from '../../core/history/index.ts';
import { pairCalls, type RecordedCall } from './calls.ts';

/**
 * Groups the calls of these functions by key. In a history without keys, all calls are in one group with the key `''`.
 */
export function callsByKey(
  history: readonly Operation[],
  functions: ReadonlySet<string>,
): ReadonlyMap<string, readonly RecordedCall[]> {
  const byKey = new Map<string, RecordedCall[]>();
  for (const call of pairCalls(history)) {
    if (!functions.has(call.invocation.f)) continue;
    const key = call.invocation.key ?? '';
    const calls = byKey.get(key);
    if (calls === undefined) byKey.set(key, [call]);
    else calls.push(call);
  }
  return byKey;
}

/** For messages: returns ` of stock/mug` for the key `stock/mug`, and an empty string if the history has no keys. */
export function ofKey(key: string): string {
  return key === '' ? '' : ` of ${key}`;
}

/** Can the call have had an effect? Only a call that completed with `fail` certainly had none. */
export function mayHaveHappened({ completion }: RecordedCall): boolean {
  return completion?.type !== 'fail';
}
