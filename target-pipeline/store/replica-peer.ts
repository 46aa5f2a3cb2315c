/** Sends a proposer's requests to one replica over HTTP. */
import { type Runtime, TransportError, type TransportResponse } from '../runtime/port.ts';
import type { Ballot } from './ballot.ts';
import {
  type Accepted,
  type AcceptRequest,
  type AcceptResponse,
  type Fence,
  type FenceResponse,
  type PrepareResponse,
  type ReplicaPeer,
  ReplicaUnreachableError,
  type ScanPage,
} from './protocol.ts';
import { afterValue, valueBytesHeader } from './sealed.ts';

interface Body {
  readonly bytes: Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
}

const encode = (body: object): Body => ({ bytes: Buffer.from(JSON.stringify(body)) });

/** The same request goes to every replica, and its value can be large. So it is encoded only once. */
const bodiesOfAccepts = new WeakMap<AcceptRequest, Body>();

function bodyOfAccept(request: AcceptRequest): Body {
  const body = bodiesOfAccepts.get(request) ?? encodeAccept(request);
  bodiesOfAccepts.set(request, body);
  return body;
}

function encodeAccept({ ballot, from, envelope: { operationIds, open, value } }: AcceptRequest): Body {
  const before = `${JSON.stringify({ ballot, from, envelope: { operationIds, open } }).slice(0, -afterValue.length)},"value":`;
  const bytes = Buffer.from(`${before}${JSON.stringify(value) ?? 'null'}${afterValue}`);
  return {
    bytes,
    headers: { [valueBytesHeader]: String(bytes.length - Buffer.byteLength(before) - afterValue.length) },
  };
}

export function createReplicaPeer(runtime: Runtime, name: string, url: string): ReplicaPeer {
  const send = async (
    method: string,
    path: string,
    deadlineMs: number,
    body?: Body,
    fence?: Fence,
  ): Promise<TransportResponse> => {
    try {
      return await runtime.transport.request({
        url: `${url}/replica/${path}`,
        method,
        deadlineMs,
        headers: {
          ...(body === undefined ? {} : { 'content-type': 'application/json', ...body.headers }),
          ...(fence === undefined ? {} : { 'x-fencing-scope': fence.scope, 'x-fencing-token': String(fence.token) }),
        },
        ...(body === undefined ? {} : { body: body.bytes }),
      });
    } catch (error) {
      if (error instanceof TransportError) throw new ReplicaUnreachableError(`${name}: ${error.message}`);
      throw error;
    }
  };

  const refusal = (
    response: TransportResponse,
  ): { kind: 'conflict'; promised: Ballot } | { kind: 'fenced'; highest: number } => {
    if (response.status === 412)
      return { kind: 'fenced', highest: (JSON.parse(response.body) as { highest: number }).highest };
    if (response.status === 409)
      return { kind: 'conflict', promised: (JSON.parse(response.body) as { promised: Ballot }).promised };
    throw new ReplicaUnreachableError(`${name} responded with status ${response.status}`);
  };

  const bodyOf = async <Parsed>(response: Promise<TransportResponse>): Promise<Parsed> => {
    const { status, body } = await response;
    if (status !== 200) throw new ReplicaUnreachableError(`${name} responded with status ${status}`);
    return JSON.parse(body) as Parsed;
  };

  return {
    name,
    async prepare({ key, ballot, from, fence }, deadlineMs) {
      const response = await send(
        'POST',
        `prepare/${encodeURIComponent(key)}`,
        deadlineMs,
        encode({ ballot, from }),
        fence,
      );
      return response.status === 200 ? (JSON.parse(response.body) as PrepareResponse) : refusal(response);
    },
    async accept(request, deadlineMs) {
      const response = await send(
        'POST',
        `accept/${encodeURIComponent(request.key)}`,
        deadlineMs,
        bodyOfAccept(request),
        request.fence,
      );
      return response.status === 200 ? (JSON.parse(response.body) as AcceptResponse) : refusal(response);
    },
    async raiseFence(fence, from, deadlineMs) {
      const response = await send(
        'POST',
        `fence/${encodeURIComponent(fence.scope)}`,
        deadlineMs,
        encode({ from }),
        fence,
      );
      if (response.status === 200) return JSON.parse(response.body) as FenceResponse;
      if (response.status === 412)
        return { kind: 'fenced', highest: (JSON.parse(response.body) as { highest: number }).highest };
      throw new ReplicaUnreachableError(`${name} responded with status ${response.status}`);
    },
    read: (key, deadlineMs) => bodyOf<Accepted>(send('GET', `read/${encodeURIComponent(key)}`, deadlineMs)),
    scan: (query, deadlineMs) => {
      const search = new URLSearchParams({
        prefix: query.prefix,
        limit: String(query.limit),
        open: String(query.openOnly),
      });
      if (query.after !== undefined) search.set('after', query.after);
      return bodyOf<ScanPage>(send('GET', `scan?${search.toString()}`, deadlineMs));
    },
  };
}
