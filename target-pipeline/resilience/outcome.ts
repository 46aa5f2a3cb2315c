/**
 * Decides from the response or error of one attempt whether the receiver carried out the request, or whether that is
 * unknown.
 */
import { problemCode, TransportError, type TransportResponse } from '../runtime/index.ts';
import type { RequestResult } from './circuit-breaker.ts';

export type AttemptOutcome = {
  /** What the circuit breaker learns from the attempt. */
  readonly breakerResult: RequestResult;
  /** Whether the request may have left this node. */
  readonly sent: boolean;
} & (
  | {
      /** The receiver has decided. A retry would get the same response. */
      readonly kind: 'final';
      readonly status: number;
      readonly body: string;
    }
  | {
      /**
       * `not-executed`: this attempt had no effect and never will. `unknown`: it may have had an effect, or may still
       * have one.
       */
      readonly kind: 'not-executed' | 'unknown';
      readonly retryable: boolean;
      readonly reason: string;
      /** 0 when the receiver did not send a time. */
      readonly retryAfterMs: number;
    }
);

/**
 * Problem codes by which the receiver guarantees that nothing was done. A 503 without a code guarantees nothing,
 * because any proxy on the way may have sent it.
 */
const notExecutedCodes: ReadonlySet<string> = new Set(['overloaded', 'unavailable']);

export function outcomeOfResponse({ status, headers, body }: TransportResponse, wallMs: () => number): AttemptOutcome {
  const code = problemCode(body);
  const breakerResult = status >= 500 || status === 429 || status === 408 ? 'failure' : 'success';
  const undecided = {
    breakerResult,
    sent: true,
    reason: code === undefined ? `status ${status}` : `status ${status}, ${code}`,
    retryAfterMs: parseRetryAfter(headers['retry-after'], wallMs),
  } as const;
  switch (status) {
    case 429:
    case 503:
      return {
        ...undecided,
        kind: code !== undefined && notExecutedCodes.has(code) ? 'not-executed' : 'unknown',
        retryable: true,
      };
    case 408:
      // The code `invalid-request` means that the request did not arrive in full, so the receiver did not handle it.
      return { ...undecided, kind: code === 'invalid-request' ? 'not-executed' : 'unknown', retryable: true };
    case 409:
      if (code === 'idempotency-key-in-flight') return { ...undecided, kind: 'unknown', retryable: true };
      return { kind: 'final', breakerResult, sent: true, status, body };
    default:
      return status >= 500
        ? { ...undecided, kind: 'unknown', retryable: false }
        : { kind: 'final', breakerResult, sent: true, status, body };
  }
}

/** Throws any error that isn't a `TransportError`, because that is a bug in this program. */
export function outcomeOfError(error: unknown): AttemptOutcome {
  if (!(error instanceof TransportError)) throw error;
  const undecided = { reason: error.message, retryAfterMs: 0 };
  switch (error.kind) {
    case 'refused':
      return { ...undecided, kind: 'not-executed', retryable: true, sent: false, breakerResult: 'failure' };
    case 'timeout':
    case 'lost':
      return { ...undecided, kind: 'unknown', retryable: true, sent: true, breakerResult: 'failure' };
    case 'aborted':
      return { ...undecided, kind: 'unknown', retryable: false, sent: true, breakerResult: 'unknown' };
  }
}

/**
 * Reads a Retry-After header, which holds seconds or an HTTP date (RFC 9110 §10.2.3). Returns 0 when it is absent or
 * unreadable.
 */
export function parseRetryAfter(value: string | undefined, wallMs: () => number): number {
  if (value === undefined) return 0;
  if (/^\d+$/.test(value)) return Number(value) * 1_000;
  const dateMs = Date.parse(value);
  return Number.isNaN(dateMs) ? 0 : Math.max(0, dateMs - wallMs());
}
