/**
 * When a customer would have noticed a fault: at the first operation that was not served, or that took longer than
 * every operation of its kind in the clean windows. A slow operation is noticed at the moment it exceeds that time.
 */

import type { RunWindow } from '../../core/evidence/index.ts';
import type { Operation } from '../../core/history/index.ts';
import { wasServed } from '../availability.ts';
import { pairCalls, type RecordedCall } from '../evidence/index.ts';
import { intendedAt } from '../latency.ts';
import { cleanWindows } from './alarm.ts';

/** By kind of operation: the longest that one took without faults. */
export function longestIn(history: readonly Operation[], windows: readonly RunWindow[]): ReadonlyMap<string, number> {
  const clean = cleanWindows(windows);
  const longest = new Map<string, number>();
  for (const call of pairCalls(history)) {
    const { invocation, completion } = call;
    const at = intendedAt(call);
    if (completion?.type !== 'ok' || !clean.some(({ from, to }) => at >= from && completion.time < to)) continue;
    longest.set(invocation.f, Math.max(longest.get(invocation.f) ?? 0, completion.time - at));
  }
  return longest;
}

/** Sorted, nanoseconds. */
export function noticedAt(history: readonly Operation[], longest: ReadonlyMap<string, number>): readonly number[] {
  return pairCalls(history)
    .flatMap((call) => momentsOf(call, longest.get(call.invocation.f)))
    .sort((a, b) => a - b);
}

function momentsOf(call: RecordedCall, longest: number | undefined): readonly number[] {
  const tooLongAt = longest === undefined ? Number.POSITIVE_INFINITY : intendedAt(call) + longest;
  const endedAt = call.completion?.time ?? Number.POSITIVE_INFINITY;
  if (endedAt > tooLongAt) return [tooLongAt];
  return wasServed(call) || !Number.isFinite(endedAt) ? [] : [endedAt];
}
