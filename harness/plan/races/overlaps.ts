/**
 * The pairs of actors in which the system itself starts the second. One request is held until that has come, and the
 * ending must be the fault-free one. A row names the two actors, and `mayConflict` says which such pairs are tried.
 */
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { Ends, NodeCount } from '../failures.ts';
import { isDurableWork, type SeenSeam } from '../seams.ts';
import {
  type Actor,
  changes,
  handOversAtPoll,
  type Journey,
  objectsIn,
  type Recorded,
  recordedIn,
  requestsOf,
} from './actors.ts';
import { mayConflict } from './conflicts.ts';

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
  /** No conflict shows, so it needs a budget. */
  readonly isSpare: boolean;
}

/** An actor that another could overtake. */
interface Overtaken {
  /** The requests before which it is held. */
  readonly points: readonly (Recorded | undefined)[];
  /** What it has still to do, or to commit, when the other could come. */
  readonly rest: readonly Recorded[];
}

type Finder = (second: Actor, all: readonly Actor[], seams: readonly Recorded[]) => readonly Overtaken[];

export interface OverlapKind extends Pick<Overlap, 'counts'> {
  readonly name: string;
  inWords(ends: Ends): string;
  readonly first: Finder;
  /** Can this one overtake? */
  second(actor: Actor, seams: readonly Recorded[]): boolean;
  actors(held: Recorded, second: Actor): Overlap['actors'];
}

/** The same job, before its first write. A poll that only reads is no seam, so that job begins with this write. */
const itsCopy: Finder = (job, _, seams) => {
  const { from, to, atMs, poll } = job.seam;
  const write = seams.find((one) => one.from === from && one.atMs > atMs && isDurableWork(one) && one.to !== to);
  return [{ rest: requestsOf(job), points: [poll ? job.seam : write] }];
};

/** A provider gives up on a webhook that waits much longer, and sends it again. */
const overtakesWithinMs = 2500;

/** It is held at the door. */
const anEarlierWebhook: Finder = (second, all) =>
  all
    .filter(({ is, source }) => is === 'webhook' && (second.is === 'step' || source === second.source))
    .filter(({ seam }) => seam.atMs < second.seam.atMs && second.seam.atMs - seam.atMs <= overtakesWithinMs)
    .map((webhook) => ({ points: [webhook.seam], rest: requestsOf(webhook) }));

/** The service that has handed the work over, until its next step begins. */
const itsSender: Finder = (second, all, seams) => {
  const { is, source, handOvers } = second;
  const own = requestsOf(second);
  const queue = objectsIn(second.start);
  const touched = own.flatMap(({ record }) => objectsIn(record)).filter((one) => !queue.includes(one));
  const isShared = (one: Recorded): boolean =>
    !own.includes(one) && objectsIn(one.record).some((name) => touched.includes(name));
  // Earlier ones have brought other work, unless their transaction is still open.
  const last = handOversAtPoll(second).at(-1) ?? handOvers.at(-1);
  return handOvers.map((handOver) => {
    const { from, atMs } = handOver;
    const next = all.find((one) => one.is === 'step' && one.seam.to === from && one.seam.atMs > atMs);
    const later = seams.filter((one) => one.from === from && one.atMs > atMs && (is === 'job' || !own.includes(one)));
    const wasOpen = ({ record: { transaction } }: Recorded): boolean =>
      transaction !== undefined && seams.some((one) => one.record.transaction === transaction && one.atMs < atMs);
    const commit = later.filter(isDurableWork).find(wasOpen);
    const rest = later.filter(
      (one) => one === commit || (handOver === last && one.atMs < (next?.seam.atMs ?? Infinity)),
    );
    // Before the first, the other sees none of its writes. Before the second, it has read what the other may change.
    const write = commit ?? rest.find((one) => isDurableWork(one) && (one.to !== source || isShared(one)));
    const read = rest.find((one) => !changes(one) && isShared(one));
    const pending = commit ? seams.filter(({ record }) => record.transaction === commit.record.transaction) : [];
    return { rest: [...pending, ...rest], points: [write, read && rest.slice(rest.indexOf(read)).find(changes)] };
  });
};

export const overlapKinds: readonly OverlapKind[] = [
  {
    name: 'race-workers',
    inWords: ({ request }) => `another worker polls just before ${request}`,
    first: itsCopy,
    second: ({ is, seam }) => is === 'job' && seam.poll !== undefined,
    counts: 'poll',
    actors: ({ from }) => [from, `another ${from}`],
  },
  {
    name: 'race-consumer',
    inWords: ({ request }) => `work that was handed over is done before ${request}`,
    first: itsSender,
    second: ({ is }) => is !== 'step',
    counts: 'work',
    actors: ({ from }, { is, seam }) => [from, is === 'job' ? seam.from : `webhook of ${seam.from}`],
  },
  {
    name: 'race-delivery',
    inWords: ({ request }) => `a message is delivered again just before ${request}`,
    first: itsCopy,
    // Only these brokers deliver again at once when a connection ends.
    second: ({ start, seam }, seams) =>
      start.protocol === 'amqp' && seams.some(({ from, record }) => from === seam.from && record.purpose === 'ack'),
    counts: 'work again',
    actors: () => ['first delivery', 'second delivery'],
  },
  {
    name: 'race-webhooks',
    inWords: ({ request }) => `the next webhook overtakes ${request}`,
    first: anEarlierWebhook,
    second: ({ is }) => is === 'webhook',
    counts: 'meanwhile',
    actors: () => ['first webhook', 'second webhook'],
  },
  {
    name: 'race-step',
    inWords: ({ request }) => `the customer's next step overtakes ${request}`,
    first: anEarlierWebhook,
    second: ({ is, seam }) => is === 'step' && seam.view?.mayWrite === true,
    counts: 'meanwhile',
    actors: () => ['webhook', 'customer'],
  },
];

type Named = Pick<SeenSeam, 'from' | 'to' | 'name' | 'view'>;

/** Have they the same text? */
export const isAlike = (one: Named, other: Named): boolean =>
  one.from === other.from && one.to === other.to && one.name === other.name && one.view?.shape === other.view?.shape;

/** A request may be held for several second actors. */
export function overlapsIn(
  kind: OverlapKind,
  journey: Journey,
  actors: readonly Actor[],
  nodesOf: NodeCount,
): readonly Overlap[] {
  const seams = recordedIn(journey.seams);
  const { counts } = kind;
  const seconds = actors.filter((one) => kind.second(one, seams));
  // A job may set off the later ones.
  const withSequels = (first: Actor): readonly Recorded[] =>
    (first.is === 'job' ? actors.slice(actors.indexOf(first)).filter(({ is }) => is === 'job') : [first]).flatMap(
      requestsOf,
    );
  return seconds.flatMap((second) =>
    kind.first(second, actors, seams).flatMap(({ points, rest }) =>
      points
        .filter((held) => held !== undefined)
        .map((held) => ({
          held,
          nth: seams.filter((other) => isAlike(other, held) && other.atMs <= held.atMs).length,
          counts,
          awaited: second.start,
          actors: kind.actors(held, second),
          isSpare: !mayConflict(rest, withSequels(second), journey, nodesOf),
          ...(counts === 'work' && { via: second.source }),
          ...(counts === 'poll' && held.poll?.periodNs && { withinMs: 2 * msOf(held.poll.periodNs) }),
        })),
    ),
  );
}
