/** Follows a Jepsen log line by line, and decides which lines are operations of its history. */
import { NEMESIS } from '../history/operation.ts';
import { isComment } from './beginning.ts';
import { endsEarly } from './edn.ts';
import type { Form } from './form.ts';
import { columnsOf, isBareOperation, parseLogLine } from './jepsen-log.ts';
import { endsBeforeFunction, resemblesOperation } from './log-lookalikes.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';
import { LoggedRuns } from './runs.ts';

/** Unlike in EDN, a `#` at the beginning has no other meaning here. */
const isCommentedOut = (text: string): boolean => isComment(text) || /^\s*#/.test(text);

const colour = /\u001B\[[\d;]*m/g;
const withoutColours = (text: string): string => text.replace(colour, '');

export class LogLines {
  readonly #runs = new LoggedRuns();
  readonly #functions = new Set<unknown>();
  readonly #namedClients = new Set<string>();
  #hasLogLines = false;
  /** Other text came after the last operation. It may be the heading of a report. */
  #isAfterText = false;
  /** The first operation that was taken for a part of a report. */
  #reported: Form | undefined;
  /** The line of the first operation. */
  #sample = '';

  /** For each operation that `parse` didn't see. */
  follow(raw: RawOperation, line: number): void {
    this.#hasLogLines = true;
    this.#operation(raw, line);
  }

  /** `undefined`: the line has no operation. */
  parse(given: string, line: number): RawOperation | undefined {
    const text = withoutColours(given);
    if (isCommentedOut(text)) return undefined;
    const isBare = isBareOperation(text);
    if (isBare && this.#hasLogLines) {
      // Below the log of a run, Knossos repeats operations in its report, without the beginning of a log line.
      if (!this.#isAfterText) throw withoutBeginning({ text, line });
      if (/^\s*\d/.test(text)) this.#reported ??= { text, line };
      return undefined;
    }
    const raw = parseLogLine(text, line);
    if (raw === undefined) {
      if (resemblesOperation(text, this.#functions)) throw damaged(text, line);
      this.#isAfterText = true;
      this.#runs.other(text);
      return undefined;
    }
    if (typeof raw.process === 'string' && raw.process !== NEMESIS) {
      if (raw.type === 'invoke') this.#namedClients.add(raw.process);
      // A second nemesis, for example.
      else if (raw.type === 'info' && !this.#namedClients.has(raw.process)) return undefined;
    }
    this.#hasLogLines ||= !isBare;
    this.#sample ||= text;
    this.#operation(raw, line);
    return raw;
  }

  /** For a last line without a line end: does it end before its value, or within brackets or quotes? */
  breaksOff(given: string): boolean {
    const text = withoutColours(given);
    if (isCommentedOut(text) || (this.#hasLogLines && this.#isAfterText && isBareOperation(text))) return false;
    const found = columnsOf(text);
    return found === undefined ? endsBeforeFunction(text, this.#sample) : endsEarly(found.rest);
  }

  #operation(raw: RawOperation, line: number): void {
    this.#isAfterText = false;
    if (raw.type === 'invoke') this.#functions.add(raw.f);
    this.#runs.operation(raw, line);
    // The run goes on, so that was no report.
    if (this.#reported !== undefined) throw withoutBeginning(this.#reported);
  }
}

function withoutBeginning({ text, line }: Form): HistoryFormatError {
  const expected = 'a line that begins like the operations before it. Complete the line, or put # before it';
  return new HistoryFormatError(line, expected, `only ${show(text)}`);
}

function damaged(text: string, line: number): HistoryFormatError {
  const expected =
    'a client, one of :invoke, :ok, :fail or :info, and a function such as :read. Correct the line, or put # before it';
  return new HistoryFormatError(
    line,
    expected,
    `a damaged operation: ${show(text.replace(/^.*?jepsen\.\w+:?[\s-]*/, ''))}`,
  );
}
