/**
 * Finds the first operation of a file, and its format. People put titles, comments or the log of the set-up before it.
 */

import { meaningOf } from './infer/spelling.ts';
import { HistoryFormatError, show } from './raw-operation.ts';
import { readTitleRow } from './table.ts';

/** JSON, Jepsen's EDN, or the lines of Jepsen's log. */
export type HistoryFormat = 'jsonl' | 'edn' | 'jepsen-log';

export interface Beginning {
  readonly format: HistoryFormat;
  /**
   * Except for a log, the text with blank lines in place of what comes before the first operation, so that line numbers
   * stay right.
   */
  readonly text: string;
  /** Lines before the first operation that are neither blank nor comments. */
  readonly skipped: readonly number[];
  /** The entries are the rows of a table, below its title row. */
  readonly isTable?: boolean;
  /** The entries are an array within an object. What follows the array is no part of the history. */
  readonly isWrapped?: boolean;
}

const firstEntry: readonly (readonly [HistoryFormat, RegExp])[] = [
  ['jsonl', /^\[?\s*\{\s*"/],
  // Lines such as `[ok] done` and `(node:71) Warning` are part of a log.
  ['edn', /^(?:[[(]\s*)?(?:[{;\])]|#_|#[^\s{[(]*\s*[{[(](?![\s{]*"))/],
  ['jepsen-log', /^[^\n]*\s:(invoke|ok|fail|info)\s/i],
];
/** In a log, a map may stand on a line of its own long before the first operation. */
const logLine = /^\S*.{0,40}\b(?:INFO|WARN|ERROR|DEBUG)\b/;

/** Comments as people write them above their data, and the fences of Markdown. `#{`, `#_` and `#tag` are EDN. */
export const isComment = (line: string): boolean => /^\s*(?:;|\/\/|#+(?:\s|$)|```)/.test(line);

/** Some recorders begin with a line about the run: `{"test": "register", "seed": 7}`. */
export function isAboutHistory(line: string): boolean {
  if (!/^\{\s*".*\}\s*$/.test(line)) return false;
  try {
    const fields = new Set(Object.keys(JSON.parse(line) as object).map((name) => meaningOf(name)?.field));
    return !fields.has('f') && !fields.has('input') && !(fields.has('type') && fields.has('process'));
  } catch {
    return false;
  }
}

/** `{"name": "run 5", "history": [` */
const wrapper = /^\s*\{\s*"(?:[^[\]{}]*,\s*")?(?:history|operations|ops|events|entries)"\s*:\s*(?=\[\s*\{)/i;

/** `undefined`: no line looks like an operation of a known format, or of the format `given`. */
export function findBeginning(text: string, given?: HistoryFormat): Beginning | undefined {
  const [before = ''] = given === undefined || given === 'jsonl' ? (wrapper.exec(text) ?? []) : [];
  if (before !== '')
    return {
      format: 'jsonl',
      text: before.replace(/[^\n]/g, '') + text.slice(before.length),
      skipped: [],
      isWrapped: true,
    };
  const found = search(text, given, true);
  if (given === undefined && found?.format === 'edn' && isLogBelowMap(found.text))
    return search(text, 'jepsen-log', true);
  if (found !== undefined || given !== undefined) return found;
  // A title such as `INFO starting` only looks like a log.
  const belowTitle = search(text, undefined, false);
  return belowTitle?.isTable === true || beginsWithOperation(belowTitle?.text ?? '') ? belowTitle : undefined;
}

/** The output of a build tool may begin with a map that is no operation. */
function isLogBelowMap(text: string): boolean {
  if (beginsWithOperation(text)) return false;
  const lines = text.trimStart().slice(0, 4_000).split('\n');
  return lines.some((line) => /^\w/.test(line) && logLine.test(line));
}

function beginsWithOperation(text: string): boolean {
  const [entry = ''] = text.trimStart().slice(0, 2_000).split('}', 1);
  const fields = new Set(entry.match(/"[^"]*"(?=\s*:)|:[\w-]+/g)?.map((name) => meaningOf(name)?.field));
  return (
    (fields.has('f') || fields.has('input')) && (fields.has('call') || (fields.has('type') && fields.has('process')))
  );
}

/** `expectsLog`: after a line of a log, only a logged operation counts. */
function search(text: string, given: HistoryFormat | undefined, expectsLog: boolean): Beginning | undefined {
  const skipped: number[] = [];
  let wanted = given;
  let from = 0;
  for (let line = 1; from < text.length; line++) {
    const end = text.indexOf('\n', from);
    const own = text.slice(from, end === -1 ? undefined : end);
    if (own.trim() !== '' && !isComment(own)) {
      const rest = text.slice(from, from + 2_000).trimStart();
      const format = firstEntry.find(([name, pattern]) => (wanted ?? name) === name && pattern.test(rest))?.[0];
      // The reader of logs skips other lines itself, and notices a damaged operation among them.
      if (format === 'jepsen-log') return { format, text, skipped };
      if (format !== undefined && !isAboutHistory(own))
        return { format, text: '\n'.repeat(line - 1) + text.slice(from), skipped };
      if ((wanted ?? 'jsonl') === 'jsonl' && readTitleRow(own) !== undefined)
        return { format: 'jsonl', text: '\n'.repeat(line - 1) + text.slice(from), skipped, isTable: true };
      if (expectsLog && wanted === undefined && logLine.test(own)) wanted = 'jepsen-log';
      skipped.push(line);
    }
    if (end === -1) return undefined;
    from = end + 1;
  }
  return undefined;
}

/**
 * Detects the format from the beginning of a file. Throws a `HistoryFormatError` if it is none of the known formats.
 */
export function detectFormat(beginning: string): HistoryFormat {
  const text = beginning.replace(/^\uFEFF/, '').trimStart();
  if (/^\{\s*"/.test(text)) return 'jsonl';
  if (/^(;|#|\{|\[|\()/.test(text)) return 'edn';
  if (/\s:(invoke|ok|fail|info)\s/.test(text)) return 'jepsen-log';
  const table = 'a table with a title row such as time,process,type,f,value';
  throw new HistoryFormatError(1, `JSON lines, EDN or Jepsen log lines, or ${table}`, show(text.slice(0, 60)));
}
