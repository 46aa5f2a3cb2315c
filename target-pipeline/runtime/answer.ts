/**
 * Parses requests and turns errors into responses. The real and the virtual transport share this code, so that they
 * behave the same.
 */
import type { IncomingRequest, Logger, OutgoingResponse, RequestHandler } from './port.ts';
import { problemResponse } from './problem.ts';

/**
 * If the handler throws, responds with status 500. The request may have had an effect, so the problem code is not a
 * definite one.
 */
export async function callHandler(
  handler: RequestHandler,
  request: IncomingRequest,
  log: Logger,
): Promise<OutgoingResponse> {
  try {
    return await handler(request);
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    log.error('http.handler-failed', {
      method: request.method,
      path: request.path,
      error: detail,
      ...(error instanceof Error && error.stack !== undefined ? { stack: error.stack } : {}),
    });
    return problemResponse({
      code: 'server-error',
      status: 500,
      detail: `${request.method} ${request.path} failed: ${detail}`,
    });
  }
}

export function bodyTooLargeResponse(maxBodyBytes: number): OutgoingResponse {
  return problemResponse({
    code: 'invalid-request',
    status: 413,
    detail: `The body is larger than the limit of ${maxBodyBytes} bytes, so the request had no effect. Send a smaller body.`,
  });
}

export function badRequestResponse(detail: string): OutgoingResponse {
  return problemResponse({ code: 'invalid-request', status: 400, detail });
}

export interface RequestTarget {
  readonly path: string;
  readonly query: URLSearchParams;
}

/**
 * Splits a request target into path and query, and decodes both; `undefined` if it is not a path or its
 * percent-encoding is invalid.
 */
export function parseRequestTarget(target: string): RequestTarget | undefined {
  if (!target.startsWith('/')) return undefined;
  const queryStart = target.indexOf('?');
  const rawPath = queryStart === -1 ? target : target.slice(0, queryStart);
  try {
    const path = rawPath.includes('%') ? decodeURIComponent(rawPath) : rawPath;
    return { path, query: new URLSearchParams(queryStart === -1 ? '' : target.slice(queryStart + 1)) };
  } catch {
    return undefined;
  }
}
