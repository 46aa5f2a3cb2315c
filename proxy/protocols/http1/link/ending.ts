/** Decides when a request has ended, with which outcome, and whether the caller's connection is closed after it. */
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import type { Departure } from '../../../callee-link.ts';
import { withholdsResponse } from './actions/index.ts';
import type { ProxiedCall } from './call.ts';

export interface Ending {
  readonly outcome: TrafficRecord['outcome'];
  /** How the proxy closes the caller's connection. Absent: the connection stays open for the next request. */
  readonly closeCaller?: Departure;
}

/**
 * Returns `undefined` while the request is still in progress. `calleeLeft` tells how the callee's connection was
 * closed; it is `undefined` while that connection is open.
 */
export function endingOf(call: ProxiedCall, calleeLeft: Departure | undefined): Ending | undefined {
  if (!call.begun || call.inbound.bytes > 0) return undefined;
  const isComplete = call.response.state === 'complete';
  if (withholdsResponse(call.action)) return withheldEnding(call, calleeLeft);
  if (calleeLeft === undefined && (!isComplete || call.forwardedAt === undefined)) return undefined;
  const outcome = call.callerLeft ? 'caller-closed' : isComplete ? 'completed' : 'callee-closed';
  return calleeLeft === undefined ? { outcome } : { outcome, closeCaller: isComplete ? 'end' : calleeLeft };
}

/**
 * The caller gets no part of this response, so it would take the next response for this one. The request is therefore
 * the last on its connection.
 */
function withheldEnding(call: ProxiedCall, calleeLeft: Departure | undefined): Ending | undefined {
  const { state } = call.response;
  const isKnown = state === 'complete' ? call.forwardedAt !== undefined : state === 'malformed';
  if (calleeLeft === undefined && !isKnown) return undefined;
  if (call.callerLeft) return { outcome: 'caller-closed', closeCaller: 'reset' };
  return state === 'complete'
    ? { outcome: 'dropped', closeCaller: 'reset' }
    : { outcome: 'callee-closed', closeCaller: calleeLeft ?? 'reset' };
}
