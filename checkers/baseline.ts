/**
 * Checkers compare the time with faults to the clean window before them. If the target hardly worked in that window,
 * nothing can be compared with it: every later failure would look normal.
 */
import type { RunEvidence } from '../core/evidence/index.ts';
import { counted } from '../core/util/counted.ts';
import { wasServed } from './availability.ts';
import { pairCalls, type RecordedCall } from './evidence/index.ts';
import { intendedAt, momentUnder } from './latency.ts';

/** With fewer operations, one slow response could decide. */
const leastOperations = 10;
/** A target that is merely overloaded serves more than this. */
const leastServed = 0.5;

function dueIn(history: RunEvidence['history'], from: number, to: number): readonly RecordedCall[] {
  return pairCalls(history).filter((call) => intendedAt(call) >= from && intendedAt(call) < to);
}

/** Of the operations that were due in this time; 1 if there were none. An open operation has not been served. */
export function servedShareIn(history: RunEvidence['history'], from: number, to: number): number {
  const due = dueIn(history, from, to);
  return due.length === 0 ? 1 : due.filter(wasServed).length / due.length;
}

/** Why the clean window before the faults shows nothing normal. `undefined`: it does, or there is none. */
export function doubtOfBaseline({
  history,
  windows,
  faults,
}: Pick<RunEvidence, 'history' | 'windows' | 'faults'>): string | undefined {
  const window = windows.find(({ name }) => name === 'clean-before');
  if (window === undefined) return undefined;
  const due = dueIn(history, window.from, window.to);
  // Operations that the first fault found open have not failed before it. They can't be left out either: a target that
  // hangs from the start has no others.
  if (due.length < leastOperations || due.filter(wasServed).length / due.length > leastServed) return undefined;
  const momentOf = momentUnder(faults);
  const ended = due.filter((call) => momentOf(call) < window.to);
  const open = due.length - ended.length;
  const served = counted`only ${ended.filter(wasServed).length} of ${String(due.length)} operations [was|were] served`;
  if (!windows.some(({ name }) => name === 'faults') && faults.length === 0) return `${served}, without any fault`;
  return `before the first fault, ${served}${open === 0 ? '' : counted` and ${open} [was|were] still open`}, so nothing is compared with that time`;
}
