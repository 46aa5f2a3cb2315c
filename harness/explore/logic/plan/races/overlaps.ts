/**
 * Races in which the system itself is the other actor. One write is held until a worker has come, and the ending must
 * be the fault-free one. A new one is a row here.
 */
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Ends, NodeCount } from '../failures.ts';
import { isDurable, type SeenSeam } from '../seams.ts';

type Recorded = SeenSeam & { readonly record: TrafficRecord };

export interface Overlap {
  readonly held: Recorded;
  /** It is the nth of the journey with its text. */
  readonly nth: number;
  /** The hold ends once a request like this has come, and what follows it has paused. */
  readonly awaited: TrafficRecord;
  /**
   * `poll`: it counts when it is sent during the hold. `work`: when it has brought work, also just before the hold.
   * `meanwhile`: when it is answered during the hold. `work again`: the same, after its broker has lost the consumer.
   */
  readonly counts: 'poll' | 'work' | 'meanwhile' | 'work again';
  /** The role through which the work is handed over. */
  readonly via?: string;
  /** When it should have come. Absent: not known. */
  readonly withinMs?: number;
  readonly actors: readonly [string, string];
}

export interface OverlapKind {
  readonly name: string;
  inWords(ends: Ends): string;
  find(seams: readonly Recorded[], nodesOf: NodeCount): readonly Omit<Overlap, 'nth'>[];
}

const writesOf = (role: string, seams: readonly Recorded[]): readonly Recorded[] =>
  seams.filter(
    ({ from, record, isPoll }) => from === role && !isPoll && record.purpose === 'work' && isDurable(record),
  );

const isFromStandIn = ({ from }: SeenSeam, nodesOf: NodeCount): boolean => from !== clients && nodesOf(from) === 0;

/** A provider gives up on a webhook that waits much longer, and sends it again. */
const overtakesWithinMs = 2500;

/** Holds each webhook until the first such request behind it is done. */
function overtaking(
  isRival: (later: Recorded, webhook: Recorded) => boolean,
  actors: Overlap['actors'],
): OverlapKind['find'] {
  return (seams, nodesOf) =>
    seams.flatMap((held, at) => {
      const rival = isFromStandIn(held, nodesOf) ? seams.slice(at + 1).find((one) => isRival(one, held)) : undefined;
      if (rival === undefined || rival.atMs - held.atMs > overtakesWithinMs) return [];
      return { held, awaited: rival.record, counts: 'meanwhile', actors };
    });
}

export const overlapKinds: readonly OverlapKind[] = [
  {
    name: 'race-workers',
    inWords: ({ request }) => `another worker polls just before ${request}`,
    find: (seams) =>
      seams.flatMap((held) => {
        const { poll, from } = held;
        if (poll === undefined) return [];
        const within = poll.periodNs > 0 && { withinMs: 2 * msOf(poll.periodNs) };
        return { held, awaited: poll.record, counts: 'poll', actors: [from, `another ${from}`], ...within };
      }),
  },
  {
    name: 'race-consumer',
    inWords: ({ request }) => `work that was handed over is done before ${request}`,
    find: (seams, nodesOf) =>
      seams.flatMap((seam) => {
        const isWebhook = isFromStandIn(seam, nodesOf);
        const awaited =
          seam.poll?.record ??
          (isWebhook || seam.isPoll || seam.record.purpose === 'delivery' ? seam.record : undefined);
        if (awaited === undefined) return [];
        const [via, consumer] = isWebhook
          ? [seam.from, `webhook of ${seam.from}`]
          : [seam.poll?.to ?? seam.to, seam.from];
        const isOfWebhook = ({ record: { receivedAt } }: Recorded): boolean =>
          isWebhook && receivedAt > awaited.receivedAt && receivedAt < awaited.endedAt;
        return writesAfterHandOver(seams, via, awaited)
          .filter((held) => !isOfWebhook(held))
          .map((held) => ({ held, awaited, via, counts: 'work', actors: [held.from, consumer] }) as const);
      }),
  },
  {
    name: 'race-delivery',
    inWords: ({ request }) => `a message is delivered again just before ${request}`,
    // Only these brokers deliver again at once when a connection ends.
    find: (seams) =>
      seams.flatMap(({ from, to, record, atMs }) => {
        const acks = (one: Recorded): boolean => one.from === from && one.to === to && one.record.purpose === 'ack';
        if (record.purpose !== 'delivery' || record.protocol !== 'amqp' || !seams.some(acks)) return [];
        const held = writesOf(from, seams).find((one) => one.atMs > atMs && one.to !== to);
        return held
          ? { held, awaited: record, counts: 'work again', actors: ['first delivery', 'second delivery'] }
          : [];
      }),
  },
  {
    name: 'race-webhooks',
    inWords: ({ request }) => `the next webhook overtakes ${request}`,
    find: overtaking((later, webhook) => later.from === webhook.from, ['first webhook', 'second webhook']),
  },
  {
    name: 'race-step',
    inWords: ({ request }) => `the customer's next step overtakes ${request}`,
    find: overtaking(({ from, view }) => from === clients && view?.mayWrite === true, ['webhook', 'customer']),
  },
];

/** The next write of a service that has written to `via`, where a consumer then finds its work. */
function writesAfterHandOver(seams: readonly Recorded[], via: string, { endedAt }: TrafficRecord): readonly Recorded[] {
  const earlier = seams.filter(
    ({ to, record, isPoll }) =>
      to === via && !isPoll && record.purpose === 'work' && isDurable(record) && record.receivedAt < endedAt,
  );
  return earlier.flatMap((handOver) => {
    const wasOpen = ({ record: { transaction } }: Recorded): boolean =>
      transaction !== undefined &&
      seams.some((one) => one.record.transaction === transaction && one.atMs < handOver.atMs);
    // With a queue in a database, only the last write there is likely to be the job.
    const follows = (write: Recorded): boolean => wasOpen(write) || (write.to !== via && handOver === earlier.at(-1));
    const later = writesOf(handOver.from, seams).filter(({ atMs }) => atMs > handOver.atMs);
    return later.find(wasOpen) ?? later.find(follows) ?? [];
  });
}

/** One for each write that is held. */
export function overlapsIn(kind: OverlapKind, all: readonly SeenSeam[], nodesOf: NodeCount): readonly Overlap[] {
  const seams = all.filter((seam): seam is Recorded => seam.record !== undefined);
  const found = kind.find(seams, nodesOf);
  return found
    .filter((one) => found.find(({ held }) => held === one.held) === one)
    .map((one) => {
      const { from, to, name, view, atMs } = one.held;
      const isAlike = (other: SeenSeam): boolean =>
        other.from === from && other.to === to && other.name === name && other.view?.shape === view?.shape;
      return { ...one, nth: seams.filter((other) => isAlike(other) && other.atMs <= atMs).length };
    });
}
