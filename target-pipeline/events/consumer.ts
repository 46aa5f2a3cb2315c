/**
 * Reads the event log during one term as leader of the `consumer` scope. It processes events first, and then commits
 * its offset in the register `offset/<consumer>`. After a crash between the two, the same events are processed again,
 * so `process` must be idempotent.
 */
import type { Term } from '../coordination/index.ts';
import type { Runtime } from '../runtime/port.ts';
import type { Registers } from '../store/index.ts';
import type { OrderEvent } from './event.ts';
import { logHead, readEvents, segmentEvents } from './event-log.ts';
import { parseStamp } from './hybrid-logical-clock.ts';

/**
 * A batch of events. `process` carries out their effects, `acknowledge` commits the offset. Both resolve `true` once
 * that is durable.
 */
export interface Batch {
  process(): Promise<boolean>;
  acknowledge(): Promise<boolean>;
}

/**
 * Processes and acknowledges a batch. Resolves `true` when the consumer may continue with the next one. Seeded bugs
 * replace it.
 */
export type TakeBatch = (batch: Batch) => Promise<boolean>;

/** Acknowledges a batch only after it was processed, so each event is processed at least once. */
export const acknowledgeAfterwards: TakeBatch = async ({ process, acknowledge }) => (await process()) && acknowledge();

export interface ConsumerOptions {
  readonly name: string;
  readonly registers: Registers;
  readonly term: Term;
  readonly pollMs: number;
  readonly takeBatch: TakeBatch;
  /**
   * Resolves `true` once the effects of all these events are durable. If it throws, the consumer tries the same events
   * again.
   */
  readonly process: (events: readonly OrderEvent[]) => Promise<boolean>;
}

interface Lag {
  readonly events: number;
  readonly oldest?: {
    readonly id: string;
    readonly hlc: string;
    /** When this consumer first read the event, on the monotonic clock. */
    readonly seenAtMs: number;
  };
}

const noLag: Lag = { events: 0 };

export class Consumer {
  readonly #runtime: Runtime;
  readonly #options: ConsumerOptions;
  #lag = noLag;

  constructor(runtime: Runtime, options: ConsumerOptions) {
    this.#runtime = runtime;
    this.#options = options;
    const lagEvents = runtime.metrics.gauge(
      'consumer_lag_events',
      'Events in the log that the consumer has not committed.',
      ['consumer'],
    );
    const lagSeconds = runtime.metrics.gauge(
      'consumer_lag_seconds',
      'Age of the oldest event the consumer has not committed.',
      ['consumer'],
    );
    const updateMetrics = ({ events, oldest }: Lag): void => {
      lagEvents.set(events, { consumer: options.name });
      const { clock } = runtime;
      // The event's stamp may be ahead of this node's wall clock, and the age by that clock would be too small. So the
      // age is at least the time since this consumer first read the event.
      const ageMs =
        oldest === undefined
          ? 0
          : Math.max(clock.wallMs() - parseStamp(oldest.hlc).wallMs, clock.monotonicMs() - oldest.seenAtMs);
      lagSeconds.set(ageMs / 1000, { consumer: options.name });
    };
    const stopUpdates = runtime.metrics.beforeExpose(() => updateMetrics(this.#lag));
    // After the term, the next elected node reports the lag.
    options.term.signal.addEventListener('abort', () => {
      stopUpdates();
      updateMetrics(noLag);
    });
  }

  /** Runs until the term ends. */
  async run(): Promise<void> {
    const { term, pollMs } = this.#options;
    let position = await this.#readOffset();
    while (term.isValid()) {
      const next: number | undefined = position === undefined ? undefined : await this.#tryStep(position);
      // Only the end of a segment can hide more events. Otherwise the consumer has caught up, and waits for a batch to
      // collect.
      const hasMore = next !== undefined && next !== position && next % segmentEvents === 0;
      if (!hasMore) await this.#runtime.timers.sleep(pollMs, term.signal).catch(() => undefined);
      position = next ?? (await this.#readOffset());
    }
  }

  async #readOffset(): Promise<number | undefined> {
    const outcome = await this.#options.registers.read(this.#offsetKey, { deadlineMs: 1000 });
    return outcome.kind === 'done' ? ((outcome.result as number | null) ?? 0) : undefined;
  }

  /** Catches errors: an event that can't be processed must not crash the node, and the consumer must try it again. */
  async #tryStep(position: number): Promise<number | undefined> {
    try {
      return await this.#step(position);
    } catch (error) {
      this.#runtime.log.error('consumer.failed', {
        consumer: this.#options.name,
        position,
        message: error instanceof Error ? error.message : String(error),
      });
      return undefined;
    }
  }

  /**
   * Processes the events at `position`. Returns the next position, or `undefined` after a failure: then the offset must
   * be read again.
   */
  async #step(position: number): Promise<number | undefined> {
    const { registers, term, takeBatch, process } = this.#options;
    const events = await readEvents(registers, position, 1000);
    if (events === undefined) return undefined;
    const [oldest] = events;
    if (oldest === undefined) {
      this.#lag = noLag;
      return position;
    }
    const seenAtMs = this.#lag.oldest?.id === oldest.id ? this.#lag.oldest.seenAtMs : this.#runtime.clock.monotonicMs();
    this.#lag = {
      events: await this.#countEventsFrom(position, events.length),
      oldest: { id: oldest.id, hlc: oldest.hlc, seenAtMs },
    };
    const misordered = events.find((event) => event.dependsOn.some((stamp) => stamp >= event.hlc));
    if (misordered !== undefined) {
      // This event's stamp is not later than the stamp of its cause. Stop and log an error, instead of guessing the
      // right order.
      this.#runtime.log.error('event.before-its-cause', {
        consumer: this.#options.name,
        event: misordered.id,
        hlc: misordered.hlc,
        dependsOn: misordered.dependsOn,
      });
      return undefined;
    }
    const next = position + events.length;
    const acknowledge = async (): Promise<boolean> => {
      const outcome = await term.change(
        registers,
        this.#offsetKey,
        (value) =>
          ((value as number | null) ?? 0) === position
            ? { kind: 'set', value: next, result: true }
            : { kind: 'keep', result: false },
        2000,
      );
      return outcome.kind === 'done' && outcome.result;
    };
    if (!(await takeBatch({ process: () => process(events), acknowledge }))) return undefined;
    // After a full segment there may be more events, so the lag stays as it is until the next segment is read.
    if (next % segmentEvents !== 0) this.#lag = noLag;
    return next;
  }

  /** Counts the events from `position` to the head of the log. `inSegment` of them are in the segment of `position`. */
  async #countEventsFrom(position: number, inSegment: number): Promise<number> {
    if ((position + inSegment) % segmentEvents !== 0) return inSegment;
    const head = await logHead(this.#options.registers, position, 1000);
    return head === undefined ? inSegment : head - position;
  }

  get #offsetKey(): string {
    return `offset/${this.#options.name}`;
  }
}
