/**
 * Reads how the calls of a tRPC batch have ended. A batch has the status 207 if they ended differently, and a streamed
 * one always has 200, because its head is sent before any call has run. A single call has the status of its error.
 */
import type { RequestView } from '../../core/contracts/links.ts';
import type { GraphqlAnswer } from '../../core/evidence/index.ts';
import { isObject, parsed } from '../graphql/index.ts';

export const isTrpcBatch = ({ path }: Pick<RequestView, 'path'>): boolean => /[?&]batch=1(?:&|$)/.test(path);

/** `undefined`: no call has failed, or the body is not of tRPC. */
export function trpcAnswerIn(body: string, mayWrite: boolean): GraphqlAnswer | undefined {
  const statuses = (callsIn(body) ?? []).map(statusOf);
  const failed = statuses.filter((status) => status >= 400);
  if (failed.length === 0) return undefined;
  const isOpen = failed.some((status) => status >= 500 || status === 408);
  const result = `calls ${statuses.join(', ')}`;
  // "No answer" would allow the state before the batch, and so hide the loss of a write that has reported success.
  if (failed.length < statuses.length && (mayWrite || !isOpen)) return { outcome: 'ok', result };
  return isOpen ? { outcome: 'no answer', error: result } : { outcome: 'refused' };
}

/** Each is `{ result }` or `{ error }`. `undefined`: the body is no batch. */
export function callsIn(body: string): readonly unknown[] | undefined {
  const lines = body.trim().split('\n');
  const head = plain(parsed(lines[0] ?? ''));
  const calls: unknown = isObject(head) && '0' in head ? streamed(Object.values(head), lines.slice(1)) : head;
  const isCall = (call: unknown): boolean => isObject(call) && ('result' in call || 'error' in call);
  return Array.isArray(calls) && calls.length > 0 && calls.every(isCall) ? calls : undefined;
}

/** Without the envelope of superjson. */
const plain = (value: unknown): unknown => (isObject(value) && 'json' in value ? value['json'] : value);
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/**
 * A value is `[[data], ...parts]`, and a part that comes later is `[key, type, id]`, where type 0 is a promise and 1 a
 * generator. Each further line is `[id, status, value]`. A promise fails with the status 1, and a generator with 2.
 */
function streamed(head: readonly unknown[], lines: readonly string[]): readonly unknown[] {
  const lastChunks = new Map(lines.map((line) => listOf(plain(parsed(line)))).map((chunk) => [chunk[0], chunk]));
  return head.map((call) => {
    let error: unknown;
    const decode = (encoded: unknown): unknown => {
      const [data, ...parts] = listOf(encoded).map(listOf);
      let value = data?.[0];
      for (const [key, type, id] of parts) {
        const [, status, inner] = lastChunks.get(id) ?? [];
        // A chunk that names itself would never end.
        lastChunks.delete(id);
        if (status === (type === 0 ? 1 : 2)) error = inner ?? { code: -1 };
        else value = typeof key === 'string' && isObject(value) ? { ...value, [key]: decode(inner) } : decode(inner);
      }
      return value;
    };
    const value = decode(call);
    return error === undefined ? value : { error };
  });
}

function statusOf(call: unknown): number {
  const error = isObject(call) ? plain(call['error']) : undefined;
  if (!isObject(error) || typeof error['code'] !== 'number') return 200;
  const status = isObject(error['data']) ? error['data']['httpStatus'] : undefined;
  return typeof status === 'number' && status >= 400 ? status : 500;
}
