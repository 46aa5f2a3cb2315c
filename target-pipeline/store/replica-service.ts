/**
 * The HTTP interface of a replica: `/replica/<verb>/<key>`. Fencing tokens are sent as headers, so that a proxy on the
 * link can see them.
 */
import { z } from 'zod';
import { defined } from '../runtime/defined.ts';
import type { IncomingRequest, OutgoingResponse } from '../runtime/port.ts';
import { problemResponse } from '../runtime/problem.ts';
import type { AcceptRequest, AcceptResponse, Fence, FenceResponse, PrepareResponse } from './protocol.ts';
import { type AcceptorPort, ReplicaRefusesError } from './recovering-acceptor.ts';
import { afterValue, SealedEnvelope, stringifyWithEnvelope, valueBytesHeader } from './sealed.ts';

const ballotSchema = z.tuple([z.int().nonnegative(), z.int().positive(), z.string().min(1)]);
const prepareSchema = z.object({ ballot: ballotSchema, from: z.string() });
/**
 * Any value is allowed. It came out of `JSON.parse`, and checking a large one again would take longer than storing it.
 */
const jsonValue = z.unknown().refine((value) => value !== undefined, 'missing');
const acceptSchema = prepareSchema.extend({
  envelope: z.object({ value: jsonValue, operationIds: z.array(z.string()), open: z.boolean() }),
});
const fenceSchema = z.object({ from: z.string() });

const scanLimitMax = 1000;

export function createReplicaService(acceptor: AcceptorPort): (request: IncomingRequest) => Promise<OutgoingResponse> {
  return async (request) => {
    try {
      return await serve(acceptor, request);
    } catch (error) {
      if (error instanceof ReplicaRefusesError)
        return problemResponse({ code: 'unavailable', status: 503, detail: error.message });
      throw error;
    }
  };
}

async function serve(acceptor: AcceptorPort, request: IncomingRequest): Promise<OutgoingResponse> {
  const [, , verb, ...rest] = request.path.split('/');
  const key = rest.join('/');
  const fence = fenceOf(request);
  if (fence === 'malformed')
    return badRequest('X-Fencing-Token must be a positive whole number and come with X-Fencing-Scope.');
  switch (`${request.method} ${verb ?? ''}`) {
    case 'POST prepare': {
      const body = parse(prepareSchema, textOf(request));
      if (body === undefined) return badRequest('Expected a JSON body {ballot: [token, counter, proposer], from}.');
      return httpResponse(await acceptor.prepare({ key, ...body, ...defined({ fence }) }));
    }
    case 'POST accept': {
      const body = parseAccept(request);
      if (body === undefined)
        return badRequest('Expected a JSON body {ballot, envelope: {value, operationIds, open}, from}.');
      return httpResponse(await acceptor.accept({ key, ...body, ...defined({ fence }) }));
    }
    case 'POST fence': {
      const body = parse(fenceSchema, textOf(request));
      if (body === undefined || fence === undefined)
        return badRequest('Expected a JSON body {from}, X-Fencing-Scope and X-Fencing-Token.');
      return httpResponse(await acceptor.raiseFence(fence, body.from));
    }
    case 'GET read':
      return jsonText(stringifyWithEnvelope(await acceptor.read(key)));
    case 'GET scan': {
      const limit = Math.min(scanLimitMax, Math.max(1, Number(request.query.get('limit') ?? scanLimitMax) || 1));
      const after = request.query.get('after');
      const { cells, next } = await acceptor.scan({
        prefix: request.query.get('prefix') ?? '',
        limit,
        openOnly: request.query.get('open') === 'true',
        ...(after === null ? {} : { after }),
      });
      return jsonText(
        `{"cells":[${cells.map(stringifyWithEnvelope).join(',')}]${next === undefined ? '' : `,"next":${JSON.stringify(next)}`}}`,
      );
    }
    case 'GET fences':
      return jsonText(JSON.stringify(acceptor.fences()));
    default:
      return problemResponse({
        code: 'not-found',
        status: 404,
        detail: `A replica has no ${request.method} ${request.path}.`,
      });
  }
}

function fenceOf(request: IncomingRequest): Fence | undefined | 'malformed' {
  const scope = request.headers['x-fencing-scope'];
  const text = request.headers['x-fencing-token'];
  if (scope === undefined && text === undefined) return undefined;
  const token = Number(text);
  return scope !== undefined && Number.isSafeInteger(token) && token > 0 ? { scope, token } : 'malformed';
}

function textOf({ body }: IncomingRequest, from = 0, to = body.length): string {
  return Buffer.from(body.buffer, body.byteOffset, body.length).toString('utf8', from, to);
}

/** If the request says where its value is, only the rest is parsed. */
function parseAccept(request: IncomingRequest): Omit<AcceptRequest, 'key' | 'fence'> | undefined {
  const valueBytes = request.headers[valueBytesHeader];
  if (valueBytes === undefined) return parse(acceptSchema, textOf(request));
  const end = request.body.length - afterValue.length;
  const start = end - Number(valueBytes);
  if (!Number.isInteger(start) || start < 0 || start >= end || textOf(request, end) !== afterValue) return undefined;
  const rest = parse(acceptSchema, `${textOf(request, 0, start)}null${afterValue}`);
  return rest?.envelope.value === null
    ? { ...rest, envelope: new SealedEnvelope(rest.envelope, textOf(request, start, end)) }
    : undefined;
}

function parse<Schema extends z.ZodType>(schema: Schema, text: string): z.infer<Schema> | undefined {
  try {
    const parsed = schema.safeParse(JSON.parse(text));
    return parsed.success ? parsed.data : undefined;
  } catch {
    return undefined;
  }
}

function httpResponse(response: PrepareResponse | AcceptResponse | FenceResponse): OutgoingResponse {
  switch (response.kind) {
    case 'fenced':
      return problemResponse({
        code: 'fenced',
        status: 412,
        detail: `A higher fencing token, ${response.highest}, is in force.`,
        extra: { highest: response.highest },
      });
    case 'conflict':
      return problemResponse({
        code: 'ballot-conflict',
        status: 409,
        detail: 'A newer ballot was promised.',
        extra: { promised: response.promised },
      });
    case 'promised':
      return jsonText(stringifyWithEnvelope(response));
    default:
      return jsonText(JSON.stringify(response));
  }
}

function badRequest(detail: string): OutgoingResponse {
  return problemResponse({ code: 'invalid-request', status: 400, detail });
}

function jsonText(body: string): OutgoingResponse {
  return { status: 200, headers: { 'content-type': 'application/json' }, body };
}
