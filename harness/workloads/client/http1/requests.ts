/** How a target performs the operations of a workload over HTTP. */

import type { Draft } from '../../../../core/util/draft.ts';
import type { ClientOperation, OperationMeaning } from '../index.ts';
import type { ResponseHeaders } from './answers.ts';
import type { HttpCall } from './http.ts';

/** The HTTP request for one operation, and how its response is read. */
export interface Request extends Omit<HttpCall, 'endpoint' | 'pure' | 'accept'> {
  /**
   * Returns the result from the JSON of a response, which is usually an object. Throws if the JSON isn't what your API
   * promises. Returns `false` if a `cas` was refused. Without this function, the JSON itself is the result.
   */
  accept?(body: Readonly<Record<string, unknown>>, status: number, headers: ResponseHeaders): unknown;
}

/** Makes the request for each function of a workload, such as `read`, `write` and `cas`. */
export type Requests = Readonly<Record<string, (operation: ClientOperation) => Request>>;

/** 202 means that the target will carry out the operation later. Until then, reads may still return the old value. */
const acceptedOnly = { 202: 'indeterminate' } as const;

/** Combines the target's request for one operation with the workload's rules for reading the response. */
export function callOf(
  request: Request,
  { pure, mustBeDone, result }: OperationMeaning,
  operation: ClientOperation,
): Omit<HttpCall, 'endpoint'> {
  const { method, path, headers, idempotencyKey, statuses, accept } = request;
  const call: Draft<Omit<HttpCall, 'endpoint'>> = {
    method,
    path,
    body: request.body,
    pure: pure === true,
    accept: (body: unknown, status: number, received: ResponseHeaders) => {
      const accepted =
        accept === undefined ? body : accept(body as Readonly<Record<string, unknown>>, status, received);
      if (!(accepted instanceof Promise)) return result(accepted, operation);
      // An unhandled rejection would end the harness.
      accepted.catch(() => undefined);
      throw new Error('`accept` returned a promise; it must return the result itself, so it must not be async');
    },
  };
  if (headers !== undefined) call.headers = headers;
  if (idempotencyKey !== undefined) call.idempotencyKey = idempotencyKey;
  if (mustBeDone === true) call.statuses = statuses === undefined ? acceptedOnly : { ...acceptedOnly, ...statuses };
  else if (statuses !== undefined) call.statuses = statuses;
  return call;
}
