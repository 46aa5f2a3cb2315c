/**
 * How large an entry of a history may be. The limits are far above what recorders write, and keep a broken file from
 * using all memory.
 */

import { meaningOf } from './infer/spelling.ts';
import { nestingOf } from './nesting.ts';
import { HistoryFormatError } from './raw-operation.ts';

const maxCharacters = 64 * 1024 * 1024;
export const maxNesting = 500;
/** Exact arithmetic on a longer number takes long, and no time limit can interrupt it. */
export const maxDigits = 1000;

/** `length`: of the entry that begins on `line`, as far as it is known. */
export function refuseTooLong(length: number, line: number): void {
  if (length <= maxCharacters) return;
  throw new HistoryFormatError(
    line,
    'at most 64 MB for one operation',
    'more: its end is missing, or this is no history',
  );
}

/** Parsers and checkers call themselves for each level, so they would run out of stack. */
export function refuseTooDeep(text: string, line: number): void {
  // Each level has two brackets.
  if (text.length <= 2 * maxNesting) return;
  if (nestingOf(text).deepest > maxNesting)
    throw new HistoryFormatError(line, `values nested at most ${maxNesting} deep`, 'a value that is nested deeper');
}

/** For the fields of an entry. A time may be written as text, and is converted exactly. */
export function refuseLongTimes(entry: object, line: number): void {
  for (const [name, value] of Object.entries(entry)) {
    if (typeof value !== 'string' || value.length <= maxDigits) continue;
    const field = meaningOf(name)?.field;
    if (field === 'time' || field === 'call' || field === 'return')
      throw new HistoryFormatError(
        line,
        `a time with at most ${maxDigits} digits`,
        `a time of ${value.length} characters`,
      );
  }
}
