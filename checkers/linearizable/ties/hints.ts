/**
 * Ordering heuristics: tell from two or three results that one call must not end before another begins. These are only
 * hints: `likely-order.ts` follows them.
 */
import { canonical, type Model } from '../../models/index.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';

/** Does the first call end before the second begins? */
export type Precedes = (one: number, other: number) => boolean;

/** True if `one` must not end before `other` begins. */
export type Forbids = (one: number, other: number, precedes: Precedes) => boolean;

/** `undefined`: there are no hints for this model. */
export function hintsFor<S>({
  collection,
  growing,
}: Model<S>): ((history: PartitionedHistory, partition: Partition) => Forbids) | undefined {
  if (collection !== undefined) return (history, partition) => byRemovals(history, partition, collection);
  return growing && ((history, partition) => byReads(history, partition, growing));
}

/** The calls that put a value into a collection and took it out. */
interface Stay {
  in?: number;
  out?: number;
}

function byRemovals<S>(
  history: PartitionedHistory,
  { calls }: Partition,
  { order, as }: NonNullable<Model<S>['collection']>,
): Forbids {
  const byValue = new Map<string, Stay>();
  const stays = new Map<number, Stay>();
  const empties = new Set<number>();
  let hasUnknownRemovals = false;
  for (const call of calls) {
    const action = as(history.callOf(call));
    hasUnknownRemovals ||= action?.kind === 'remove-unknown';
    if (action?.kind === 'empty') empties.add(call);
    if (action?.kind !== 'insert' && action?.kind !== 'remove') continue;
    const stay = byValue.get(canonical(action.value)) ?? {};
    stay[action.kind === 'insert' ? 'in' : 'out'] = call;
    byValue.set(canonical(action.value), stay);
    stays.set(call, stay);
  }
  return (one, other, precedes) => {
    const before = (a: number | undefined, b: number | undefined): boolean =>
      a !== undefined && b !== undefined && ((a === one && b === other) || precedes(a, b));
    const beforeOut = (call: number | undefined, { out }: Stay): boolean =>
      out === undefined ? call !== undefined && !hasUnknownRemovals : before(call, out);
    const [first, second] = [stays.get(one), stays.get(other)];
    if (first === undefined || second === undefined) {
      const [stay, empty] = first === undefined ? [second, one] : [first, other];
      return stay !== undefined && empties.has(empty) && before(stay.in, empty) && beforeOut(empty, stay);
    }
    if (first === second) return one === first.out;
    const isOutOfOrder = (older: Stay, newer: Stay): boolean =>
      before(older.in, newer.in) &&
      (order === 'fifo' ? beforeOut(newer.out, older) : before(newer.in, older.out) && beforeOut(older.out, newer));
    return order !== 'any' && (isOutOfOrder(first, second) || isOutOfOrder(second, first));
  };
}

/**
 * A read comes after the values that it has, and before all others. So each call has a rank: the size of the object at
 * its moment.
 */
function byReads<S>(
  history: PartitionedHistory,
  { calls }: Partition,
  { order, as }: NonNullable<Model<S>['growing']>,
): Forbids {
  /** Value → the least size of the object with it. */
  const sizes = new Map<string, number>();
  const ranks = new Map<number, number>();
  let hasPartialReads = false;
  for (const call of calls) {
    const action = as(history.callOf(call));
    if (action?.kind !== 'read') continue;
    const size = action.from + action.values.length;
    ranks.set(call, size);
    hasPartialReads ||= action.from > 0;
    for (const [at, value] of action.values.entries()) {
      const name = canonical(value);
      sizes.set(name, Math.min(sizes.get(name) ?? size, order === 'log' ? action.from + at + 1 : size));
    }
  }
  const contains = new Map<number, { readonly value: string; readonly isThere: boolean }>();
  const inserts = new Map<number, string>();
  for (const call of calls) {
    const action = as(history.callOf(call));
    if (action?.kind === 'contains') contains.set(call, { value: canonical(action.value), isThere: action.isThere });
    if (action?.kind !== 'insert') continue;
    inserts.set(call, canonical(action.value));
    const size = action.at === undefined ? sizes.get(canonical(action.value)) : action.at + 1;
    // A value that no read has may stand in a part of a log that no read covers.
    if (size !== undefined || !hasPartialReads) ranks.set(call, (size ?? Number.POSITIVE_INFINITY) - 0.5);
  }
  /** The least and the greatest rank that the call can have. */
  const range = (call: number): readonly [number, number] => {
    const asked = contains.get(call);
    if (asked === undefined) return [ranks.get(call) ?? -1, ranks.get(call) ?? Number.POSITIVE_INFINITY];
    const rank = (sizes.get(asked.value) ?? Number.POSITIVE_INFINITY) - 0.5;
    return asked.isThere ? [rank, Number.POSITIVE_INFINITY] : [-1, rank];
  };
  /** 0: the call missed the value. 1: it inserted it. 2: it found it. */
  const stage = (call: number): number => (contains.has(call) ? 2 * Number(contains.get(call)?.isThere) : 1);
  const element = (call: number): string | undefined => contains.get(call)?.value ?? inserts.get(call);
  return (one, other) =>
    range(other)[1] < range(one)[0] ||
    (element(one) !== undefined && element(one) === element(other) && stage(other) < stage(one));
}
