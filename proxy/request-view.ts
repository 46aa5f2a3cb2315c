/**
 * Makes the harness's view of a request from its head. Fault rules decide by this view, and traffic records are made
 * from it.
 */

import type { HeaderNames } from '../core/contracts/headers.ts';
import type { RequestMeaning, RequestView } from '../core/contracts/links.ts';
import type { Effect, RequestFacts, TrafficRecord } from '../core/evidence/index.ts';
import type { Draft } from '../core/util/draft.ts';
import type { Link, UnnumberedRecord } from './protocol.ts';

/** What a protocol reads of a request before its body. Headers have lower-case names. */
export type ReadHead = Pick<RequestView, 'method' | 'path' | 'headers' | 'key' | 'idempotencyKey'>;

/** What all requests of a connection have in common. The names of headers are in lower case. */
export interface Viewpoint extends Pick<Link, 'edge' | 'classify' | 'connection' | 'headerNames'> {
  readonly protocol: string;
}

export function viewpointOf({ edge, classify, connection, headerNames }: Link, protocol: string): Viewpoint {
  return { edge, classify, connection, protocol, headerNames: inLowerCase(headerNames) };
}

/**
 * Header names are case-insensitive, and the proxy reads them in lower case. So the configured names must be in lower
 * case too.
 */
function inLowerCase(names: HeaderNames): HeaderNames {
  return {
    idempotencyKey: names.idempotencyKey.toLowerCase(),
    fencingToken: names.fencingToken.toLowerCase(),
    fenceScope: names.fenceScope.toLowerCase(),
    attempt: names.attempt.toLowerCase(),
    round: names.round.toLowerCase(),
  };
}

const wholeNumber = /^[0-9]{1,16}$/;

/** The `command` is also the kind of requests to which the target gives none. */
export function viewRequest(
  { edge, classify, connection, protocol, headerNames: names }: Viewpoint,
  head: ReadHead,
  meaning: RequestMeaning,
  receivedAt: number,
  command?: string,
): RequestView {
  const { method, path, headers } = head;
  const { kind = command, key = head.key, step } = classify?.(method, path, headers) ?? {};
  const idempotencyKey = headers[names.idempotencyKey] ?? head.idempotencyKey;
  const fenceScope = headers[names.fenceScope];
  const fencingToken = parseWholeNumber(headers[names.fencingToken]);
  const attempt = parseWholeNumber(headers[names.attempt]);
  const round = parseWholeNumber(headers[names.round]);
  const view: Draft<RequestView> = { edge, protocol, connection, method, path, headers, receivedAt };
  view.name = meaning.name ?? command ?? method;
  view.purpose = meaning.purpose ?? 'work';
  copyDetails(view, meaning, undefined);
  if (meaning.mayWrite === true) view.mayWrite = true;
  if (meaning.isPoll === true) view.isPoll = true;
  if (meaning.isOneWay === true) view.isOneWay = true;
  if (meaning.otherKinds !== undefined) view.otherKinds = meaning.otherKinds;
  if (meaning.offers !== undefined) view.offers = meaning.offers;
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

/** A record stays a short line, however many rows or messages its request has. */
const listedMax = 100;

/** The response may know better than the request. */
function copyDetails(to: Draft<RequestFacts>, asked: RequestFacts, told: RequestFacts | undefined): void {
  const shape = told?.shape ?? asked.shape;
  const durability = told?.durability ?? asked.durability;
  const transaction = told?.transaction ?? asked.transaction;
  const ids = told?.ids === undefined ? asked.ids : [...new Set([...(asked.ids ?? []), ...told.ids])];
  const messages = told?.messages ?? asked.messages;
  if (asked.alias !== undefined) to.alias = asked.alias;
  if (asked.loadedAs !== undefined) to.loadedAs = asked.loadedAs;
  if (shape !== undefined) to.shape = shape;
  if (durability !== undefined) to.durability = durability;
  if (transaction !== undefined) to.transaction = transaction;
  if (ids !== undefined && ids.length > 0) to.ids = ids.slice(0, listedMax);
  if (messages !== undefined && messages.length > 0) to.messages = messages.slice(0, listedMax);
  if (told?.receipts !== undefined) to.receipts = told.receipts;
  if (told?.invisibleMs !== undefined) to.invisibleMs = told.invisibleMs;
  if (asked.redelivery !== undefined) to.redelivery = asked.redelivery;
  if (asked.isCumulative === true) to.isCumulative = true;
}

/** `mayHaveArrived`: some of the request was sent to the callee. */
export function effectOf(request: RequestView, told: RequestFacts | undefined, mayHaveArrived: boolean): Effect {
  return told?.effect ?? (request.mayWrite === true && mayHaveArrived ? 'unknown' : 'none');
}

/** What became of a request. `undefined`: the record doesn't have this property. */
type Result = Pick<UnnumberedRecord, 'requestBytes' | 'responseBytes' | 'endedAt' | 'outcome' | 'faults'> & {
  readonly [Name in
    | 'requestDigest'
    | 'responseDigest'
    | 'status'
    | 'problem'
    | 'answer'
    | 'gist'
    | 'forwardedAt'
    | 'respondedAt'
    | 'journeys']?: UnnumberedRecord[Name] | undefined;
} & {
  readonly effect: Effect;
  /** What the response tells of the request. */
  readonly told?: RequestFacts | undefined;
};

/** The properties are assigned in the order that they have in the file. */
export function trafficRecord(request: RequestView, result: Result): UnnumberedRecord {
  const { edge, method, path, kind, key, step, idempotencyKey, fenceScope, fencingToken, attempt, round } = request;
  const { requestDigest, responseDigest, status, problem, forwardedAt, respondedAt } = result;
  const { from, to } = edge;
  const { protocol, connection } = request;
  const { told } = result;
  // The plane sets the id in this place, which spares it a copy of each record.
  const record: Partial<Draft<TrafficRecord>> = { id: -1, edge: `${from}->${to}`, from, to };
  if (protocol !== undefined) record.protocol = protocol;
  if (connection !== undefined) record.connection = connection;
  record.method = method;
  record.path = path;
  record.name = told?.name ?? request.name ?? method;
  record.purpose = told?.purpose ?? request.purpose ?? 'work';
  record.effect = result.effect;
  if (told?.isEmpty) record.isEmpty = true;
  copyDetails(record, request, told);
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
  if (result.answer !== undefined) record.answer = result.answer;
  if (result.gist !== undefined) record.gist = result.gist;
  record.requestBytes = result.requestBytes;
  record.responseBytes = result.responseBytes;
  record.receivedAt = request.receivedAt;
  if (forwardedAt !== undefined) record.forwardedAt = forwardedAt;
  if (respondedAt !== undefined) record.respondedAt = respondedAt;
  record.endedAt = result.endedAt;
  record.outcome = result.outcome;
  record.faults = result.faults;
  if (result.journeys !== undefined) record.journeys = result.journeys;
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
