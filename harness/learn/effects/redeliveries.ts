/** Follows what JetStream, RabbitMQ and Kafka will deliver by their own clocks. None of them can be hurried. */
import { earlierCoveredBy, type Redelivery, type TrafficRecord } from '../../../core/evidence/traffic.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import type { Held } from '../../system/index.ts';

interface Awaited extends Redelivery {
  readonly table: string;
  /** The name of the last request about it, such as `publish later invoice`. */
  readonly route: string;
  readonly broker: string;
  readonly deliveries: number;
  /** Absent: it is not known. */
  readonly dueAt: number | undefined;
}

/** A broker's timer and the proxy's clock differ a little, and a new member of a group needs a moment. */
const slackMs = 2000;
/** For how long Kafka keeps the partitions of a consumer that has gone, by the default of its clients. */
const sessionMs = 45_000;

export class Redeliveries {
  readonly #now: () => number;
  /** By message. */
  readonly #awaited = new Map<string, Awaited>();
  /** By the role of a broker: for how long it leaves a message with a consumer. */
  readonly #leasesMs = new Map<string, number>();
  /** The same: when a connection to it was last broken. */
  readonly #brokenAt = new Map<string, number>();
  /** Its own nodes, and those of its consumers. */
  readonly #nodes = new Map<string, Set<string>>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /** `table`: that of its messages while they are not acknowledged. */
  add(record: TrafficRecord, broker: string, table: string): void {
    const { id, name = '', from, to, purpose, protocol, redelivery, messages, endedAt, outcome, forwardedAt } = record;
    if (outcome !== 'completed') this.#brokenAt.set(broker, endedAt);
    const key = messages?.at(-1) ?? `${id}`;
    const earlier = this.#awaited.get(key);
    if (purpose === 'delivery') {
      const leaseMs = protocol === 'kafka' ? sessionMs : redelivery?.inMs;
      // The later steps of a back-off are for messages that are known.
      if (leaseMs !== undefined && earlier === undefined)
        this.#leasesMs.set(broker, Math.max(leaseMs, this.#leasesMs.get(broker) ?? 0));
      this.#nodes.set(broker, (this.#nodes.get(broker) ?? new Set()).add(from).add(to));
    } else if (forwardedAt === undefined) return;
    for (const message of earlierCoveredBy(record, this.#awaited.keys())) this.#awaited.delete(message);
    const deliveries = (earlier?.deliveries ?? 0) + Number(purpose === 'delivery');
    if (redelivery !== undefined) {
      const { inMs } = redelivery;
      const dueAt = inMs === undefined ? undefined : endedAt + nsOf(inMs + slackMs);
      this.#awaited.set(key, { ...redelivery, table, route: name, broker: to, deliveries, dueAt });
    } else if (purpose === 'ack') this.#awaited.delete(key);
    // It has come again, so the limit that its queue was taken to have is none.
    else if (earlier?.left === 0 && purpose === 'delivery') this.#awaited.delete(key);
    else if (earlier !== undefined) this.#awaited.set(key, { ...earlier, deliveries });
  }

  nodeEnded(node: string): void {
    for (const [broker, nodes] of this.#nodes) if (nodes.has(node)) this.#brokenAt.set(broker, this.#now());
    for (const [key, { broker }] of this.#awaited) if (broker === node) this.#awaited.delete(key);
  }

  /** Its last delivery is over, and the broker has given it up. */
  isDropped(message: string): boolean {
    const { left, dueAt = Number.POSITIVE_INFINITY } = this.#awaited.get(message) ?? {};
    return left === 0 && dueAt <= this.#now();
  }

  get held(): readonly Held[] {
    const now = this.#now();
    const known = [...this.#awaited].flatMap(([key, awaited]): Held | [] => {
      const { table, route, deliveries, left, isUncertain, dueAt, inMs } = awaited;
      const due = dueAt !== undefined && dueAt <= now ? 'now' : 'later';
      if (due === 'now' && (isUncertain || left === 0)) return [];
      if (deliveries === 0) return { table, key: route, due, isDelay: true, delayMs: inMs };
      return { table, key, due, deliveries, deliveriesLeft: left };
    });
    // What a broker has sent into a broken connection never passes a proxy, and comes again only after its lease.
    const unseen = [...this.#brokenAt].flatMap(([broker, at]): Held | [] => {
      const leaseMs = this.#leasesMs.get(broker);
      const mayHold = leaseMs !== undefined && now < at + nsOf(leaseMs + slackMs);
      return mayHold ? { table: broker, key: 'unseen', due: 'later', isOfAny: true } : [];
    });
    return [...known, ...unseen];
  }
}
