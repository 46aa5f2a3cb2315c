/**
 * Takes entries in the usual form straight from a piece of the file. All others are left to the full parsers, which
 * understand many more forms and need several times as long. Both must find the same operation in the same entry.
 */
import type { HistoryFormat } from '../beginning.ts';
import type { EntryParser } from '../entries.ts';
import type { OperationBuilder } from '../raw-operation.ts';
import { readEdnFast } from './edn.ts';
import { FastFields } from './fields.ts';
import { readJsonFast } from './json.ts';
import { JsonLayout } from './json-layout.ts';
import { readLogFast } from './log.ts';
import { FastScanner } from './text.ts';

const readers = { jsonl: readJsonFast, edn: readEdnFast, 'jepsen-log': readLogFast } as const;

export class FastEntryReader {
  readonly #readEntry: (text: FastScanner, fields: FastFields) => boolean;
  readonly #entries: EntryParser;
  readonly #builder: OperationBuilder;
  readonly #text = new FastScanner();
  readonly #fields = new FastFields();
  readonly #isJson: boolean;
  #layout: JsonLayout | undefined;

  constructor(format: HistoryFormat, entries: EntryParser, builder: OperationBuilder) {
    this.#readEntry = readers[format];
    this.#isJson = format === 'jsonl';
    this.#entries = entries;
    this.#builder = builder;
  }

  /**
   * Returns the position after the entry that begins at `from`. `undefined`: it needs the slow path. `end`: the
   * position of a later line end.
   */
  read(text: string, from: number, end: number): number | undefined {
    if (!this.#entries.areEvents) return undefined;
    this.#fields.clear();
    const after = this.#layout?.read(text, from, this.#fields) ?? this.#readByCharacter(text, from, end);
    return after !== undefined && this.#fields.areUsual() ? after : undefined;
  }

  #readByCharacter(text: string, from: number, end: number): number | undefined {
    this.#text.open(text, from, end);
    if (!this.#readEntry(this.#text, this.#fields)) return undefined;
    if (this.#isJson) this.#layout ??= new JsonLayout(text.slice(from, this.#text.at));
    return this.#text.at;
  }

  /** Adds the entry that was read last to the history. */
  take(line: number): void {
    this.#entries.follow(this.#fields, line);
    this.#builder.add(this.#fields, line);
  }
}
