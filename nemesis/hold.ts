/** Holds requests at the proxies and records how each of them ended. */

import type { FaultPlane, RequestView } from '../core/contracts/links.ts';
import type { TrafficRecord } from '../core/evidence/index.ts';

export interface HeldRequest {
  readonly edge: string;
  readonly to: string;
  readonly key: string | undefined;
  readonly receivedAt: number;
}

export interface Hold {
  readonly held: readonly HeldRequest[];
  /** Traffic records of held requests that have ended, in the order they ended. */
  readonly ended: readonly TrafficRecord[];
  /** Holds no further requests. Requests that are already held stay held. */
  stopHolding(): void;
  /** Lets the held requests go that `which` matches; by default all. */
  release(which?: (request: HeldRequest) => boolean): void;
  /** Releases all requests and stops recording. A second call does nothing. */
  dispose(): void;
}

export function holdRequests(
  plane: FaultPlane,
  id: string,
  label: string,
  matches: (request: RequestView) => boolean,
): Hold {
  const waiting: { readonly request: HeldRequest; readonly open: () => void }[] = [];
  const held: HeldRequest[] = [];
  const ended: TrafficRecord[] = [];
  const stopHolding = plane.addRule({
    id,
    decide(request) {
      if (!matches(request)) return undefined;
      const heldRequest: HeldRequest = {
        edge: `${request.edge.from}->${request.edge.to}`,
        to: request.edge.to,
        key: request.key,
        receivedAt: request.receivedAt,
      };
      held.push(heldRequest);
      return { label, does: 'hold', until: new Promise<void>((open) => waiting.push({ request: heldRequest, open })) };
    },
  });
  const stopListening = plane.onTraffic((record) => {
    if (record.faults.includes(label)) ended.push(record);
  });
  const release = (which: (request: HeldRequest) => boolean = () => true): void => {
    for (const { request, open } of waiting) if (which(request)) open();
  };
  return {
    held,
    ended,
    stopHolding,
    release,
    dispose() {
      stopHolding();
      release();
      stopListening();
    },
  };
}
