/** Turns each line or form of a file into the operations that it describes. */
import { NEMESIS } from '../operation.ts';
import { type HistoryFormat, isComment } from './beginning.ts';
import { parseEdnEntry } from './edn-entry.ts';
import type { Form } from './form.ts';
import { isBareOperation, parseLogLine } from './jepsen-log.ts';
import { parseJsonLine } from './jsonl.ts';
import { refuseTooDeep } from './limits.ts';
import { withOutcome } from './outcomes.ts';
import { HistoryFormatError, type LocatedOperation, type RawOperation } from './raw-operation.ts';
import { LoggedRuns } from './runs.ts';
import { TableRows } from './table.ts';
import { isWhole, splitWhole } from './whole-operations.ts';

export class EntryParser {
  readonly #format: HistoryFormat;
  readonly #table: TableRows | undefined;
  readonly #runs = new LoggedRuns();
  #hasLogLines = false;
  /** The code block in Markdown that holds the history is closed. Text follows. */
  #isClosed = false;
  /** Whether each entry describes a whole operation. The first entry decides. */
  #areWhole: boolean | undefined;
  #clientsOfWholes: 'known' | 'unknown' | undefined;

  constructor(format: HistoryFormat, isTable: boolean) {
    this.#format = format;
    this.#table = isTable ? new TableRows() : undefined;
  }

  /** Set if each entry describes a whole operation. Tells whether the entries also name the clients. */
  get clientsOfWholes(): 'known' | 'unknown' | undefined {
    return this.#clientsOfWholes;
  }

  /** True if each entry is one event, with its fields in the entry. The first entry of a client decides. */
  get areEvents(): boolean {
    return this.#areWhole === false && this.#table === undefined;
  }

  /** For each operation that `parse` didn't see. */
  follow(raw: RawOperation, line: number): void {
    if (this.#format !== 'jepsen-log') return;
    this.#hasLogLines = true;
    this.#runs.operation(raw, line);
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
        return this.#isClosed || (!text.startsWith('{') && isComment(text)) ? undefined : parseJsonLine(text, line);
      case 'jepsen-log':
        return this.#logged(text, line);
    }
  }

  #logged(text: string, line: number): RawOperation | undefined {
    // Below the log of a run, Knossos repeats operations in its report, without the beginning of a log line.
    const isBare = isBareOperation(text);
    if (isBare && this.#hasLogLines) return undefined;
    const raw = parseLogLine(text, line);
    if (raw === undefined) this.#runs.other(text);
    else {
      this.#hasLogLines ||= !isBare;
      this.#runs.operation(raw, line);
    }
    return raw;
  }

  #eventsOf(raw: RawOperation, line: number): readonly LocatedOperation[] {
    if (raw.process === NEMESIS) return this.#areWhole === true ? [] : [{ raw, line }];
    this.#areWhole ??= isWhole(raw);
    if (!this.#areWhole) return [{ raw: withOutcome(raw, line), line }];
    if (!isWhole(raw)) throw new HistoryFormatError(line, 'expected the time of the call, as in the entries before it, got none');
    this.#clientsOfWholes ??= raw.process === undefined ? 'unknown' : 'known';
    const { invocation, completion } = splitWhole(raw, line);
    const client = this.#clientsOfWholes === 'unknown' && raw.process === undefined ? { process: 0 } : {};
    return [invocation, completion].flatMap((event) => (event === undefined ? [] : [{ raw: { ...event, ...client }, line }]));
  }
}
