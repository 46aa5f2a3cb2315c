/** Random changes to a guess of pairs, near a call that takes part in a conflict. */
import { NEVER } from '../problem.ts';
import type { Chance } from './chance.ts';
import type { StackPairs } from './stack-pairs.ts';

/** Puts one call directly beside another. */
const TINY = 0.01;

export interface Scope {
  readonly horizon: number;
  /** How many calls were invoked before the horizon. */
  readonly calls: number;
  /** The pops with an unknown result among them. */
  readonly unknownPops: readonly number[];
  /** May one more of these be placed? */
  readonly maySpend: boolean;
}

export class StackChanges {
  readonly #pairs: StackPairs;
  readonly #chance: Chance;
  /** Value → its pushes that may have had no effect. */
  readonly #unknownPushes = new Map<number, number[]>();

  constructor(pairs: StackPairs, chance: Chance) {
    this.#pairs = pairs;
    this.#chance = chance;
    for (const [call, value] of pairs.values.entries()) {
      if (pairs.isPush[call] === 0 || pairs.completed[call] !== NEVER) continue;
      if (this.#unknownPushes.get(value)?.push(call) === undefined) this.#unknownPushes.set(value, [call]);
    }
  }

  /** May also change nothing. */
  make(suspect: number, scope: Scope): void {
    const chance = this.#chance;
    const call = this.#eitherOfPair(chance.happens(0.4) ? this.#neighbourOf(this.#eitherOfPair(suspect), scope) : suspect);
    if (scope.unknownPops.length > 0 && chance.happens(0.2)) this.#moveUnknownPop(call, scope);
    else if (this.#unknownPushes.has(this.#pairs.values[call] as number) && chance.happens(0.15)) this.#moveUnknownPush(call, scope);
    else this.#exchange(call);
  }

  #eitherOfPair(call: number): number {
    const partner = this.#pairs.partners[call] as number;
    return partner !== -1 && this.#chance.happens(0.5) ? partner : call;
  }

  #neighbourOf(call: number, { calls }: Scope): number {
    const other = Math.max(0, Math.min(calls - 1, call + Math.round(this.#pairs.span * this.#chance.between(-0.5, 0.5))));
    return this.#pairs.isPlaced(other) ? other : call;
  }

  /** Reverses the order of two calls with the value of this one, if they overlap. */
  #exchange(near: number): void {
    const [pairs, chance] = [this.#pairs, this.#chance];
    const calls = pairs.ofValue[pairs.values[near] as number] as number[];
    const at = calls.lastIndexOf(near) + (chance.happens(0.5) ? chance.below(5) - 2 : 0);
    const otherAt = at + (chance.happens(0.5) ? 1 : -1) * (chance.happens(0.33) ? 1 + chance.below(3) : 1);
    const [earlier, later] = [calls[Math.min(at, otherAt)], calls[Math.max(at, otherAt)]];
    if (earlier === undefined || later === undefined) return;
    const [from, to] = [pairs.moments[earlier] as number, pairs.moments[later] as number];
    const soonest = pairs.isUnknownPop(later) ? 0 : (pairs.invoked[later] as number);
    const latest = pairs.completed[earlier] as number;
    if (soonest > latest) return;
    const moment = Math.max(soonest, Math.min(latest, chance.between(from, to)));
    pairs.place(earlier, moment + chance.between(TINY / 10, TINY));
    pairs.place(later, moment - chance.between(TINY / 10, TINY));
  }

  /** Lets a pop with an unknown result remove the value of this call, or no longer. */
  #moveUnknownPop(near: number, { unknownPops, horizon, maySpend }: Scope): void {
    const [pairs, chance] = [this.#pairs, this.#chance];
    const value = pairs.values[near] as number;
    const push = pairs.isPush[near] === 1 || pairs.partners[near] === -1 ? near : (pairs.partners[near] as number);
    const pushedAt = pairs.moments[push] as number;
    const placed = unknownPops.filter((pop) => pairs.isPlaced(pop));
    const ofValue = chance.pick(placed.filter((pop) => pairs.values[pop] === value));
    const distance = (pop: number | undefined): number => Math.abs((pairs.moments[pop as number] as number) - pushedAt);
    const [close] = [chance.pick(placed), chance.pick(placed), chance.pick(placed)].sort((a, b) => distance(a) - distance(b));
    const spare = maySpend ? (unknownPops.find((pop) => pairs.partners[pop] === -1) ?? close) : undefined;
    const kind = chance.below(4);
    if (kind === 0 && ofValue !== undefined) {
      pairs.takeOut(ofValue);
      return;
    }
    const pop = (kind === 1 ? ofValue : kind === 2 ? close : undefined) ?? spare;
    const wait = chance.happens(0.5) ? TINY : chance.between(0, chance.happens(0.5) ? 2 * pairs.span : Math.max(0, horizon - pushedAt));
    if (pop !== undefined) pairs.place(pop, pushedAt + wait, value);
  }

  /** Lets a push with the value of this call take effect at another moment, or not at all. */
  #moveUnknownPush(near: number, { calls, horizon }: Scope): void {
    const [pairs, chance] = [this.#pairs, this.#chance];
    const push = chance.pick(this.#unknownPushes.get(pairs.values[near] as number)?.filter((call) => call < calls) ?? []);
    if (push === undefined) return;
    const invoked = pairs.invoked[push] as number;
    if (pairs.isPlaced(push) && chance.happens(0.5)) pairs.takeOut(push);
    else if (chance.happens(0.5)) pairs.place(push, Math.max(invoked, (pairs.moments[near] as number) + chance.between(-TINY, TINY)));
    else pairs.place(push, chance.between(invoked, chance.happens(0.8) ? invoked + 2 * pairs.span : horizon));
  }
}
