/**
 * Reads the clocks of a node and compares them with the harness's clock. A node reads its clocks at some time between
 * request and response.
 */
import type { NemesisContext } from './nemesis.ts';
import type { NodeFaultSwitch } from './node-fault-switch.ts';

export interface ClockReading {
  readonly wallMs: number;
  readonly monotonicMs: number;
  /** When the harness sent the request and had the response, by its own clock. */
  readonly requestedMs: number;
  readonly respondedMs: number;
}

export interface Drift {
  /** How much the node's clock gained on the harness's clock between the two readings. */
  readonly ms: number;
  /** Largest possible error of `ms` and of `elapsedMs`. */
  readonly withinMs: number;
  /** Time between the two readings, by the harness's clock. */
  readonly elapsedMs: number;
}

/**
 * Each of the two readings is rounded to whole milliseconds, and the machine may be adjusting its own clock a little.
 */
const readingErrorMs = 5;

export async function readClock(
  node: string,
  faults: NodeFaultSwitch,
  context: Pick<NemesisContext, 'now'>,
): Promise<ClockReading | undefined> {
  const { signal } = new AbortController();
  const requestedMs = context.now() / 1e6;
  const state = await faults.state(node, signal).catch(() => undefined);
  return state === undefined ? undefined : { ...state.clock, requestedMs, respondedMs: context.now() / 1e6 };
}

export function drift(
  from: ClockReading | undefined,
  to: ClockReading | undefined,
  clock: 'wallMs' | 'monotonicMs',
): Drift | undefined {
  if (from === undefined || to === undefined) return undefined;
  const leastMs = to.requestedMs - from.respondedMs;
  const mostMs = to.respondedMs - from.requestedMs;
  const elapsedMs = (leastMs + mostMs) / 2;
  return { ms: to[clock] - from[clock] - elapsedMs, withinMs: (mostMs - leastMs) / 2 + readingErrorMs, elapsedMs };
}
