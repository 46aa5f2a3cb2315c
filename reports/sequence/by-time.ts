/**
 * Many requests show no id: it is in a body, or is a parameter of a prepared statement. But what a node sends while it
 * handles just one request or message most likely serves that one. Stories mark such requests as matched by time.
 */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { isHit } from './fate.ts';

/** A request until its response, or a delivery until its ack. */
export interface Handling {
  readonly node: string;
  readonly from: number;
  readonly to: number;
  readonly records: readonly TrafficRecord[];
}

/** Those of `others` that caused one of `own`, and those that `own` caused and a fault hit. */
export function matchByTime(
  own: readonly TrafficRecord[],
  others: readonly TrafficRecord[],
): ReadonlySet<TrafficRecord> {
  const handlings = Map.groupBy(handlingsIn([...own, ...others]), ({ node }) => node);
  const causeOf = ({ from: node, receivedAt }: TrafficRecord): readonly TrafficRecord[] => {
    const [only, second] = handlings.get(node)?.filter(({ from, to }) => from < receivedAt && receivedAt < to) ?? [];
    return second === undefined ? (only?.records ?? []) : [];
  };
  // A node that is known to have got the work may go on with it in the background, beside the requests of others.
  const informed = new Set(own.map(({ purpose, from, to }) => (purpose === 'delivery' ? from : to)));
  const causes = own
    .filter(({ from }) => !informed.has(from))
    .map(causeOf)
    .filter((records) => records.every(isAnonymous))
    .flat();
  const known = new Set([...own, ...causes]);
  const hit = others.filter((one) => isHit(one) && isAnonymous(one) && causeOf(one).some((cause) => known.has(cause)));
  return new Set([...causes, ...hit].filter((record) => !own.includes(record)));
}

/** Nothing says that it is another's. The `key` of a message is only its queue. */
function isAnonymous({ from, journeys, step, key, ids, messages }: TrafficRecord): boolean {
  return from !== 'client' && (journeys ?? step ?? (messages === undefined ? (key ?? ids) : undefined)) === undefined;
}

export function handlingsIn(records: readonly TrafficRecord[]): readonly Handling[] {
  const deliveries = new Map<string, TrafficRecord>();
  return records
    .toSorted((a, b) => a.endedAt - b.endedAt)
    .flatMap((record): Handling[] => {
      const { from, to, purpose, messages, receivedAt, endedAt, respondedAt = endedAt } = record;
      if (messages === undefined) return [{ node: to, from: receivedAt, to: respondedAt, records: [record] }];
      const message = `${from} ${messages[0]}`;
      if (purpose === 'delivery') deliveries.set(message, record);
      const delivery = deliveries.get(message);
      if (delivery === undefined || delivery === record) return [];
      return [
        { node: from, from: delivery.respondedAt ?? delivery.receivedAt, to: receivedAt, records: [delivery, record] },
      ];
    });
}
