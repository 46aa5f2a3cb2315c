/**
 * Checkers compare the time with faults to the clean window before them. If the target hardly worked in that window,
 * nothing can be compared with it: every later failure would look normal.
 */
import type { RunEvidence } from '../core/evidence/index.ts';
import { wasServed } from './availability.ts';
import { pairCalls } from './evidence/index.ts';
import { intendedAt } from './latency.ts';

/** With fewer operations, one slow response could decide. */
const leastOperations = 10;
/** A target that is merely overloaded serves more than this. */
const leastServed = 0.5;

/** Why the clean window before the faults shows nothing normal. `undefined`: it does, or there is none. */
export function doubtOfBaseline({ history, windows }: Pick<RunEvidence, 'history' | 'windows'>): string | undefined {
  const window = windows.find(({ name }) => name === 'clean-before');
  if (window === undefined) return undefined;
  const calls = pairCalls(history).filter((call) => intendedAt(call) >= window.from && intendedAt(call) < window.to);
  const served = calls.filter(wasServed).length;
  if (calls.length < leastOperations || served / calls.length > leastServed) return undefined;
  return `before the first fault, only ${served} of ${calls.length} operations were served, so nothing is compared with that time`;
}
