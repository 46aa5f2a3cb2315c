/** Turns the steps of a draft into moments, as the search for pairs has them. */
import { NEVER } from '../problem.ts';
import type { StackCalls } from './stack-calls.ts';
import { LOST, type Step } from './stack-draft.ts';
import type { StackPairs } from './stack-pairs.ts';

/** Places all calls that completed, and the others that the steps spend. */
export function placeDraft(pairs: StackPairs, calls: StackCalls, steps: readonly Step[]): void {
  const { count, invoked, completed, values, isPush } = pairs;
  const all = Array.from({ length: count }, (_, call) => call);
  const invokedAt = new Map(all.map((call) => [invoked[call] as number, call]));
  const own = (call: number): number => invokedAt.get(calls.invoked[call] as number) as number;
  const lostPops = all.filter((call) => pairs.isUnknownPop(call)).reverse();
  const lostPushes = all.filter((call) => isPush[call] === 1 && completed[call] === NEVER);
  const takeLostPush = (value: number | undefined): number | undefined => {
    const at = lostPushes.findIndex((push) => values[push] === value);
    return at === -1 ? undefined : lostPushes.splice(at, 1)[0];
  };
  const moments = new Map<number, readonly [moment: number, value: number]>();
  /** It grows from pair to pair, so that a later pair lies around an earlier one with the same moments. */
  let margin = 0;
  for (const { pairs: found, end } of steps) {
    for (const pair of found) {
      const pop = pair.pop === LOST ? lostPops.pop() : own(pair.pop);
      const push = pair.push === LOST ? takeLostPush(values[pop as number]) : own(pair.push);
      if (push === undefined || pop === undefined) continue;
      margin += 0.1 / count;
      const together = Math.max(invoked[push] as number, invoked[pop] as number) + 0.5;
      const [from, to] = pair.deadline === undefined ? [together, together] : [pair.deadline, end];
      moments.set(push, [from - margin, values[push] as number]).set(pop, [to + margin, values[push] as number]);
    }
  }
  for (const call of all) {
    const alone = isPush[call] === 1 ? completed[call] : invoked[call];
    const [moment, value] = moments.get(call) ?? [alone as number, values[call] as number];
    if (moments.has(call) || completed[call] !== NEVER) pairs.place(call, moment, value);
  }
}
