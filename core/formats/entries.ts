/** Turns each line or form of a file into the operations that it describes. */
import { NEMESIS } from '../history/operation.ts';
import { type HistoryFormat, isAboutHistory, isComment } from './beginning.ts';
import { parseEdnEntry } from './edn-entry.ts';
import { isTornJson } from './ending.ts';
import type { Form } from './form.ts';
import { codeOf, remarkOn, withOutcome } from './infer/outcomes.ts';
import { parseJsonLine } from './jsonl.ts';
import { refuseTooDeep } from './limits.ts';
import { LogLines } from './log-lines.ts';
import { HistoryFormatError, type LocatedOperation, type RawOperation } from './raw-operation.ts';
import { type LineEnding, TableRows } from './table.ts';
import { isWhole, splitWhole } from './whole-operations.ts';

/** Finds the value of the invocation that this client has open. */
type ArgumentOf = (process: unknown, line: number) => unknown;

export class EntryParser {
  readonly #format: HistoryFormat;
  readonly #table: TableRows | undefined;
  readonly #argumentOf: ArgumentOf;
  readonly #log = new LogLines();
  /** The code block in Markdown that holds the history is closed. Text follows. */
  #isClosed = false;
  /** Whether each entry describes a whole operation. The first entry decides. */
  #areWhole: boolean | undefined;
  #clientsOfWholes: 'known' | 'unknown' | undefined;
  /** The `index` of each whole operation. Its two events get their own. */
  readonly indexesOfWholes: unknown[] = [];
  /** The largest status that is a number. It tells which kind of statuses the file has. */
  largestCode = 0;

  constructor(format: HistoryFormat, isTable: boolean, argumentOf: ArgumentOf) {
    this.#argumentOf = argumentOf;
    this.#format = format;
    this.#table = isTable ? new TableRows() : undefined;
  }

  /** Set if each entry describes a whole operation. Tells whether the entries also name the clients. */
  get clientsOfWholes(): 'known' | 'unknown' | undefined {
    return this.#clientsOfWholes;
  }

  /** True if each entry is one event, with its fields in the entry. The first entry of a client decides. */
  get areEvents(): boolean {
    return this.#areWhole === false && this.#table === undefined && !this.#isClosed;
  }

  /** For each operation that `parse` didn't see. */
  follow(raw: RawOperation, line: number): void {
    if (this.#format === 'jepsen-log') this.#log.follow(raw, line);
  }

  /** For a last line without a line end, before it is parsed. */
  endingOf(last: Form): LineEnding {
    if (this.#table !== undefined) return this.#table.endingOf(last);
    const isTorn =
      this.#format === 'jepsen-log' ? this.#log.breaksOff(last.text) : !this.#isClosed && isTornJson(last.text);
    return isTorn ? 'torn' : 'whole';
  }

  parse(given: Form): readonly LocatedOperation[] {
    const form = this.#table === undefined ? given : this.#table.add(given);
    if (form === undefined || form.text.trim() === '') return [];
    refuseTooDeep(form.text, form.line);
    const raw = this.#rawOf(form);
    return raw === undefined ? [] : this.#eventsOf(raw, form.line);
  }

  /** Throws an error if the file ends within an entry. */
  end(): void {
    this.#table?.end();
  }

  #rawOf(form: Form): RawOperation | undefined {
    const { text, line } = form;
    switch (this.#format) {
      case 'edn':
        return parseEdnEntry(form);
      case 'jsonl':
        this.#isClosed ||= /^\s*```/.test(text);
        if (this.#isClosed && /^\{\s*"/.test(text) && !isAboutHistory(text))
          throw new HistoryFormatError(
            line,
            'all operations in one code block',
            'more below it. Check each block on its own',
          );
        return this.#isClosed || (!text.startsWith('{') && isComment(text)) ? undefined : parseJsonLine(text, line);
      case 'jepsen-log':
        return this.#log.parse(text, line);
    }
  }

  #eventsOf(raw: RawOperation, line: number): readonly LocatedOperation[] {
    if (raw.process === NEMESIS) return this.#areWhole === true ? [] : [{ raw, line }];
    this.#areWhole ??= isWhole(raw);
    this.largestCode = Math.max(this.largestCode, codeOf(raw) ?? 0);
    if (!this.#areWhole)
      return [
        located(
          withOutcome(raw, line, ({ process }) => this.#argumentOf(process, line)),
          raw,
          line,
        ),
      ];
    if (!isWhole(raw)) throw new HistoryFormatError(line, 'the time of the call, as in the entries before it', 'none');
    this.#clientsOfWholes ??= raw.process === undefined ? 'unknown' : 'known';
    const { invocation, completion } = splitWhole(raw, line);
    this.indexesOfWholes.push(raw.index);
    const client = this.#clientsOfWholes === 'unknown' && raw.process === undefined ? { process: 0 } : {};
    return [invocation, completion].flatMap((event) =>
      event === undefined ? [] : [located({ ...event, ...client }, raw, line)],
    );
  }
}

/** `entry`: the fields from which the event was made. */
function located(raw: RawOperation, entry: RawOperation, line: number): LocatedOperation {
  const remark = remarkOn(entry, raw);
  return remark === undefined ? { raw, line } : { raw, line, remark };
}
