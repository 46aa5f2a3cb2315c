/**
 * Orders the beginnings and ends that have the same time, for the picture. Beginnings come first, because such
 * operations count as overlapping. But a client's own operations follow one another.
 */
import type { Story, StoryCall } from './story.ts';
import { endedBefore } from './words.ts';

/** The place of a beginning or an end among those with its time. Smaller ones come first. */
export type TurnOf = (call: StoryCall, isEnd: boolean) => number;

const LAST = Number.MAX_SAFE_INTEGER;

export function turnsIn({ calls, orders, impossible }: Story): TurnOf {
  const touching = calls.flatMap((later, at) =>
    calls
      .slice(0, at)
      .flatMap((earlier) => (earlier.toNs === later.fromNs && endedBefore(earlier, later) ? [{ earlier, later }] : [])),
  );
  const isReversed = ({ earlier, later }: (typeof touching)[number]): boolean =>
    orders.some((order) => {
      const ids = [...order.calls, impossible];
      return ids.includes(later.id) && ids.lastIndexOf(earlier.id) > ids.indexOf(later.id);
    });
  // If several clients began again at one time, no picture is exact. The checker then lets all overlap, and its orders
  // may depend on that.
  const pairs = touching.filter(({ later }) =>
    touching.every(
      (other) =>
        other.later.fromNs !== later.fromNs || (clientOf(other.later) === clientOf(later) && !isReversed(other)),
    ),
  );
  // The pairs are in the order of their later operations, so the turn of the earlier one is already known.
  const beginnings = new Map<StoryCall, number>();
  const endOf = (call: StoryCall): number => (call.fromNs === call.toNs ? (beginnings.get(call) ?? 0) : 0) + 1;
  for (const { earlier, later } of pairs)
    beginnings.set(later, Math.max(beginnings.get(later) ?? 0, endOf(earlier) + 1));
  return (call, isEnd) => {
    if (!isEnd) return beginnings.get(call) ?? 0;
    return pairs.some(({ earlier }) => earlier === call) ? endOf(call) : LAST;
  };
}

const clientOf = ({ client, process }: StoryCall): number => client ?? process;
