/** Reads a line that Jepsen logged for an operation, if the value is simple. `jepsen-log.ts` describes the format. */
import { COLON, HASH, isDigit, LINE_END, SEMICOLON, SLASH, SPACE, TAB } from './characters.ts';
import { readFormFast } from './edn.ts';
import type { FastFields } from './fields.ts';
import type { FastScanner } from './text.ts';

/** False: the line needs the slow path, or has no operation. */
export function readLogFast(text: FastScanner, fields: FastFields): boolean {
  const from = findProcess(text);
  if (from === undefined) return false;
  text.at = from;
  fields.process = text.number();
  if (!skipBlanks(text) || !text.take(COLON)) return false;
  fields.type = text.name();
  if (!skipBlanks(text) || !text.take(COLON)) return false;
  fields.f = text.name();
  if (!skipBlanks(text)) return false;
  if (text.take(COLON)) return readError(text, fields);
  fields.value = readFormFast(text);
  return fields.value !== undefined;
}

/** A keyword in place of the value is an error, if the operation may have failed. */
function readError(text: FastScanner, fields: FastFields): boolean {
  fields.value = null;
  fields.error = text.name();
  return fields.error !== undefined && (fields.type === 'info' || fields.type === 'fail');
}

/**
 * Finds the number of the process, which stands before the first word with a colon. `undefined`: there is none, or only
 * white space stands before it. Such a line may belong to a report below the log. A line that may be a comment is left
 * to the full parser too.
 */
function findProcess(text: FastScanner): number | undefined {
  const start = text.at;
  let at = start;
  for (let code = text.codeAt(at); code !== COLON || isVisible(text.codeAt(at - 1)); code = text.codeAt(++at))
    if (code === LINE_END) return undefined;
  do at--;
  while (at > start && isBlank(text.codeAt(at)));
  if (!isDigit(text.codeAt(at))) return undefined;
  while (at > start && isDigit(text.codeAt(at - 1))) at--;
  if (at === start || !isBlank(text.codeAt(at - 1))) return undefined;
  for (let first = start; first < at; first++) {
    const code = text.codeAt(first);
    if (isVisible(code)) return code === HASH || code === SEMICOLON || code === SLASH ? undefined : at;
  }
  return undefined;
}

const isBlank = (code: number): boolean => code === SPACE || code === TAB;
/** Leaves out all white space. */
const isVisible = (code: number): boolean => code > SPACE && code < 127;

function skipBlanks(text: FastScanner): boolean {
  const from = text.at;
  while (isBlank(text.next)) text.at++;
  return text.at > from;
}
