/** One request and its response while they pass, and the traffic record of them. */

import type { Direction, FaultAction, RequestView } from '../../core/contracts/links.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { orHealed, settled } from '../bytes/healing.ts';
import type { UnnumberedRecord } from '../protocol.ts';
import { effectOf, trafficRecord } from '../request-view.ts';
import type { ExchangeJourneys } from './journeys.ts';
import type { Repetition, ResponseSummary, Rewriting } from './reader.ts';

export interface Exchange {
  readonly request: RequestView;
  readonly journeys: ExchangeJourneys | undefined;
  /** What a fault does to it. */
  action: FaultAction | undefined;
  requestBytes: number;
  responseBytes: number;
  hasResponse: boolean;
  /** When the last byte of the request was written to the callee, whether or not it has arrived. */
  writtenAt: number | undefined;
  forwardedAt: number | undefined;
  respondedAt: number | undefined;
  answer: ResponseSummary | undefined;
  /** Some of the request has been handed on towards its receiver. */
  isBegun: boolean;
  /** Its response has been stopped for a fault that may lose it. */
  isIntercepted: boolean;
  /** Asks the fault whether it loses the response that waits. Absent: no response waits for that. */
  choose: (() => void) | undefined;
  /** The parts so far of a request or response that is to be rewritten or repeated. */
  collected: Buffer[];
  rewriting: Rewriting | undefined;
  /** A second delivery that is still to be made. */
  again: Repetition | undefined;
}

export function startExchange(
  request: RequestView,
  action: FaultAction | undefined,
  journeys: ExchangeJourneys | undefined,
): Exchange {
  return {
    request,
    journeys,
    action,
    requestBytes: 0,
    responseBytes: 0,
    hasResponse: false,
    writtenAt: undefined,
    forwardedAt: undefined,
    respondedAt: undefined,
    answer: undefined,
    isBegun: false,
    isIntercepted: false,
    choose: undefined,
    collected: [],
    rewriting: undefined,
    again: undefined,
  };
}

/** A fault keeps back this request, or its response, and so everything behind it. */
export function isKeptBack({ action, hasResponse }: Exchange): boolean {
  return action?.does === 'lose-response' ? hasResponse : action?.does === 'silence' || action?.does === 'refuse';
}

/** A fault promises to deliver this request though its caller has left, and it has been delivered in full. */
export function outlivesCaller({ action, writtenAt }: Exchange): boolean {
  return (action?.does === 'hold' || action?.does === 'lose-response') && writtenAt !== undefined;
}

export function recordOf(exchange: Exchange, outcome: TrafficRecord['outcome'], endedAt: number): UnnumberedRecord {
  const { request, action, requestBytes, responseBytes, respondedAt, answer } = exchange;
  // A complete response shows that the request has arrived, even before the operating system says that it was sent.
  const forwardedAt = exchange.forwardedAt ?? (respondedAt === undefined ? undefined : exchange.writtenAt);
  const record = trafficRecord(request, {
    status: answer?.status,
    problem: answer?.problem,
    effect: effectOf(request, answer, exchange.isBegun),
    told: answer,
    requestBytes,
    responseBytes,
    forwardedAt,
    respondedAt,
    endedAt,
    // The callee may have got a request that was written just before a fault ended the connection.
    outcome:
      outcome === 'dropped' && exchange.writtenAt !== undefined && forwardedAt === undefined
        ? 'callee-closed'
        : outcome,
    faults: action === undefined ? [] : [action.label],
  });
  return exchange.journeys === undefined ? record : Object.assign(record, exchange.journeys.found(answer));
}

/**
 * How long a part waits because of the fault; `undefined` if it doesn't. `wait` makes a delay of this many
 * milliseconds.
 */
export function delayOf(
  action: FaultAction | undefined,
  part: {
    readonly direction: Direction;
    readonly isFirst: boolean;
    readonly bytes: number;
    readonly isOneWay?: boolean | undefined;
  },
  wait: (milliseconds: number) => Promise<void>,
): Promise<void> | undefined {
  const { direction, isFirst, bytes, isOneWay = false } = part;
  switch (action?.does) {
    case 'slow':
      return orHealed(wait(action.transferMs(direction, bytes)), action.until);
    case 'hold':
      return isFirst && (direction === 'request' || isOneWay) ? settled(action.until) : undefined;
    case 'lose-response':
      return isFirst && direction === 'request' ? action.heldUntil : undefined;
    case 'delay': {
      const milliseconds = direction === 'request' ? action.requestMs : action.responseMs;
      return isFirst && milliseconds > 0 ? orHealed(wait(milliseconds), action.until) : undefined;
    }
    default:
      return undefined;
  }
}
