import { expect, it } from 'vitest';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { pairTurns } from './pair-turns.ts';

const at = (id: string, atMs: number): PlannedFault => ({ id, nemesis: '', atMs, options: {} });

it.each([
  [6000, [9000, 9500]],
  [20_000, [22_000, 22_500]],
])('after a pair that ends at %i ms, begins the next at %j', async (endMs, expected) => {
  const [request, pause] = [at('random-pair-1-request', 0), at('random-pair-1-pause-leader-1', 100)];
  const next = [at('random-pair-2-request', 9000), at('random-pair-2-kill', 9500)];
  const asked = at('kill-1', 9700);
  let nowMs = 5000;
  const turns = pairTurns([request, pause, ...next, asked], () => nowMs);
  const due = Promise.all(next.map(turns.dueMs));
  turns.end(request);
  expect(await Promise.all([pause, asked].map(turns.dueMs))).toEqual([100, 9700]);
  nowMs = endMs;
  turns.end(pause);
  expect(await due).toEqual(expected);
});
