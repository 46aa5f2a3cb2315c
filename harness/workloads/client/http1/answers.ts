/**
 * Decides the outcome of an operation from its response, or from the lack of one. The rule: `fail` only if the
 * operation certainly did not happen and never will; `info` if that is not certain.
 *
 * | result of the request | operation with effects | pure read |
 * |---|---|---|
 * | 2xx with the promised body | ok | ok |
 * | 2xx with anything else, 1xx, 3xx, 4xx without a problem document | info unexpected-response | fail |
 * | problem document, definite code | fail | fail |
 * | problem document, any other code | info | fail |
 * | 5xx without a problem document | info server-error | fail |
 * | no connection could be made | fail connection-refused | fail |
 * | connection lost, body cut off | info connection-lost | fail |
 * | deadline passed | info timeout | fail |
 *
 * A definite code proves that the operation did not happen. If the target defines what a status means (`statuses`),
 * that comes first.
 */

import {
  type ErrorCode,
  errorRegistry,
  isDefinite,
  type OperationError,
  problemTypePrefix,
} from '../../../../core/history/index.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { Refusal } from '../refusal.ts';
import type { Endpoint, Outcome } from '../types.ts';

/** By their names in lower case. */
export type ResponseHeaders = Readonly<Record<string, string | undefined>>;

export interface HttpResponse {
  readonly status: number;
  readonly headers?: ResponseHeaders;
  readonly text: string;
}

export interface Failure {
  readonly error: OperationError;
}

export interface Expectation {
  readonly endpoint: Endpoint;
  readonly pure: boolean;
  readonly statuses?: Readonly<Record<number, 'ok' | ErrorCode>>;
  readonly accept: (body: unknown, status: number, headers: ResponseHeaders) => unknown;
}

export function outcomeOf(call: Expectation, response: HttpResponse | Failure): Outcome {
  const { node } = call.endpoint;
  const result = 'error' in response ? response : resultOf(call, response);
  if (!('error' in result)) return { type: 'ok', value: result.value, node };
  return { type: call.pure || isDefinite(result.error.code) ? 'fail' : 'info', error: result.error, node };
}

function resultOf(
  call: Expectation,
  { status, headers = {}, text }: HttpResponse,
): { readonly value: unknown } | Failure {
  const body = parseJson(text);
  const meant = call.statuses?.[status] ?? (status >= 200 && status < 300 ? 'ok' : undefined);
  if (meant !== undefined && meant !== 'ok') return failure(meant, `${status}: ${excerpt(text)}`);
  if (meant === 'ok') {
    try {
      return { value: call.accept(body, status, headers) };
    } catch (error) {
      return failure(
        error instanceof Refusal ? error.code : 'unexpected-response',
        `${status}: ${messageOf(error)}: ${excerpt(text)}`,
      );
    }
  }
  const problem = status >= 400 ? problemOf(body) : undefined;
  if (problem !== undefined) {
    const { code, message } = problem;
    return Object.hasOwn(errorRegistry, code)
      ? failure(code as ErrorCode, message)
      : failure('unexpected-response', `${status}: a problem of unknown type ${code}: ${message}`);
  }
  return failure(status >= 500 ? 'server-error' : 'unexpected-response', `${status}: ${excerpt(text)}`);
}

/**
 * Reads an RFC 9457 problem document whose type begins with the harness's own prefix. Returns `undefined` for anything
 * else.
 */
function problemOf(body: unknown): OperationError | undefined {
  if (typeof body !== 'object' || body === null) return undefined;
  const { type, title, detail } = body as Readonly<Record<string, unknown>>;
  if (typeof type !== 'string' || !type.startsWith(problemTypePrefix)) return undefined;
  const code = type.slice(problemTypePrefix.length);
  const message = typeof detail === 'string' ? detail : typeof title === 'string' ? title : code;
  return { code, message };
}

export function failure(code: ErrorCode, message: string): Failure {
  return { error: { code, message } };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const excerptLength = 200;

function excerpt(text: string): string {
  if (text === '') return '(empty body)';
  return text.length <= excerptLength ? text : `${text.slice(0, excerptLength)}…`;
}
