/**
 * Holds the state of one request and its response while they pass through the proxy, and makes the traffic record from
 * it.
 */

import type { FaultAction, InjectedResponse, RequestView } from '../../../../core/contracts/links.ts';
import type { ObjectEvent } from '../../../../core/contracts/objects.ts';
import type { RequestFacts, TrafficRecord } from '../../../../core/evidence/index.ts';
import { journeyHeader } from '../../../../core/evidence/journeys.ts';
import type { QueueCall } from '../../../aws/index.ts';
import { isTrpcBatch, Mentions } from '../../../bodies/index.ts';
import { effectOfHttp } from '../../../http-meaning.ts';
import type { JourneySearch } from '../../../journey-search.ts';
import type { UnnumberedRecord } from '../../../protocol.ts';
import { effectOf, trafficRecord } from '../../../request-view.ts';
import { withholdsResponse } from './actions/index.ts';
import type { Asked } from './answer.ts';
import { type Arrival, awaitArrival } from './arrival.ts';
import { Backlog } from './backlog.ts';
import { BodyDigest } from './digest.ts';
import { createBodyReader } from './framing/body.ts';
import type { BodyFraming, BodyReader } from './framing/body-reader.ts';
import { ResponseReader } from './framing/response.ts';
import type { RequestCopy } from './request-copy.ts';
import { S3Reader } from './s3.ts';

export interface ProxiedCall {
  readonly request: RequestView;
  /** What a fault does to the request; `undefined` if no fault applies. */
  action: FaultAction | undefined;
  readonly requestBody: BodyReader;
  readonly requestDigest: BodyDigest;
  /** Only in runs with journeys. */
  readonly journeys: JourneySearch | undefined;
  /** Only if its record gets a `gist`. */
  readonly mentions: Mentions | undefined;
  readonly s3: S3Reader | undefined;
  readonly queue: QueueCall | undefined;
  readonly response: ResponseReader;
  readonly requestArrival: Arrival;
  /** Request bytes that wait until the fault releases them, or until the callee's connection is open. */
  readonly outbound: Backlog;
  /** Response bytes that wait until the fault releases them. */
  readonly inbound: Backlog;
  /** A copy of the request, kept if a fault may deliver it a second time. */
  copy: RequestCopy | undefined;
  /** The response that the proxy sends instead of the callee. Set once the fault's delay is over. */
  injected: InjectedResponse | undefined;
  requestReleased: boolean;
  responseReleased: boolean;
  /** The fault has been asked whether it loses the response. */
  isChoosing: boolean;
  /** Part of the request has been written to the callee, so the proxy can't move the request to another connection. */
  begun: boolean;
  /** The caller ended its side before it had the whole response. */
  callerLeft: boolean;
  requestBytes: number;
  responseBytes: number;
  forwardedAt: number | undefined;
  respondedAt: number | undefined;
}

export function startCall(
  request: RequestView,
  framing: BodyFraming,
  action: FaultAction | undefined,
  journeys: JourneySearch | undefined,
  asked?: Asked,
  queue?: QueueCall,
): ProxiedCall {
  const s3 = S3Reader.of(request);
  // `t.fetch` reads its responses itself.
  const hasGist = journeys !== undefined && request.edge.from === 'client' && !(journeyHeader in request.headers);
  if (journeys !== undefined && request.edge.from === 'client' && request.mayWrite === true) request.bodyParts = [];
  return {
    request,
    journeys,
    mentions: hasGist ? new Mentions() : undefined,
    s3,
    queue,
    action,
    requestBody: createBodyReader(framing),
    requestDigest: new BodyDigest(),
    response: new ResponseReader(
      request.method,
      asked ?? askedBy(request, hasGist),
      (s3 ?? queue) && ((part) => (s3 ?? queue)?.addToResponse(part)),
    ),
    requestArrival: awaitArrival(),
    outbound: new Backlog(),
    inbound: new Backlog(),
    copy: undefined,
    injected: undefined,
    requestReleased: true,
    responseReleased: true,
    isChoosing: false,
    begun: false,
    callerLeft: false,
    requestBytes: 0,
    responseBytes: 0,
    forwardedAt: undefined,
    respondedAt: undefined,
  };
}

const keptBodyBytes = 65_536;

/** Hands a part of the request's body to all who read it. */
export function readPart(call: ProxiedCall, part: Buffer): void {
  call.requestDigest.add(part);
  call.journeys?.addChunk(part);
  call.mentions?.add(part);
  call.copy?.add(part);
  call.s3?.addToRequest(part);
  if (call.requestBytes < keptBodyBytes) call.request.bodyParts?.push(Buffer.from(part));
}

function askedBy(request: RequestView, hasGist: boolean): Asked | undefined {
  if (isTrpcBatch(request)) return request.mayWrite === true ? 'tRPC mutations' : 'tRPC queries';
  if (request.mayWrite !== true) return undefined;
  if (request.loadedAs === 'page') return 'form';
  return hasGist ? 'write' : undefined;
}

/** Has the whole response arrived, and has the proxy passed all of it to the caller? */
export function isAnswered(call: ProxiedCall): boolean {
  return call.response.state === 'complete' && call.inbound.bytes === 0 && !withholdsResponse(call.action);
}

/** `undefined`: it is no request of S3, or the callee can't have carried it out. */
export function objectEventsOf(call: ProxiedCall): readonly ObjectEvent[] | undefined {
  const { s3, response, forwardedAt } = call;
  if (s3 === undefined) return undefined;
  const isSent = forwardedAt !== undefined || (call.begun && call.requestBody.state === 'complete');
  if (!isSent && response.status === undefined) return undefined;
  return s3.events(response.status, response.state === 'complete');
}

/** What the whole response to a call of a queue has said. */
export const toldOf = ({ queue, response }: ProxiedCall): RequestFacts | undefined =>
  response.state === 'complete' ? queue?.told(response.status) : undefined;

export function recordOf(call: ProxiedCall, outcome: TrafficRecord['outcome'], endedAt: number): UnnumberedRecord {
  const { request, response, forwardedAt, respondedAt } = call;
  const requestDigest = call.requestBody.state === 'complete' ? call.requestDigest.hex() : undefined;
  const responseDigest = response.digest();
  const status = call.injected?.status ?? response.status;
  const problem = response.problem();
  const answer = response.answer();
  const fields = call.mentions && request.mayWrite === true ? response.fields() : undefined;
  const told = toldOf(call);
  for (const part of call.queue?.response ?? []) call.journeys?.addChunk(part);
  const published = call.journeys && call.queue?.published(call.journeys.keys);
  const record = trafficRecord(request, {
    told,
    requestDigest,
    responseDigest,
    status,
    problem,
    answer,
    gist: call.mentions && { ...call.mentions.of(request), ...(fields && { fields }) },
    effect:
      response.status === undefined
        ? effectOf(request, undefined, call.begun)
        : (told?.effect ?? effectOfHttp(request, response.status, answer)),
    requestBytes: call.requestBytes,
    responseBytes: call.responseBytes,
    forwardedAt,
    respondedAt,
    endedAt,
    outcome,
    faults: call.action === undefined ? [] : [call.action.label],
    journeys: call.journeys?.keys,
  });
  return published === undefined ? record : Object.assign(record, { published });
}
