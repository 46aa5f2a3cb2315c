/** Reads from a leader's request where it stands among all requests, and which finished reservations may be removed. */
import { formatStamp, parseStamp } from '../../events/hybrid-logical-clock.ts';
import type { IncomingRequest } from '../../runtime/port.ts';
import { lowWaterMarkHeader, ticketHeader } from '../../saga/index.ts';
import type { Fence } from '../../store/index.ts';
import { ProblemError } from '../http.ts';
import type { Ticket } from './stock.ts';

/** A request without a ticket counts as one of the first of its term. */
export function ticketOf(request: IncomingRequest, fence: Fence): Ticket {
  return ticketIn(ticketHeader, request, fence) ?? [fence.token, 0];
}

export function lowWaterMarkOf(request: IncomingRequest, fence: Fence): Ticket | undefined {
  return ticketIn(lowWaterMarkHeader, request, fence);
}

function ticketIn(header: string, { headers }: IncomingRequest, { token }: Fence): Ticket | undefined {
  const text = headers[header];
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return [token, Number(text)];
  throw new ProblemError({
    code: 'invalid-request',
    status: 400,
    detail: `The header ${header} must be a whole number of at most 15 digits.`,
  });
}

/**
 * The stamp of `retentionMs` ago, by this node's clock or by that of the request's cause, whichever is further behind.
 * If both are ahead, only copies of requests that no saga waits for lose their stored response early.
 */
export function retainedSince(wallMs: number, cause: string, retentionMs: number): string {
  const nowMs = Math.min(wallMs, parseStamp(cause).wallMs);
  return formatStamp({ wallMs: Math.max(0, Math.floor(nowMs - retentionMs)), counter: 0, node: 'fold' });
}
