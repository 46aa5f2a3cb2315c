/** HTTP code that all services share: routes, validation of bodies and headers, and responses. */
import { z } from 'zod';
import type { IncomingRequest, OutgoingResponse } from '../runtime/port.ts';
import { type Problem, problemResponse } from '../runtime/problem.ts';
import type { ChangeOutcome, Fence } from '../store/index.ts';

/** A handler throws this error to refuse a request. The router then sends the problem document as the response. */
export class ProblemError extends Error {
  override readonly name = 'ProblemError';
  readonly problem: Problem;
  readonly headers: Readonly<Record<string, string>>;

  constructor(problem: Problem, headers: Readonly<Record<string, string>> = {}) {
    super(problem.detail);
    this.problem = problem;
    this.headers = headers;
  }
}

export type RouteHandler = (
  request: IncomingRequest,
  params: Readonly<Record<string, string>>,
) => Promise<OutgoingResponse>;

export interface Route {
  readonly method: string;
  /**
   * For example `/orders/:id/cancel`. A parameter matches one segment; `*` at the end matches all remaining segments.
   */
  readonly path: string;
  readonly handle: RouteHandler;
}

/**
 * The first matching route handles a request. The response is 405 if the path exists only with other methods, and 404
 * if there is none.
 */
export function createRouter(routes: readonly Route[]): (request: IncomingRequest) => Promise<OutgoingResponse> {
  const compiled = routes.map((route) => ({ ...route, segments: route.path.split('/') }));
  return async (request) => {
    const segments = request.path.split('/');
    const allowed: string[] = [];
    for (const route of compiled) {
      const params = match(route.segments, segments);
      if (params === undefined) continue;
      if (route.method !== request.method) {
        allowed.push(route.method);
        continue;
      }
      try {
        return await route.handle(request, params);
      } catch (error) {
        if (error instanceof ProblemError) return problemResponse(error.problem, error.headers);
        throw error;
      }
    }
    if (allowed.length === 0)
      return problemResponse({ code: 'not-found', status: 404, detail: `There is no ${request.path} here.` });
    return problemResponse(
      {
        code: 'invalid-request',
        status: 405,
        detail: `${request.path} accepts ${allowed.join(', ')}, not ${request.method}.`,
      },
      { allow: allowed.join(', ') },
    );
  };
}

function match(pattern: readonly string[], segments: readonly string[]): Record<string, string> | undefined {
  const params: Record<string, string> = {};
  for (const [index, part] of pattern.entries()) {
    if (part === '*') return { ...params, rest: segments.slice(index).join('/') };
    const segment = segments[index];
    if (segment === undefined) return undefined;
    if (part.startsWith(':')) {
      if (segment === '') return undefined;
      params[part.slice(1)] = segment;
    } else if (part !== segment) {
      return undefined;
    }
  }
  return pattern.length === segments.length ? params : undefined;
}

/**
 * Valid bodies have far fewer levels. Without a limit, a body could exhaust the stack of the recursive functions that
 * read it.
 */
const nestingMax = 100;

function nestsDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((inner) => nestsDeeper(inner, levels - 1));
}

/** Returns the body, validated by `schema`. Throws a 400 that names each invalid field and the reason. */
export function parseBody<Schema extends z.ZodType>(schema: Schema, request: IncomingRequest): z.infer<Schema> {
  let document: unknown;
  try {
    document = JSON.parse(Buffer.from(request.body).toString('utf8'));
  } catch {
    throw new ProblemError({
      code: 'invalid-request',
      status: 400,
      detail: 'The body is not JSON. Send a JSON object with Content-Type: application/json.',
    });
  }
  if (nestsDeeper(document, nestingMax))
    throw new ProblemError({
      code: 'invalid-request',
      status: 400,
      detail: `The body is nested deeper than the ${nestingMax} levels accepted.`,
    });
  const parsed = schema.safeParse(document);
  if (parsed.success) return parsed.data;
  const detail = parsed.error.issues.map((issue) => `${issue.path.join('.') || 'body'}: ${issue.message}`).join('; ');
  throw new ProblemError({ code: 'invalid-request', status: 400, detail });
}

const idempotencyKeyPattern = /^[\x21-\x7e]{1,200}$/;

export function requireIdempotencyKey(request: IncomingRequest): string {
  const key = request.headers['idempotency-key'];
  if (key === undefined) {
    throw new ProblemError({
      code: 'missing-idempotency-key',
      status: 400,
      detail:
        'This request has an effect, so it needs an Idempotency-Key header: any string that you use for this effect only.',
    });
  }
  if (!idempotencyKeyPattern.test(key)) {
    throw new ProblemError({
      code: 'invalid-request',
      status: 400,
      detail: 'Idempotency-Key must be 1 to 200 visible ASCII characters.',
    });
  }
  return key;
}

/** Reads the fencing token of the leader that sent the request. Every request of a leader must carry it. */
export function requireFence(request: IncomingRequest): Fence {
  const scope = request.headers['x-fencing-scope'];
  const token = Number(request.headers['x-fencing-token']);
  if (scope === undefined || !Number.isSafeInteger(token) || token < 1) {
    throw new ProblemError({
      code: 'invalid-request',
      status: 400,
      detail:
        'Only a leader sends this request, so it needs the headers X-Fencing-Scope and X-Fencing-Token (a positive whole number).',
    });
  }
  return { scope, token };
}

/** Returns the result of a register operation, or throws the problem that describes its failure. */
export function resultOf<T>(outcome: ChangeOutcome<T>): T {
  switch (outcome.kind) {
    case 'done':
      return outcome.result;
    case 'unavailable':
      throw new ProblemError({ code: 'unavailable', status: 503, detail: outcome.reason }, { 'retry-after': '1' });
    case 'indeterminate':
      throw new ProblemError({ code: 'indeterminate', status: 504, detail: outcome.reason });
    case 'fenced':
      throw new ProblemError({
        code: 'fenced',
        status: 412,
        detail: `A higher fencing token, ${outcome.highest}, is in force.`,
        extra: { highest: outcome.highest },
      });
    default:
      return outcome satisfies never;
  }
}

export function json(status: number, body: unknown, headers: Readonly<Record<string, string>> = {}): OutgoingResponse {
  return { status, headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) };
}

/** The stamp of the transition or event that caused a request. */
export const causeSchema = z
  .string()
  .regex(/^[0-9a-f]{12}\.[0-9a-f]{4}\.[\w-]{1,64}$/, 'expected a hybrid logical clock stamp');
