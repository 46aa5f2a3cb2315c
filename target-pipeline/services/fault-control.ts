/**
 * `GET` and `PATCH /faults` show and change the injected faults of this node's clock and disk. A node has these routes
 * only if it was started with a fault key. A request without this key gets a 404, as if the path did not exist.
 */
import { z } from 'zod';
import type { FaultSwitch } from '../runtime/injected/index.ts';
import type { IncomingRequest } from '../runtime/port.ts';
import { json, ProblemError, parseBody, type Route } from './http.ts';

export const faultsPath = '/faults';
const keyHeader = 'x-fault-key';
const longestDelayMs = 60_000;
const largestOffsetMs = 365 * 86_400_000;
const rate = z.number().min(0).max(100);

/**
 * Fields that a body leaves out keep their values. The monotonic clock must not stand still, because that would stop
 * the node for ever.
 */
const changeSchema = z.strictObject({
  clock: z
    .strictObject({
      offsetMs: z.number().min(-largestOffsetMs).max(largestOffsetMs).exactOptional(),
      wallRate: rate.exactOptional(),
      monotonicRate: rate.min(0.01).exactOptional(),
    })
    .exactOptional(),
  disk: z
    .strictObject({
      full: z.boolean().exactOptional(),
      syncDelayMs: z.number().min(0).max(longestDelayMs).exactOptional(),
      holdSyncs: z.boolean().exactOptional(),
    })
    .exactOptional(),
});

export function faultRoutes(faults: FaultSwitch, key: string): readonly Route[] {
  const checkKey = (request: IncomingRequest): void => {
    if (request.headers[keyHeader] !== key)
      throw new ProblemError({ code: 'not-found', status: 404, detail: `There is no ${faultsPath} here.` });
  };
  return [
    {
      method: 'GET',
      path: faultsPath,
      async handle(request) {
        checkKey(request);
        return json(200, faults.state());
      },
    },
    {
      method: 'PATCH',
      path: faultsPath,
      async handle(request) {
        checkKey(request);
        faults.apply(parseBody(changeSchema, request));
        return json(200, faults.state());
      },
    },
  ];
}
