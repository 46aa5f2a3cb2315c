/**
 * Idempotency keys, as the receiver of a request handles them (IETF draft "The Idempotency-Key HTTP Header Field"). The
 * receiver stores the record of a key in the same register value as its effect, so that one change writes both. These
 * functions decide; the caller makes the change.
 */
import { createHash } from 'node:crypto';
import { type OutgoingResponse, problemResponse } from '../runtime/index.ts';

export const idempotencyKeyHeader = 'idempotency-key';

/**
 * The stored result of the first request with a key. It is always a final one: a temporary failure would be repeated
 * for ever.
 */
export interface IdempotencyRecord<Result> {
  readonly key: string;
  readonly fingerprint: string;
  readonly result: Result;
}

/**
 * What to do with a request, given the keys of earlier ones:
 * - `new`: the key is new. Carry out the request and store a record.
 * - `duplicate`: the request was carried out before. Send the stored result again.
 * - `mismatch`: the key was used with a different body. Refuse the request.
 */
export type Claim<Result> = 'new' | 'mismatch' | { readonly kind: 'duplicate'; readonly result: Result };

export function claim<Result>(
  records: readonly IdempotencyRecord<Result>[],
  key: string,
  bodyFingerprint: string,
): Claim<Result> {
  const record = records.find((candidate) => candidate.key === key);
  if (record === undefined) return 'new';
  return record.fingerprint === bodyFingerprint ? { kind: 'duplicate', result: record.result } : 'mismatch';
}

/**
 * SHA-256 of the canonical form of a JSON value. It is the same for bodies that differ only in white space or in the
 * order of members.
 */
export function fingerprint(body: unknown): string {
  return createHash('sha256').update(canonicalJson(body)).digest('hex');
}

/**
 * The canonical JSON of RFC 8785: members sorted by UTF-16 code units, no white space, numbers and strings as
 * ECMAScript writes them.
 */
export function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item)).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value)
      .filter(([, member]) => member !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, member]) => `${JSON.stringify(name)}:${canonicalJson(member)}`);
    return `{${members.join(',')}}`;
  }
  if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`canonicalJson: JSON has no ${value}`);
  return value === undefined ? 'null' : JSON.stringify(value);
}

/** Runs `work` for a request with an idempotency key, or refuses the request. Seeded bugs replace this function. */
export type KeyGuard = (key: string, work: () => Promise<OutgoingResponse>) => Promise<OutgoingResponse>;

/**
 * Refuses a request while this process is still working on another one with the same key, so that the two don't race.
 */
export function refuseWhileInFlight(retryAfterSeconds: number): KeyGuard {
  const keys = new Set<string>();
  return async (key, work) => {
    if (keys.has(key)) return keyInFlight(key, retryAfterSeconds);
    keys.add(key);
    try {
      return await work();
    } finally {
      keys.delete(key);
    }
  };
}

export function keyInFlight(key: string, retryAfterSeconds: number): OutgoingResponse {
  const detail = `Another request with the key ${key} is in progress. Retry with the same key after ${retryAfterSeconds} s.`;
  return problemResponse(
    { code: 'idempotency-key-in-flight', status: 409, detail },
    { 'retry-after': String(retryAfterSeconds) },
  );
}
