/** How many customers come while a callee fails, and for how long. */
import { stormCustomers } from '../../../../core/evidence/storm.ts';
import { stormOptions } from '../../../../nemesis/storm/index.ts';

interface Setting {
  readonly durationMs: number;
  /** See `Rehearsal`. It includes the CPU time that the customers' own programs take. */
  readonly capacity: number;
  readonly recoverWithinMs: number;
  /** Even if the backlog will be long. */
  readonly atAnyCost: boolean;
}

/** A system must work off the customers of a storm in this time, and in half of the time that it has to recover. */
const backlogMsMax = 30_000;
/** They come at most so many times as fast as it serves them. So a storm takes at most 15 s to get them. */
const overloadMax = 2;

/** `rate`: of all its customers. `leastMs`: the storm has them all by then, unless the user has shortened it. */
export function stormSizeFor({ durationMs, capacity, recoverWithinMs, atAnyCost }: Setting): {
  readonly rate: number;
  readonly leastMs: number;
} {
  const usualMs = stormOptions.durationMs.default;
  // The first customer of each stream may come a moment too early to count.
  const wanted = stormCustomers + 1;
  const neededMs = atAnyCost ? 0 : (1000 * wanted) / capacity;
  const backlogMs = Math.min(neededMs, backlogMsMax, recoverWithinMs / 2);
  const customers = backlogMs < neededMs ? (capacity * backlogMs) / 1000 : wanted;
  const spreadMs = Math.max(usualMs, durationMs, Math.ceil(backlogMs / overloadMax / 1000) * 1000);
  return { rate: (1000 * customers) / spreadMs, leastMs: durationMs === usualMs ? spreadMs : durationMs };
}
