/** The copy of an HTTP/1 request that a fault delivers a second time. */
import type { Copy } from '../../../second-delivery.ts';
import { copyRequest, repeatedBody } from './actions/index.ts';
import { objectEventsOf, type ProxiedCall, recordOf, startCall } from './call.ts';
import type { RequestCopy } from './request-copy.ts';

const beginningBytes = 8192;

/** Of a request that has arrived in full. `undefined`: the fault asks for none, or it was too large to keep. */
export function copyOf(kept: RequestCopy, original: ProxiedCall, receivedAt: number): Copy | undefined {
  const { action, request } = original;
  const firstBody = kept.body();
  const body = firstBody === undefined ? undefined : repeatedBody(firstBody, action, original.response.status);
  if (body === undefined) return undefined;
  const bytes = copyRequest(kept.head, body);
  const call = startCall(
    { ...request, receivedAt },
    { kind: 'none' },
    action,
    original.journeys,
    original.response.asked,
  );
  let beginning = '';
  call.requestDigest.add(body);
  call.s3?.addToRequest(body);
  call.requestBytes = bytes.length;
  return {
    call,
    bytes,
    read(received) {
      if (received === 'end') call.response.close();
      else {
        beginning += received.toString('latin1', 0, Math.max(0, beginningBytes - beginning.length));
        call.responseBytes += call.response.read(received);
      }
      const { state } = call.response;
      return state === 'complete' || state === 'malformed' ? state : 'open';
    },
    beginning: () => beginning,
    objectEvents: () => objectEventsOf(call),
    recordOf: (outcome, endedAt) => recordOf(call, outcome, endedAt),
  };
}
