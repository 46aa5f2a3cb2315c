/** Reads a history in any of the known formats, chunk by chunk. */
import type { Operation } from '../history/operation.ts';
import { readText } from '../history/text-file.ts';
import { arrange } from './arrange.ts';
import { detectFormat, findBeginning, type HistoryFormat } from './beginning.ts';
import { refuseBinary } from './binary.ts';
import { EdnForms } from './edn-forms.ts';
import { isSpread, isTornEdn, isTornJson, isValueCutOff, neverEnds, withoutZeros } from './ending.ts';
import { EntryParser } from './entries.ts';
import { FastEntryReader } from './fast/entries.ts';
import type { Form } from './form.ts';
import { settleBareFailures } from './infer/bare-failures.ts';
import { settleCodes } from './infer/codes.ts';
import { settleEmptyReads } from './infer/empty-reads.ts';
import { type Guesses, guessesOf } from './infer/guesses.ts';
import { settleMissingKeys } from './infer/missing-keys.ts';
import { settleResults } from './infer/outcomes-in-results.ts';
import { Remarks } from './infer/remarks.ts';
import { settleUnknownFields } from './infer/unknown-fields.ts';
import { refuseTooDeep } from './limits.ts';
import { LineSplitter } from './lines.ts';
import type { EventList, OrderedHistory, OrderSource } from './order.ts';
import { type LocatedOperation, OperationBuilder } from './raw-operation.ts';
import { refuseSecondArray } from './runs.ts';

/** The operations of a history file, and what the reader had to assume. */
export interface HistoryReading {
  readonly format: HistoryFormat;
  readonly operations: readonly Operation[];
  /** Position of an operation → the line on which it begins, from 1. */
  readonly lines: readonly number[];
  /** What decided the order of the operations. */
  readonly order?: OrderSource;
  /**
   * The same operations by their times, if these contradict `order` and neither is known to be wrong. A verdict has to
   * hold under both.
   */
  readonly byTimes?: EventList;
  /** Present if the reader guessed the outcomes of some operations. It has the other readings of the file. */
  readonly guesses?: Guesses<OtherReading>;
  /** The line of a drain that may have taken values which nobody named: also those that were there at the start. */
  readonly openDrainLine?: number;
  /** The lines of the drains that ended as `ok`. The operations have dequeues in their place. */
  readonly drainLines?: readonly number[];
  /** The line of a last entry that breaks off and was left out. A verdict holds only for the entries before it. */
  readonly tornLine?: number;
  /** That entry described a whole operation, which may have begun at any time. */
  readonly lacksOperation?: true;
  /** Facts that affect the verdict: an incomplete last line that was omitted, or times that were not used. */
  readonly warnings: readonly string[];
  /** Those warnings that say what the reader took a field or a word to mean. */
  readonly inferred?: readonly string[];
  /** A function of the user made the operations, so their values are meant literally. */
  readonly isMapped?: true;
}

type OtherReading = Pick<HistoryReading, 'operations' | 'lines' | 'byTimes' | 'openDrainLine' | 'drainLines'>;

/**
 * Reads a history from a file, chunk by chunk, so the whole text is never in memory. By default it detects the format
 * from the beginning of the file. Throws a `HistoryFormatError` with the line number if the file is malformed. An
 * incomplete last line only gives a warning.
 */
export async function readHistoryFile(path: string, format?: HistoryFormat): Promise<HistoryReading> {
  return readHistoryChunks(readText(path), format);
}

/**
 * Like `readHistoryFile`, but from any source of text. Models need each drain as dequeues; checkers of runs know it as
 * it is.
 */
export async function readHistoryChunks(
  chunks: AsyncIterable<string>,
  format?: HistoryFormat,
  drains?: 'kept',
): Promise<HistoryReading> {
  const reader = new HistoryReader(format);
  for await (const chunk of chunks) reader.push(chunk);
  return reader.end(drains);
}

/** Like `readHistoryFile`, but from a text in memory. */
export function parseHistory(text: string, format?: HistoryFormat): HistoryReading {
  const reader = new HistoryReader(format);
  reader.push(text);
  return reader.end();
}

/**
 * The first operation may come after a long log of the set-up. So the search for it is repeated with more text, up to a
 * limit.
 */
const detectFirstAt = 4096;
const detectLastAt = 4 ** 12;

class HistoryReader {
  readonly #builder = new OperationBuilder();
  readonly #remarks = new Remarks(this.#builder.operations);
  readonly #warnings: string[] = [];
  #format: HistoryFormat | undefined;
  #undetected = '';
  #splitter: LineSplitter | EdnForms | undefined;
  #entries: EntryParser | undefined;
  /** No bracket ends an entry: the file is a log or a table. */
  #hasOpenEnds = false;
  #tornLine: number | undefined;

  readonly #wanted: HistoryFormat | undefined;
  #detectAt = detectFirstAt;
  /** Lines end with `\r` alone, as some spreadsheets on a Mac save them. */
  #endsLinesWithReturn = false;

  constructor(wanted: HistoryFormat | undefined) {
    this.#wanted = wanted;
  }

  push(chunk: string): void {
    if (this.#format === undefined) {
      this.#undetected += chunk;
      if (this.#undetected.length >= this.#detectAt) this.#detect();
      return;
    }
    const text = this.#endsLinesWithReturn ? chunk.replaceAll('\r', '\n') : chunk;
    for (const form of (this.#splitter as LineSplitter | EdnForms).push(text)) this.#take(form);
  }

  end(drains?: 'kept'): HistoryReading {
    if (this.#format === undefined) {
      if (this.#undetected.trim() === '')
        return { format: this.#wanted ?? 'jsonl', operations: [], lines: [], warnings: [] };
      this.#detectAt = detectLastAt;
      this.#detect();
    }
    const format = this.#format as HistoryFormat;
    if (this.#splitter instanceof EdnForms) this.#endForms(this.#splitter);
    else this.#endLines(this.#splitter as LineSplitter);
    const entries = this.#entries as EntryParser;
    entries.end();
    const open = settleEmptyReads(this.#remarks, settleUnknownFields(this.#remarks));
    settleResults(this.#remarks, open, this.#builder.namedClients);
    settleMissingKeys(this.#remarks);
    settleCodes(this.#remarks, entries.largestCode);
    settleBareFailures(this.#remarks);
    const arranged = (operations: readonly Operation[]): OrderedHistory =>
      arrange(this.#builder, entries.clientsOfWholes, entries.indexesOfWholes, operations, drains);
    const { warnings, byTimes, ...recorded } = arranged(this.#builder.operations);
    const { otherEndings, notes: inferred } = this.#remarks;
    return {
      format,
      ...recorded,
      ...(this.#tornLine !== undefined && entries.clientsOfWholes !== undefined ? { lacksOperation: true } : {}),
      ...(byTimes === undefined ? {} : { byTimes }),
      ...(otherEndings.length === 0 ? {} : { guesses: guessesOf(otherEndings, this.#builder.operations, arranged) }),
      ...(this.#tornLine === undefined ? {} : { tornLine: this.#tornLine }),
      ...(inferred.length === 0 ? {} : { inferred }),
      warnings: [...this.#warnings, ...inferred, ...warnings],
    };
  }

  /** Looks for the first operation. Unless there is enough text to give up, it may still come. */
  #detect(): void {
    const given = this.#undetected.replace(/^\uFEFF/, '');
    refuseBinary(withoutZeros(given) || given);
    this.#endsLinesWithReturn = /\r[^\n]/.test(given) && !given.includes('\n');
    const text = this.#endsLinesWithReturn ? given.replaceAll('\r', '\n') : given;
    const found = findBeginning(text, this.#wanted);
    if (found === undefined && this.#detectAt < detectLastAt) {
      this.#detectAt *= 4;
      return;
    }
    this.#undetected = '';
    const {
      format,
      skipped,
      text: operations,
      isTable = false,
      isWrapped = false,
    } = found ?? { format: this.#wanted ?? detectFormat(text), skipped: [], text };
    if (format !== 'jepsen-log' && skipped.length > 0)
      this.#warnings.push(
        `The first operation is on line ${(skipped.at(-1) ?? 0) + 1}; what stands before it was left out.`,
      );
    this.#format = format;
    this.#hasOpenEnds = isTable || format === 'jepsen-log';
    this.#entries = new EntryParser(format, isTable, (process, line) => this.#builder.invokedBy(process, line)?.value);
    const plain = new FastEntryReader(format, this.#entries, this.#builder);
    const hasForms = format === 'edn' || (format === 'jsonl' && !isTable && isSpread(operations));
    this.#splitter = hasForms ? new EdnForms(plain, isWrapped) : new LineSplitter(plain);
    this.push(operations);
  }

  #take(form: Form): void {
    for (const event of (this.#entries as EntryParser).parse(form)) this.#add(event);
  }

  #add({ raw, line, remark }: LocatedOperation): void {
    this.#builder.add(raw, line);
    if (remark !== undefined) this.#remarks.add(remark, line);
  }

  #endForms(forms: EdnForms): void {
    const ending = forms.end();
    let next = ending.next();
    for (; !next.done; next = ending.next()) this.#take(next.value);
    refuseSecondArray(forms.vectorLines, this.#builder.indexes);
    const { rest, openVectorLine } = next.value;
    if (openVectorLine !== undefined)
      this.#warnings.unshift(
        `The array that begins on line ${openVectorLine} is never closed, so its last entries may be missing.`,
      );
    if (rest === undefined) return;
    const text = withoutZeros(rest.text);
    refuseTooDeep(text, rest.line);
    // Where each entry has one line, a line end shows that the recorder finished this one.
    const isTorn =
      this.#format === 'edn' ? (forms.hasLongForms || !text.includes('\n')) && isTornEdn(text) : isTornJson(text);
    if (!isTorn) throw neverEnds(rest);
    this.#leaveOut(
      rest.line,
      `The file ends within the entry that begins on line ${rest.line}; that entry was left out.`,
    );
  }

  /**
   * Takes the last line, which counts like any other. Only if it breaks off, because the recorder was killed while it
   * wrote, is it left out: the rest of the history still counts.
   */
  #endLines(lines: LineSplitter): void {
    const rest = lines.rest();
    if (rest === undefined) return;
    const last = { text: withoutZeros(rest.text).replace(/\r$/, ''), line: rest.line };
    const { text, line } = last;
    refuseTooDeep(text, line);
    const entries = this.#entries as EntryParser;
    // Half of a Windows line end shows that the line is whole.
    const isWhole = text.trim() === '' || rest.text.endsWith('\r');
    const hasOnlyZeros = rest.text.endsWith('\0') && text === '';
    const ending = hasOnlyZeros ? 'torn' : isWhole ? 'whole' : entries.endingOf(last);
    const events = ending === 'torn' ? [] : entries.parse(last);
    const mayEndInValue = this.#hasOpenEnds && !isWhole;
    if (
      ending === 'torn' ||
      (mayEndInValue && events.some(({ raw }) => isValueCutOff(raw, this.#builder.operations, last)))
    ) {
      this.#leaveOut(line, `Line ${line}, the last, breaks off after ${text.length} characters, so it was left out.`);
      return;
    }
    for (const event of events) this.#add(event);
    if (ending === 'without-return')
      this.#warnings.unshift(
        `Line ${line}, the last, ends before the time of the return, so its operation has no known outcome.`,
      );
    if (ending === 'empty-value')
      this.#warnings.unshift(
        `Line ${line}, the last, has no value and no line end. It counts as whole; remove it if it was cut off.`,
      );
  }

  #leaveOut(line: number, warning: string): void {
    this.#tornLine = line;
    this.#warnings.unshift(warning);
  }
}
