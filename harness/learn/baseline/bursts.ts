/** Groups requests into pieces of work, and tells which of those are for a customer. The others come from a timer. */
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Background } from '../../workloads/index.ts';

/** Times of the clock. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Burst extends Span {
  /** A request of it is the customer's, has a journey's id, delivers a message, or finds a job. */
  readonly isForCustomer: boolean;
}

/** Requests that follow each other more closely belong together. */
const togetherNs = 250e6;

export const overlap = (one: Span, other: Span): boolean => one.from <= other.to && other.from <= one.to;

/** Of this request alone. */
export function burstOf(record: TrafficRecord, background: Background): Burst {
  const { from, journeys, purpose, receivedAt, endedAt } = record;
  const getsWork = purpose === 'delivery' || background.periodOfFruitful(record) !== undefined;
  return { from: receivedAt, to: endedAt, isForCustomer: from === clients || journeys !== undefined || getsWork };
}

/** In the order of time. */
export function joined(parts: readonly Burst[]): readonly Burst[] {
  const bursts: Burst[] = [];
  for (const part of parts.toSorted((a, b) => a.from - b.from)) {
    const last = bursts.at(-1);
    if (last === undefined || part.from - last.to > togetherNs) {
      bursts.push(part);
      continue;
    }
    const isForCustomer = last.isForCustomer || part.isForCustomer;
    bursts[bursts.length - 1] = { from: last.from, to: Math.max(last.to, part.to), isForCustomer };
  }
  return bursts;
}
