/** Picks the fields of an entry that the reader doesn't use, but that may hold its result or its outcome. */
import type { RawOperation } from '../raw-operation.ts';
import { meaningOf, ownNames } from './spelling.ts';

/** The words of a name, in small letters: `returnValue` and `:return-value` are `return value`. */
export const wordsOf = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim();

/** The last words of names that tell where, when or how an operation ran. */
const circumstances = new RegExp(
  String.raw`\b(?:id|uuid|trace|span|latency|duration|elapsed|took|rtt|time|timestamp|ts|ns|us|ms|node|host|server|replica|leader|shard|` +
    'partition|region|zone|port|pid|attempts?|retry|retries|retried|seq|sequence|version|revision|rev|term|epoch|size|bytes|cached|' +
    'level|logger|tags?|test|run|final|consistency|seconds|millis|micros|nanos|(?:retry|attempt) count|via|' +
    '(?:served|handled|answered|processed) (?:by|from|on))$',
);

const rowCounts = /\b(?:rows|records|hits|matches|affected|(?:row|record|matched|modified) ?count)\b/;

/** True for a field such as `"rows_affected": 0`. */
export const isNoRows = (name: string, value: unknown): boolean => value === 0 && rowCounts.test(wordsOf(name));

type Kind = 'none' | 'unknown' | 'outcome';

/** The names repeat in every entry. The limit is for a file in which they don't. */
const kinds = new Map<string, Kind>();
const mostKinds = 1000;

function kindOf(name: string): Kind {
  const known = kinds.get(name);
  if (known !== undefined) return known;
  const kind = findKind(name);
  if (kinds.size < mostKinds) kinds.set(name, kind);
  return kind;
}

function findKind(name: string): Kind {
  const field = meaningOf(name)?.field;
  if (field === 'output' || field === 'succeeded') return 'outcome';
  if (field === 'gaveUp') return 'unknown';
  const words = wordsOf(name);
  // The reader doesn't use a status beside the type `ok`.
  if (field !== undefined) return words === 'status' || words === 'outcome' ? 'unknown' : 'none';
  return circumstances.test(words) ? 'none' : 'unknown';
}

/**
 * Adds `others` to the fields that the reader found. `isRespelled`: it has already looked for other names of those.
 * `given` returns the value of a field in the file.
 */
export function withOthers(
  raw: RawOperation,
  isRespelled: boolean,
  names: () => Iterable<unknown>,
  given: (name: string) => unknown,
): RawOperation {
  if (raw.type === 'invoke') return raw;
  let others: [string, unknown][] | undefined;
  for (const name of names()) {
    if (typeof name !== 'string' || ownNames.has(name)) continue;
    const kind = kindOf(name);
    if (kind === 'none' || (kind === 'outcome' && isRespelled)) continue;
    const value = given(name);
    // A number in a field `timeout` is a setting.
    if (value === null || value === '' || (typeof value === 'number' && /^timeout$/i.test(name))) continue;
    others ??= [];
    others.push([name, value]);
  }
  return others === undefined ? raw : { ...raw, others };
}
