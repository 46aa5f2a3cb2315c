/**
 * Tells whether a text goes on after its end, because a recorder was killed while it wrote, or because an entry has
 * several lines. An entry that breaks off is left out. So it must be the flawless beginning of one entry: a mistake in
 * it could hide whole operations.
 */
import type { Operation } from '../history/operation.ts';
import { endsEarly } from './edn.ts';
import type { Form } from './form.ts';
import { nestingOf } from './nesting.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';

/** After a crash, a file system may fill the rest of the file with zeros. */
export function withoutZeros(text: string): string {
  let end = text.length;
  while (text[end - 1] === '\0') end--;
  return text.slice(0, end);
}

/** Is this the beginning of a JSON object? */
export function isTornJson(given: string): boolean {
  const text = given.trim();
  if (!text.startsWith('{') || lacksOnlyQuote(text)) return false;
  try {
    JSON.parse(text);
    return false;
  } catch (error) {
    const { message } = error as Error;
    const [, position] = /at position (\d+)(?: \(line \d+ column \d+\))?$/.exec(message) ?? [];
    return message === 'Unexpected end of JSON input' || Number(position) >= text.length;
  }
}

/** Is this the beginning of one map in EDN? */
export function isTornEdn(given: string): boolean {
  const text = given.trim();
  if (!/^[{#]/.test(text) || lacksOnlyQuote(text)) return false;
  // If a bracket or a quote is missing, the next entry looks like a part of this one. Its fields give it away.
  const [, firstName = ':f'] = /\{\s*(:[\w-]+)/.exec(text) ?? [];
  const isRepeated = (name: string): boolean => text.split(new RegExp(String.raw`[\s,{]${name}\s`), 3).length > 2;
  // The exceptions that Jepsen records have a `:type` of their own.
  return ![firstName === ':type' ? ':f' : firstName, ':f', ':process'].some(isRepeated) && endsEarly(text);
}

/**
 * An entry that ends with its closing bracket was written to its end, even if that bracket seems to be within a string.
 */
const lacksOnlyQuote = (text: string): boolean => /\}[\s,\])]*$/.test(text.slice(-20)) && nestingOf(text).endsInString;

export function neverEnds({ text, line }: Form): HistoryFormatError {
  const expected = 'a closing bracket or quote for each opening one. Add the missing one, or remove the entry';
  return new HistoryFormatError(line, expected, `an entry that never ends: ${show(text.slice(0, 100))}`);
}

const words = ['nil', 'null', 'true', 'false'];

/**
 * In logs and tables, no bracket shows that a value is whole. `value` stands at the very end of the file, and `earlier`
 * are the operations before it. True: it is a part of a word such as `nil`, or of a number. Throws an error if it is
 * more likely the part of another value than a value of its own.
 */
export function isValueCutOff({ value, type }: RawOperation, earlier: readonly Operation[], last: Form): boolean {
  if (typeof value === 'number' && /\d\.$/.test(last.text.slice(-2))) return true;
  const text = isScalar(value) ? String(value) : '';
  if (text === '' || !last.text.endsWith(text) || /[\w.]/.test(last.text.at(-text.length - 1) ?? '')) return false;
  let longer: string | undefined;
  for (const operation of earlier) {
    for (const known of Array.isArray(operation.value) ? operation.value : [operation.value]) {
      if (known === value) return false;
      if (typeof known === typeof value && String(known).length > text.length && String(known).startsWith(text))
        longer = String(known);
    }
  }
  if (words.some((word) => word.startsWith(text.toLowerCase())) || /^(?:[-+:]|[-+]?\d+\.)$/.test(text)) return true;
  if (longer === undefined || type !== 'ok') return false;
  throw new HistoryFormatError(
    last.line,
    'a line end. Add one if the line is whole, or else remove the line',
    `${show(text)} at the end of the file, which may be the beginning of ${show(longer)}`,
  );
}

const isScalar = (value: unknown): value is string | number => typeof value === 'string' || typeof value === 'number';

/** True for JSON whose entries aren't one line each: an array, or objects over several lines. */
export function isSpread(text: string): boolean {
  const [first = ''] = text.trimStart().split('\n', 1);
  return first.startsWith('[') || nestingOf(first).isUnclosed;
}
