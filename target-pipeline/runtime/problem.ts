/**
 * Every error response is an RFC 9457 problem document. Its `type` is the prefix below followed by an error code. The
 * harness lists these codes in its error registry, which also says whether an error is definite, that is, whether the
 * request certainly had no effect.
 */
import type { Headers, OutgoingResponse } from './port.ts';

export const problemTypePrefix = 'urn:seamproof:problem:';
export const problemContentType = 'application/problem+json';

export interface Problem {
  readonly code: string;
  readonly status: number;
  /** What happened, what was expected, what to do. */
  readonly detail: string;
  /** Further properties of the document. */
  readonly extra?: Readonly<Record<string, unknown>>;
}

export function problemResponse(problem: Problem, headers: Headers = {}): OutgoingResponse {
  const { code, status, detail, extra } = problem;
  return {
    status,
    headers: { 'content-type': problemContentType, ...headers },
    body: JSON.stringify({
      ...extra,
      type: problemTypePrefix + code,
      title: code.replaceAll('-', ' '),
      status,
      detail,
    }),
  };
}

/** The error code of a problem document; `undefined` if the body is not one. */
export function problemCode(body: string): string | undefined {
  if (!body.includes(problemTypePrefix)) return undefined;
  try {
    const document: unknown = JSON.parse(body);
    if (typeof document !== 'object' || document === null || !('type' in document) || typeof document.type !== 'string')
      return undefined;
    return document.type.startsWith(problemTypePrefix) ? document.type.slice(problemTypePrefix.length) : undefined;
  } catch {
    return undefined;
  }
}
