/**
 * A hybrid logical clock (Kulkarni, Demirbas, Madappa, Avva, Leone: "Logical Physical Clocks", OPODIS 2014, fig. 5).
 * Its timestamps, called stamps, respect causality like Lamport's and stay close to wall-clock time. They put events in
 * order; leases never depend on them.
 *
 * A stamp is a string: `<48-bit milliseconds>.<16-bit counter>.<node>`. Both numbers are hexadecimal and have a fixed
 * width, so comparing the strings compares the stamps. The node's name makes the order total.
 *
 * A wrong clock can make stamps that lie far in the future. They must be accepted, because orders and the event log
 * still contain them after that clock has been corrected. An event that depends on such a stamp gets a later one, but
 * this clock doesn't move to that time. So the caller must name the causes of each event. Two events that depend on the
 * same future stamp can get equal stamps. If clocks followed such stamps, one wrong clock would pull all others into
 * its future.
 */

export interface HybridLogicalClock {
  /**
   * Returns a stamp for an event that depends only on earlier events of this node. It is later than their stamps,
   * unless the wall clock was ahead and has been corrected since.
   */
  now(): string;
  /** Returns a stamp that is later than each of `causes`, whichever node and clock made them. */
  after(causes: readonly string[]): string;
}

export interface HybridLogicalClockOptions {
  readonly node: string;
  readonly wallMs: () => number;
  /** When the wall clock goes back, the monotonic clock shows whether it was corrected or is now behind. */
  readonly monotonicMs: () => number;
  /**
   * How far a cause can move this clock ahead of the wall clock. The limit keeps one wrong clock from moving all the
   * others.
   */
  readonly maxOffsetMs?: number;
  /** Called each time a cause is further ahead than `maxOffsetMs`. */
  readonly onFarAhead?: (offsetMs: number) => void;
}

interface Moment {
  /** The largest wall-clock time among this event and its causes. */
  readonly wallMs: number;
  readonly counter: number;
}

export interface StampParts extends Moment {
  readonly node: string;
}

const defaultMaxOffsetMs = 5_000;
const counterMax = 0xffff;
const wallMsMax = 2 ** 48 - 1;
const stampPattern = /^([0-9a-f]{12})\.([0-9a-f]{4})\.(.+)$/;

export function createHybridLogicalClock({
  node,
  wallMs,
  monotonicMs,
  maxOffsetMs = defaultMaxOffsetMs,
  onFarAhead = () => undefined,
}: HybridLogicalClockOptions): HybridLogicalClock {
  /** The wall-clock time when the monotonic clock was at 0. */
  const originMs = wallMs() - monotonicMs();
  let latest: Moment = { wallMs: 0, counter: 0 };

  /**
   * Returns the wall clock's time. If the wall clock was ahead and has been corrected, this also resets `latest`:
   * otherwise all new stamps would stay in the future. If the wall clock went back too far, it is now behind, and
   * `latest` is kept.
   */
  const readWall = (): number => {
    const physicalMs = Math.floor(wallMs());
    const isBehind = physicalMs < originMs + monotonicMs() - maxOffsetMs;
    if (latest.wallMs - physicalMs > maxOffsetMs && !isBehind) latest = { wallMs: 0, counter: 0 };
    return physicalMs;
  };

  const advance = (physicalMs: number): string => {
    latest = physicalMs > latest.wallMs ? { wallMs: physicalMs, counter: 0 } : nextAfter(latest);
    return formatStamp({ ...latest, node });
  };

  return {
    now: () => advance(readWall()),
    after: (causes) => {
      const physicalMs = readWall();
      const newest = causes.map(parseStamp).reduce<Moment>(laterOf, latest);
      if (newest.wallMs > Math.max(latest.wallMs, physicalMs + maxOffsetMs)) {
        onFarAhead(newest.wallMs - physicalMs);
        // Only this stamp follows the cause into the future; `latest` stays.
        return formatStamp({ ...nextAfter(newest), node });
      }
      latest = newest;
      return advance(physicalMs);
    },
  };
}

function laterOf(a: Moment, b: Moment): Moment {
  return a.wallMs > b.wallMs || (a.wallMs === b.wallMs && a.counter >= b.counter) ? a : b;
}

/**
 * Adds 1 to the counter. If the counter is full, takes the next millisecond, even if the wall clock hasn't reached it
 * yet.
 */
function nextAfter({ wallMs, counter }: Moment): Moment {
  return counter < counterMax ? { wallMs, counter: counter + 1 } : { wallMs: wallMs + 1, counter: 0 };
}

export function formatStamp({ wallMs, counter, node }: StampParts): string {
  if (!(wallMs >= 0 && wallMs <= wallMsMax))
    throw new RangeError(`hybrid logical clock: expected milliseconds of 48 bits, got ${wallMs}`);
  return `${wallMs.toString(16).padStart(12, '0')}.${counter.toString(16).padStart(4, '0')}.${node}`;
}

export function parseStamp(stamp: string): StampParts {
  const match = stampPattern.exec(stamp);
  if (match === null)
    throw new TypeError(`expected a stamp such as 0190f2a4c000.0003.order-1, got ${JSON.stringify(stamp)}`);
  const [, wallMs = '', counter = '', node = ''] = match;
  return { wallMs: Number.parseInt(wallMs, 16), counter: Number.parseInt(counter, 16), node };
}
