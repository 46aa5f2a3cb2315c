/**
 * Makes the harness's view of a request from its head. Fault rules decide by this view, and traffic records are made
 * from it.
 */

import type { HeaderNames } from '../core/contracts/headers.ts';
import type { Classify, EdgeName, RequestView } from '../core/contracts/links.ts';
import type { Draft } from '../core/util/draft.ts';
import type { UnnumberedRecord } from './protocol.ts';

/** What a protocol reads of a request before its body. Headers have lower-case names. */
export type ReadHead = Pick<RequestView, 'method' | 'path' | 'headers' | 'key'>;

/**
 * Header names are case-insensitive, and the proxy reads them in lower case. So the configured names must be in lower
 * case too.
 */
export function inLowerCase(names: HeaderNames): HeaderNames {
  return {
    idempotencyKey: names.idempotencyKey.toLowerCase(),
    fencingToken: names.fencingToken.toLowerCase(),
    fenceScope: names.fenceScope.toLowerCase(),
    attempt: names.attempt.toLowerCase(),
    round: names.round.toLowerCase(),
  };
}

const wholeNumber = /^[0-9]{1,16}$/;

/** `names` must be in lower case. The `command` is also the kind of requests to which the target gives none. */
export function viewRequest(
  edge: EdgeName,
  head: ReadHead,
  receivedAt: number,
  names: HeaderNames,
  classify: Classify | undefined,
  command?: string,
): RequestView {
  const { method, path, headers } = head;
  const { kind = command, key = head.key, step } = classify?.(method, path, headers) ?? {};
  const idempotencyKey = headers[names.idempotencyKey];
  const fenceScope = headers[names.fenceScope];
  const fencingToken = parseWholeNumber(headers[names.fencingToken]);
  const attempt = parseWholeNumber(headers[names.attempt]);
  const round = parseWholeNumber(headers[names.round]);
  const view: Draft<RequestView> = { edge, method, path, headers, receivedAt };
  if (kind !== undefined) view.kind = kind;
  if (key !== undefined) view.key = key;
  if (step !== undefined) view.step = step;
  if (command !== undefined) view.command = command;
  if (idempotencyKey !== undefined) view.idempotencyKey = idempotencyKey;
  if (fenceScope !== undefined) view.fenceScope = fenceScope;
  if (fencingToken !== undefined) view.fencingToken = fencingToken;
  if (attempt !== undefined) view.attempt = attempt;
  if (round !== undefined) view.round = round;
  return view;
}

/** What became of a request. `undefined`: the record doesn't have this property. */
type Result = Pick<UnnumberedRecord, 'requestBytes' | 'responseBytes' | 'endedAt' | 'outcome' | 'faults'> & {
  readonly [Name in 'requestDigest' | 'responseDigest' | 'status' | 'problem' | 'forwardedAt' | 'respondedAt']?:
    | UnnumberedRecord[Name]
    | undefined;
};

/** The properties are assigned in the order that they have in the file. */
export function trafficRecord(request: RequestView, result: Result): UnnumberedRecord {
  const { edge, method, path, kind, key, step, idempotencyKey, fenceScope, fencingToken, attempt, round } = request;
  const { requestDigest, responseDigest, status, problem, forwardedAt, respondedAt } = result;
  const { from, to } = edge;
  const record: Partial<Draft<UnnumberedRecord>> = { edge: `${from}->${to}`, from, to, method, path };
  if (kind !== undefined) record.kind = kind;
  if (key !== undefined) record.key = key;
  if (step !== undefined) record.step = step;
  if (idempotencyKey !== undefined) record.idempotencyKey = idempotencyKey;
  if (fenceScope !== undefined) record.fenceScope = fenceScope;
  if (fencingToken !== undefined) record.fencingToken = fencingToken;
  if (attempt !== undefined) record.attempt = attempt;
  if (round !== undefined) record.round = round;
  if (requestDigest !== undefined) record.requestDigest = requestDigest;
  if (responseDigest !== undefined) record.responseDigest = responseDigest;
  if (status !== undefined) record.status = status;
  if (problem !== undefined) record.problem = problem;
  record.requestBytes = result.requestBytes;
  record.responseBytes = result.responseBytes;
  record.receivedAt = request.receivedAt;
  if (forwardedAt !== undefined) record.forwardedAt = forwardedAt;
  if (respondedAt !== undefined) record.respondedAt = respondedAt;
  record.endedAt = result.endedAt;
  record.outcome = result.outcome;
  record.faults = result.faults;
  return record as UnnumberedRecord;
}

/**
 * Returns `undefined` if the text is not a whole number, or is too large to be exact. Otherwise checkers would compare
 * meaningless fencing tokens.
 */
function parseWholeNumber(text: string | undefined): number | undefined {
  if (text === undefined || !wholeNumber.test(text)) return undefined;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : undefined;
}
