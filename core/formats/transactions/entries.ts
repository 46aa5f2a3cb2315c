/**
 * Reads the entries of a history of transactions, as Elle and Seamproof write them:
 *
 *     {:index 3, :type :ok, :process 1, :f :txn, :value [[:append 255 8] [:r 253 [1 3 4]]]}
 *     {"index":3,"type":"ok","process":1,"f":"txn","value":[["append",255,8],["r",253,[1,3,4]]]}
 */

import { EITHER, LIST, REGISTER, type StagedOperations } from '../../history/transactions/staged.ts';
import { NIL, READ, type TransactionModel, WRITE } from '../../history/transactions/table.ts';
import { isTornEdn, isTornJson, neverEnds, withoutZeros } from '../ending.ts';
import { refuseTooLong } from '../limits.ts';
import { type EntryType, TransactionRecorder } from './recorder.ts';
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  CLOSE_LIST,
  incomplete,
  OPEN_BRACE,
  OPEN_BRACKET,
  OPEN_LIST,
  QUOTE,
  Scanner,
} from './scanner.ts';

const entryTypes: readonly EntryType[] = ['invoke', 'ok', 'fail', 'info'];
const [V, T, P, F, I] = Buffer.from('vtpfi') as unknown as readonly [number, number, number, number, number];
const noClient = -1;
const nemesis = -2;

export class EntryReader {
  readonly recorder: TransactionRecorder;
  readonly #scanner: Scanner;
  #type: EntryType | undefined;
  #client = noClient;
  #isTransaction = false;
  /** The entry says what it did in the form of a transaction. */
  #hasOperations = false;
  /** Why the value is no transaction. */
  #oddity = '';
  #lastIndex = -1;

  constructor(isJson: boolean, model?: TransactionModel) {
    this.recorder = new TransactionRecorder(model);
    this.#scanner = new Scanner(isJson);
  }

  /** Reads all whole entries. Returns the position of the first byte that it still needs. `bytes[end]` must be 0. */
  read(bytes: Uint8Array, end: number, isLast: boolean): number {
    const scanner = this.#scanner;
    scanner.bytes = bytes;
    scanner.at = 0;
    scanner.end = end;
    scanner.isLast = isLast;
    let from = 0;
    let line = scanner.line;
    try {
      for (;;) {
        from = scanner.at;
        line = scanner.line;
        const byte = scanner.next();
        if (byte === OPEN_BRACE) this.#readEntry();
        // The entries may be the elements of one array.
        else if (byte === OPEN_BRACKET || byte === CLOSE_BRACKET || byte === OPEN_LIST || byte === CLOSE_LIST)
          scanner.at++;
        else if (byte === 0 && scanner.at >= end) return end;
        else throw scanner.unexpected('an operation, that is a map', scanner.readText().slice(0, 40));
      }
    } catch (error) {
      if (error !== incomplete) throw error;
      scanner.at = from;
      scanner.line = line;
      if (!isLast) return from;
      scanner.next();
      this.#refuseUnlessTorn();
      this.recorder.table.tornLine = scanner.line;
      this.recorder.table.problems.push({
        line: scanner.line,
        message: 'the last entry breaks off, so it was left out',
      });
      return end;
    }
  }

  /** An entry with a missing bracket also reaches to the end of the file, and hides all entries after it. */
  #refuseUnlessTorn(): void {
    const { bytes, at, end, line, isJson } = this.#scanner;
    refuseTooLong(end - at, line);
    const text = withoutZeros(new TextDecoder().decode(bytes.subarray(at, end)));
    if (!(isJson ? isTornJson(text) : isTornEdn(text))) throw neverEnds({ text, line });
  }

  #readEntry(): void {
    const scanner = this.#scanner;
    scanner.next();
    const { line } = scanner;
    scanner.at++;
    this.#type = undefined;
    this.#client = noClient;
    this.#isTransaction = false;
    this.#hasOperations = false;
    this.#oddity = '';
    this.recorder.staged.clear();
    let index = -1;
    while (scanner.next() !== CLOSE_BRACE) {
      scanner.readWord();
      // The first letter leaves at most two names to compare.
      switch (scanner.firstLetter) {
        case V:
          if (scanner.wordIs('value')) this.#readValue();
          else scanner.skip();
          break;
        case T:
          if (scanner.wordIs('type')) this.#readType();
          else scanner.skipValue();
          break;
        case P:
          if (scanner.wordIs('process')) this.#readProcess();
          else scanner.skip();
          break;
        case F:
          if (scanner.wordIs('f')) {
            scanner.readWord();
            this.#isTransaction = scanner.wordIs('txn');
          } else scanner.skip();
          break;
        case I:
          if (scanner.wordIs('index')) {
            scanner.next();
            index = scanner.readSmallNumber();
            if (index < 0) scanner.skip();
          } else scanner.skip();
          break;
        default:
          scanner.skip();
      }
    }
    scanner.at++;
    this.#finish(line, index);
  }

  #finish(line: number, index: number): void {
    if (this.#client === nemesis) return;
    const type = this.#type;
    if (type === undefined) throw this.#error(line, 'a type: invoke, ok, fail or info', 'an entry without one');
    if (!this.#hasOperations) {
      if (this.#isTransaction && type === 'invoke')
        throw this.#error(line, 'a transaction such as [["r", 1, null], ["append", 1, 2]]', this.#oddity || 'nothing');
      // Other operations in the same file belong to other checks.
      if (!this.#isTransaction) return;
    }
    if (index >= 0 && index <= this.#lastIndex)
      throw this.#error(line, `an index above ${this.#lastIndex}`, String(index));
    if (index >= 0) this.#lastIndex = index;
    const { clients } = this.recorder.table;
    const client = this.#client === noClient ? clients.numberOf('') : this.#client;
    this.recorder.record(type, client, line, this.#hasOperations);
  }

  #error(line: number, expected: string, got: string): Error {
    this.#scanner.line = line;
    return this.#scanner.unexpected(expected, got);
  }

  #readType(): void {
    const scanner = this.#scanner;
    scanner.readWord();
    for (const type of entryTypes) if (scanner.wordIs(type)) this.#type = type;
    if (this.#type === undefined) throw scanner.unexpected('a type: invoke, ok, fail or info', scanner.word());
  }

  #readProcess(): void {
    const scanner = this.#scanner;
    scanner.next();
    const number = scanner.readSmallNumber();
    const { clients } = this.recorder.table;
    if (number >= 0) {
      this.#client = clients.numberOf(number);
      return;
    }
    scanner.readWord();
    this.#client = scanner.wordIs('nemesis') ? nemesis : clients.numberOf(scanner.word());
  }

  #readValue(): void {
    const scanner = this.#scanner;
    const byte = scanner.next();
    const { at, line } = scanner;
    this.#hasOperations = (byte === OPEN_BRACKET || byte === OPEN_LIST) && this.#readOperations();
    if (this.#hasOperations) return;
    this.recorder.staged.clear();
    scanner.at = at;
    scanner.line = line;
    const text = scanner.readText();
    if (this.#oddity === '') this.#oddity = text.slice(0, 60);
  }

  /** False: this is no transaction. */
  #readOperations(): boolean {
    const scanner = this.#scanner;
    scanner.at++;
    for (;;) {
      const byte = scanner.next();
      if (byte === CLOSE_BRACKET || byte === CLOSE_LIST) break;
      if (byte !== OPEN_BRACKET && byte !== OPEN_LIST) return false;
      scanner.at++;
      if (!this.#readOperation()) return false;
    }
    scanner.at++;
    return true;
  }

  #readOperation(): boolean {
    const scanner = this.#scanner;
    const { staged, table } = this.recorder;
    const first = scanner.next();
    if (first === OPEN_BRACKET || first === CLOSE_BRACKET || first === OPEN_BRACE || first === 0) return false;
    scanner.readWord();
    const isAppend = scanner.wordIs('append');
    const isRead = !isAppend && (scanner.wordIs('r') || scanner.wordIs('read'));
    if (!isAppend && !isRead && !scanner.wordIs('w') && !scanner.wordIs('write')) {
      this.#oddity = `the function ${scanner.word().slice(0, 40)}`;
      return false;
    }
    const key = this.#readKey();
    if (key < 0) return false;
    const byte = scanner.next();
    if (isRead && (byte === CLOSE_BRACKET || byte === CLOSE_LIST)) staged.add(READ, EITHER, key, NIL, -1);
    else if (isRead && (byte === OPEN_BRACKET || byte === OPEN_LIST)) this.#readList(staged, key);
    else {
      const value = this.#readScalar();
      if (isRead) staged.add(READ, value === NIL ? EITHER : REGISTER, key, value, -1);
      else staged.add(WRITE, isAppend ? LIST : REGISTER, key, value, -1);
    }
    const close = scanner.next();
    if (close !== CLOSE_BRACKET && close !== CLOSE_LIST) return false;
    scanner.at++;
    return table.keys.count > 0;
  }

  #readKey(): number {
    const scanner = this.#scanner;
    const byte = scanner.next();
    const number = scanner.readSmallNumber();
    const { keys } = this.recorder.table;
    if (number >= 0) return keys.numberOf(number);
    if (byte === CLOSE_BRACKET || byte === 0) return -1;
    if (byte === OPEN_BRACKET || byte === OPEN_BRACE || byte === OPEN_LIST) return keys.numberOf(scanner.readText());
    scanner.readWord();
    return keys.numberOf(scanner.word());
  }

  #readList(staged: StagedOperations, key: number): void {
    const scanner = this.#scanner;
    const from = staged.elementCount;
    scanner.at++;
    for (;;) {
      scanner.readPlainNumbers(staged);
      const byte = scanner.next();
      if (byte === CLOSE_BRACKET || byte === CLOSE_LIST) break;
      staged.addElement(this.#readScalar());
    }
    scanner.at++;
    staged.add(READ, LIST, key, from, staged.elementCount - from);
  }

  #readScalar(): number {
    const scanner = this.#scanner;
    const byte = scanner.next();
    const number = scanner.readSmallNumber();
    if (number >= 0) return number;
    if (byte !== QUOTE && byte !== OPEN_BRACKET && byte !== OPEN_BRACE) {
      const { at, line } = scanner;
      scanner.readWord();
      if (scanner.wordIs('nil') || scanner.wordIs('null')) return NIL;
      scanner.at = at;
      scanner.line = line;
    }
    return this.recorder.table.values.codeOf(scanner.readText());
  }
}
