/**
 * Reads the fields with which most lines begin, in their usual order and without spaces. That is faster than a loop
 * that expects any field.
 */
import { COMMA, QUOTE, SPACE } from '../characters.ts';
import {
  F,
  INDEX,
  isFAt,
  isIndexAt,
  isProcessAt,
  isTimeAt,
  isTypeAt,
  isValueAt,
  PROCESS,
  TIME,
  TYPE,
  typeAt,
  typeLengths,
  VALUE,
} from './field-names.ts';
import { type FastValueReader, SLOW_PATH } from './values.ts';

export const usualFields = (1 << INDEX) | (1 << TIME) | (1 << PROCESS) | (1 << TYPE) | (1 << F) | (1 << VALUE);

export class UsualBeginning {
  readonly #bytes: Buffer;
  readonly #words: DataView;
  readonly #values: FastValueReader;
  index = 0;
  time = 0;
  process = 0;
  type = 0;
  f = 0;
  value = 0;

  constructor(bytes: Buffer, values: FastValueReader) {
    this.#bytes = bytes;
    this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#values = values;
  }

  /** `from`: the position after the brace. Returns the position after the value. -1: the line begins in another way. */
  read(from: number): number {
    const bytes = this.#bytes;
    const words = this.#words;
    const values = this.#values;
    if (!isIndexAt(words, from)) return -1;
    this.index = values.number(from + '"index":'.length);
    if (Number.isNaN(this.index) || bytes[values.end] !== COMMA || !isTimeAt(words, values.end + 1)) return -1;
    this.time = values.number(values.end + ',"time":'.length);
    if (Number.isNaN(this.time) || bytes[values.end] !== COMMA || !isProcessAt(words, values.end + 1)) return -1;
    this.process = values.number(values.end + ',"process":'.length);
    if (Number.isNaN(this.process) || bytes[values.end] !== COMMA || !isTypeAt(words, values.end + 1)) return -1;
    const at = values.end + ',"type":'.length;
    this.type = typeAt(words, at);
    const end = at + (typeLengths[this.type] ?? 0);
    if (this.type === -1 || bytes[end] !== COMMA || !isFAt(words, end + 1) || bytes[end + ',"f":'.length] !== QUOTE)
      return -1;
    this.f = values.text(end + ',"f":'.length);
    if (this.f === SLOW_PATH || bytes[values.end] !== COMMA || !isValueAt(words, values.end + 1)) return -1;
    this.value = values.value(values.end + ',"value":'.length);
    return this.value === SLOW_PATH || bytes[values.end] === SPACE ? -1 : values.end;
  }
}
