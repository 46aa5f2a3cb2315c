/**
 * Reads the lines that Jepsen logs for each operation. Tabs or spaces separate the columns:
 *
 *     INFO  jepsen.util - 3	:invoke	:cas	[3 0]
 *     INFO  jepsen.util - 3	:info	:cas	:timed-out
 *     INFO  jepsen.util - 3	:info	:cas	[3 0]	:timed-out
 *
 * The log has no times, so the order of the lines is the order of events.
 */
import { NEMESIS } from '../history/operation.ts';
import { EdnError, Keyword, parseEdn, parseFirstEdn, plain } from './edn.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';

/** Jepsen's loggers, as in `jepsen.util - `, `jepsen.util: ` and `jepsen.print `. */
const logger = String.raw`\bjepsen\.(?:util|print)(?::| -)?\s+`;
const name = String.raw`(?!jepsen\.|:type\s)(?::?\w[\w.@/-]*|"[^"\t]+")`;
const columns = String.raw`\s+:(invoke|ok|fail|info)\s+:(\S+)(?:\s+(.*))?$`;
const numbered = new RegExp(String.raw`(?:^|\s)(\d+|:nemesis)${columns}`, 'is');
/** Any word could be a name. So it counts only as the first word of the message. */
const named = new RegExp(String.raw`(?:^\s*|${logger})(${name})${columns}`, 'is');
const bare = new RegExp(String.raw`^\s*${name}\s+:(?:invoke|ok|fail|info)\s`, 'i');

export interface LogColumns {
  readonly process: number | string;
  readonly type: string;
  readonly f: string;
  /** The value and the error. */
  readonly rest: string;
}

/** `undefined`: the line has no operation. */
export function columnsOf(line: string): LogColumns | undefined {
  const text = line.trimEnd();
  const first = named.exec(text) ?? numbered.exec(text);
  if (first === null) return undefined;
  const [, process = '', type = '', f = '', rest = ''] = first;
  return {
    process: /^\d+$/.test(process) ? Number(process) : process.replace(/^:|"/g, ''),
    type: type.toLowerCase(),
    f,
    rest,
  };
}

/** `undefined`: the line has no operation. */
export function parseLogLine(text: string, line: number): RawOperation | undefined {
  const found = columnsOf(text);
  if (found === undefined) return undefined;
  const { process, type, f } = found;
  const { form: value, rest: after } = loggedValue(found, line);
  // An error is either a keyword in place of the value, or any text after the value.
  if (value instanceof Keyword && mayHaveFailed(type)) return { process, type, f, value: null, error: value.name };
  const error = after.trim().replace(/^:/, '');
  return { process, type, f, value: plain(value), ...(error === '' ? {} : { error }) };
}

const mayHaveFailed = (type: string): boolean => type === 'info' || type === 'fail';

/**
 * The error of an operation that succeeded, such as `:not-found`. Other text there may be the rest of a value without
 * quotes.
 */
const errorColumn = /^(?:\s+:\S+|\t\[:.*\])$/s;

function loggedValue({ process, type, rest }: LogColumns, line: number): ReturnType<typeof parseFirstEdn> {
  if (rest === '') return { form: null, rest: '' };
  try {
    const first = parseFirstEdn(rest);
    const isAll = first.rest === '' || mayHaveFailed(type) || (type === 'ok' && errorColumn.test(first.rest));
    return isAll ? first : { form: parseEdn(rest), rest: '' };
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    // The nemesis may log plain text. Checkers don't need its value.
    if (process === NEMESIS) return { form: null, rest: '' };
    throw new HistoryFormatError(line, 'a value after the function', `${show(rest)} (${error.message})`);
  }
}

/** An operation with nothing before it on its line. */
export const isBareOperation = (text: string): boolean => bare.test(text);
