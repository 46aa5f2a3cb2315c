/** Makes all requests to one callee fail at once, or wait, in any protocol. */

import type { EdgeName, FaultAction, FaultPlane, RequestView } from '../../core/contracts/links.ts';
import { type StormFacts, stormLabel } from '../../core/evidence/storm.ts';
import type { FaultRecorder } from '../fault-recorder.ts';
import { linkNameOf } from '../select-links.ts';

interface Outage {
  readonly id: string;
  readonly how: StormFacts['how'];
  covers(edge: EdgeName): boolean;
  readonly until: Promise<void>;
}

const label = stormLabel;
const unavailable = { status: 503, headers: { 'content-type': 'text/plain' }, body: 'injected by a fault\n' };

/** Resolves with the number of requests that it has hit, once it is healed. */
export async function failCallee(
  { id, how, covers, until }: Outage,
  plane: FaultPlane,
  recorder: FaultRecorder,
): Promise<number> {
  let hits = 0;
  const removeRule = plane.addRule({
    id,
    decide(request) {
      if (!covers(request.edge)) return undefined;
      hits += 1;
      recorder.hit(linkNameOf(request));
      // The callee then gets all that have piled up, also those whose callers have given up.
      return how === 'stall' ? { label, does: 'hold', until } : fastFailureOf(request);
    },
  });
  await until.finally(removeRule);
  return hits;
}

/** A store gets a reset. Its own transient error is a conflict, which callers are right to retry at once. */
function fastFailureOf({ protocol, offers }: RequestView): FaultAction {
  if (protocol === 'http1') return { label, does: 'answer', response: unavailable };
  return { label, does: protocol === 'http2' && offers?.includes('fail') ? 'fail' : 'refuse' };
}
