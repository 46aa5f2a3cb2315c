/**
 * Applies interval bounds to a problem: each operation lasts only as long as it can have taken effect. Fewer operations
 * are then open at a time. Every linearization of this problem is one of the original problem.
 */
import type { IntervalBounds } from '../deciders/monitors/index.ts';
import { NEVER, type Problem } from './problem.ts';

export function narrowedProblem(problem: Problem, bounds: IntervalBounds): Problem {
  const moments: (readonly [moment: number, event: number])[] = [];
  const obliged = new Uint8Array(problem.actions.length);
  for (const call of problem.actions.keys()) {
    const { after, before, happened } = bounds.spanOf(call);
    moments.push([after, call << 1]);
    if (!happened) continue;
    obliged[call] = 1;
    moments.push([before, (call << 1) | 1]);
  }
  // Of two events at the same moment, a completion comes first.
  moments.sort(([a, event], [b, other]) => a - b || (other & 1) - (event & 1));
  const events = Int32Array.from(moments, ([, event]) => event);
  const completedAt = new Int32Array(problem.actions.length).fill(NEVER);
  for (const [position, event] of events.entries()) if ((event & 1) === 1) completedAt[event >> 1] = position;
  return { ...problem, events, completedAt, obliged };
}
