/** Collects the messages that reached a broker. Those of a transaction count once it has committed. */
import type { FaultPlane } from '../../../../core/contracts/links.ts';
import type { SeenMessage } from '../messages.ts';

/** The list grows. */
export function watchPublished(plane: Pick<FaultPlane, 'onTraffic'>): readonly SeenMessage[] {
  const messages: SeenMessage[] = [];
  const uncommitted = new Map<string, SeenMessage[]>();
  plane.onTraffic(({ published = [], from, to, protocol, status = 0, effect, transaction, forwardedAt: at }) => {
    if (at === undefined || (published.length === 0 && uncommitted.size === 0)) return;
    const seen = published.map(({ journeys = [], ...message }) => ({ ...message, from, to, journeys, at }));
    if (transaction === undefined) {
      // Redis answers 0 if the channel has no subscriber.
      if (effect !== 'none' || (protocol === 'redis' && status < 400)) messages.push(...seen);
    } else if (seen.length > 0) {
      uncommitted.set(transaction, [...(uncommitted.get(transaction) ?? []), ...seen]);
    } else if (effect === 'applied') {
      messages.push(...(uncommitted.get(transaction) ?? []));
      uncommitted.delete(transaction);
    }
  });
  return messages;
}
