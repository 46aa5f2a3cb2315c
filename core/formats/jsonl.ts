/** Reads `history.jsonl`: each line is a JSON object with one invocation or completion. */

import { withOthers } from './infer/other-fields.ts';
import { isUsual, meaningOf, respell } from './infer/spelling.ts';
import { maxDigits, refuseLongTimes } from './limits.ts';
import { stringEnd } from './nesting.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';

export function parseJsonLine(text: string, line: number): RawOperation {
  let parsed: unknown;
  try {
    const entry = text.endsWith(',') ? text.slice(0, -1) : text;
    parsed = parseExactly(holdsLongFraction.test(entry) ? quoteLongTimes(entry) : entry);
  } catch (error) {
    throw new HistoryFormatError(line, 'a JSON object', `${show(text)} (${(error as Error).message})`);
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw new HistoryFormatError(line, 'a JSON object', show(parsed));
  if (text.length > maxDigits) refuseLongTimes(parsed, line);
  const names = (): readonly string[] => Object.keys(parsed);
  // A field of the file that is called `others` must not pass for the reader's own.
  const isPlain = isUsual(parsed, names) && !('others' in parsed);
  return withOthers(
    isPlain ? parsed : respell(parsed),
    !isPlain,
    names,
    (name) => (parsed as Record<string, unknown>)[name],
  );
}

/**
 * Parses JSON, but turns integers that are too large for a double into strings. `JSON.parse` would round them, and
 * different values could become equal.
 */
export function parseExactly(text: string): unknown {
  return JSON.parse(holdsLargeNumber.test(text) ? quoteLargeNumbers(text) : text) as unknown;
}

const holdsLargeNumber = /\d{16}/;

function quoteLargeNumbers(text: string): string {
  const parts: string[] = [];
  for (let from = 0; from < text.length;) {
    const quote = text.indexOf('"', from);
    const start = quote === -1 ? text.length : quote;
    const end = quote === -1 ? start : (stringEnd(text, quote) ?? text.length);
    parts.push(text.slice(from, start).replace(number, quoteIfLarge), text.slice(start, end + 1));
    from = end + 1;
  }
  return parts.join('');
}

const number = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

const quoteIfLarge = (token: string): string =>
  /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;

/** Seconds since 1970 with nanoseconds, for example. */
const holdsLongFraction = /\d{9}\.\d{7}/;

/**
 * Turns times with more digits than a double has into strings, because `JSON.parse` would make different times equal.
 */
function quoteLongTimes(text: string): string {
  return text.replace(
    /"([^"\\]*)"(\s*:\s*)(\d{9,}\.\d{7,})(?=\s*[,}])/g,
    (whole, name: string, colon: string, digits: string) => {
      const field = meaningOf(name)?.field;
      return field === 'time' || field === 'call' || field === 'return'
        ? `${JSON.stringify(name)}${colon}"${digits}"`
        : whole;
    },
  );
}
