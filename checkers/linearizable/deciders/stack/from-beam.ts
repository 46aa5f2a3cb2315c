/** Turns the result of the beam search into the first guess of the local search. */

import { LOST, type Step } from './beam-state.ts';
import type { StackCalls } from './calls.ts';
import { OWED, type StackPairs, UNPAIRED } from './pairs.ts';

/**
 * `pairs` must have none yet. A hypothesis that went on along another branch can spend a call twice or too early; such
 * pairs are left out.
 */
export function placeHypothesis(pairs: StackPairs, calls: StackCalls, steps: readonly Step[]): void {
  const { pushes, pops, popOf, pushOf } = pairs;
  const numbers = new Map(
    [...pushes.invoked.entries(), ...pops.invoked.entries()].map(([number, invoked]) => [invoked, number]),
  );
  const own = (call: number): number | undefined => numbers.get(calls.invoked[call] as number);
  const lostPushes = [...popOf.keys()].filter((push) => pairs.isLostPush(push));
  const spareLostPush = (value: number | undefined): number | undefined =>
    lostPushes.find((push) => pushes.values[push] === value && popOf[push] === UNPAIRED);
  let lostPop = pairs.firstLostPop;
  for (const pair of steps.flatMap((step) => step.pairs)) {
    const pop = pair.pop === LOST ? lostPop++ : (own(pair.pop) as number);
    const push = pair.push === LOST ? spareLostPush(pops.values[pop]) : own(pair.push);
    if (push === undefined || popOf[push] !== UNPAIRED || pushOf[pop] !== UNPAIRED) continue;
    if ((pushes.invoked[push] as number) < (pops.completed[pop] as number)) pairs.join(push, pop);
  }
  for (const push of buried(pairs)) pairs.join(push, OWED);
  pairs.keep();
}

/**
 * The pushes without a pop that fall wholly into the core of a value with one. As missing calls, they take far less
 * time to judge than as misfits.
 */
function buried({ pushes, coreEnds, length }: StackPairs): readonly number[] {
  /** Position → the latest end of such a core that begins before it. */
  const heldUntil = new Int32Array(length + 1).fill(-1);
  for (const [push, end] of coreEnds.entries()) {
    const after = (pushes.completed[push] as number) + 1;
    if (end >= 0 && end < length) heldUntil[after] = Math.max(heldUntil[after] as number, end);
  }
  for (let position = 1; position <= length; position++)
    heldUntil[position] = Math.max(heldUntil[position] as number, heldUntil[position - 1] as number);
  return [...coreEnds.keys()].filter(
    (push) =>
      coreEnds[push] === length &&
      (heldUntil[pushes.invoked[push] as number] as number) > (pushes.completed[push] as number),
  );
}
