/**
 * Schedules when operations arrive, independently of how fast the target responds (an open loop).
 *
 * If every process is busy, an arrival waits, and its latency counts from its scheduled time. A closed loop would send
 * no requests while the target hangs, so it would hide the slow phase (coordinated omission). The schedule uses only
 * its own random stream, so the same seed gives the same arrivals, whatever the latencies are.
 *
 *     stagger(10, mix(random, [reads, writes]), createRandom(seed, 'arrivals'))   // 100 a second, Poisson
 */
import { dequeue, emptyQueue, enqueue, type Queue } from './queue.ts';
import type { Random } from './random.ts';
import { done, type Generator, type GeneratorResult, nsPerMs, wrapNext } from './types.ts';

export interface ArrivalOptions {
  /** At most this many arrivals wait for a process. Further ones are counted as missed and never invoked. */
  readonly backlogLimit?: number;
  /**
   * In every so many seconds, all arrivals of one second come at its start. Races need operations that meet, and at a
   * low rate Poisson arrivals hardly ever do. Absent: never.
   */
  readonly burstEverySeconds?: number | undefined;
  /** Asked for each gap between two arrivals: by which factor it is longer. Absent: 1. */
  readonly slowdown?: () => number;
}

const defaultBacklogLimit = 1000;
const nsPerSecond = 1000 * nsPerMs;

/**
 * Poisson arrivals: the gaps, including the one before the first arrival, are exponentially distributed with the given
 * mean.
 */
export function stagger(
  meanIntervalMs: number,
  generator: Generator,
  random: Random,
  options: ArrivalOptions = {},
): Generator {
  return arrivals(scheduleOf('stagger', meanIntervalMs, random, options), generator);
}

/** Arrivals at a fixed interval. The first comes at once. */
export function delay(intervalMs: number, generator: Generator, options: ArrivalOptions = {}): Generator {
  return arrivals(scheduleOf('delay', intervalMs, undefined, options), generator);
}

interface Schedule {
  readonly intervalNs: number;
  readonly slowdown: () => number;
  readonly backlogLimit: number;
  readonly burstEverySeconds: number | undefined;
  /** The time of the first call of `op`, from which seconds are counted. */
  readonly beganAt: number | undefined;
  /** Absent for a fixed interval. */
  readonly random: Random | undefined;
  /**
   * Time of the next arrival in nanoseconds, not rounded, so that errors don't add up. Absent before the first call of
   * `op`.
   */
  readonly nextAt: number | undefined;
  /** Scheduled times of the arrivals that wait for a process. */
  readonly waiting: Queue;
}

function scheduleOf(name: string, intervalMs: number, random: Random | undefined, options: ArrivalOptions): Schedule {
  // An interval of zero would mean infinitely many arrivals at once.
  if (!(intervalMs > 0)) throw new RangeError(`${name}: expected an interval above 0 ms, got ${intervalMs}`);
  const { burstEverySeconds, slowdown = () => 1 } = options;
  // A burst has to wait for processes even when the target is quick.
  const burstSize = burstEverySeconds === undefined ? 0 : Math.ceil(1000 / intervalMs);
  const backlogLimit = options.backlogLimit ?? defaultBacklogLimit + burstSize;
  if (!(backlogLimit >= 1)) throw new RangeError(`${name}: expected a backlogLimit of at least 1, got ${backlogLimit}`);
  const intervalNs = intervalMs * nsPerMs;
  return {
    intervalNs,
    slowdown,
    backlogLimit,
    burstEverySeconds,
    random,
    beganAt: undefined,
    nextAt: undefined,
    waiting: emptyQueue,
  };
}

/** When the arrival that was drawn for this time comes. */
function dueAt({ burstEverySeconds, beganAt = 0 }: Schedule, at: number): number {
  if (burstEverySeconds === undefined) return at;
  const second = Math.floor((at - beganAt) / nsPerSecond);
  return (second + 1) % burstEverySeconds === 0 ? beganAt + second * nsPerSecond : at;
}

/** Adds all arrivals up to `time` to the waiting ones. `missed` counts those that found the backlog full. */
function advance(before: Schedule, time: number): { readonly schedule: Schedule; readonly missed: number } {
  const schedule = before.beganAt === undefined ? { ...before, beganAt: time } : before;
  if (schedule.nextAt !== undefined && dueAt(schedule, schedule.nextAt) > time) return { schedule, missed: 0 };
  const random = schedule.random?.clone();
  const gap = (): number => (random?.exponential(schedule.intervalNs) ?? schedule.intervalNs) * schedule.slowdown();
  let { waiting } = schedule;
  let nextAt = schedule.nextAt ?? (random === undefined ? time : time + gap());
  let missed = 0;
  for (; dueAt(schedule, nextAt) <= time; nextAt += gap()) {
    if (waiting.length < schedule.backlogLimit) waiting = enqueue(waiting, Math.floor(dueAt(schedule, nextAt)));
    else missed++;
  }
  return { schedule: { ...schedule, random, nextAt, waiting }, missed };
}

function arrivals(before: Schedule, generator: Generator): Generator {
  return {
    op: (context): GeneratorResult => {
      const { schedule, missed } = advance(before, context.time);
      if (missed > 0) {
        return { kind: 'note', note: { type: 'missed', count: missed }, next: arrivals(schedule, generator) };
      }
      const { oldest } = schedule.waiting;
      if (oldest === undefined) {
        const until = Math.ceil(dueAt(schedule, schedule.nextAt ?? context.time));
        return { kind: 'pending', until, waiting: 0, next: arrivals(schedule, generator) };
      }
      const result = generator.op(context);
      switch (result.kind) {
        case 'done':
          return done;
        case 'note':
          return wrapNext(result, (next) => arrivals(schedule, next));
        case 'pending':
          return {
            ...result,
            waiting: result.waiting + schedule.waiting.length,
            next: arrivals(schedule, result.next),
          };
        case 'invoke':
          return {
            kind: 'invoke',
            invocation: { ...result.invocation, time: oldest.time },
            next: arrivals({ ...schedule, waiting: dequeue(schedule.waiting) }, result.next),
          };
      }
    },
    update: (context, event) => arrivals(before, generator.update(context, event)),
  };
}
