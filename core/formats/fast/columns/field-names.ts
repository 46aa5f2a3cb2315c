/**
 * Recognizes the names of fields, and the types of events, from their bytes. It compares four bytes at a time, as one
 * number, because that takes half as long as a look at each byte.
 */
import { FAIL, INFO, INVOKE, OK } from '../../../history/columns/event-columns.ts';

/** So many bytes after the last line end have to be in the buffer. */
export const wordBytes = 4;

const wordOf = (text: string): number => Buffer.from(text).readInt32LE(0);

/** Numbers come first. */
export const INDEX = 0;
export const TIME = 1;
export const PROCESS = 2;
export const INTENDED = 3;
export const TYPE = 4;
export const F = 5;
export const VALUE = 6;
export const KEY = 7;
export const NODE = 8;
export const ERROR = 9;

const indexBegin = wordOf('"ind');
const indexEnd = wordOf('ex":');
const timeBegin = wordOf('"tim');
const timeEnd = wordOf('me":');
const processBegin = wordOf('"pro');
const processMiddle = wordOf('oces');
const processEnd = wordOf('ss":');
const intendedBegin = wordOf('"int');
const intendedMiddle = wordOf('ende');
const intendedEnd = wordOf('ed":');
const typeBegin = wordOf('"typ');
const typeEnd = wordOf('pe":');
const fName = wordOf('"f":');
const valueBegin = wordOf('"val');
const valueEnd = wordOf('ue":');
const keyBegin = wordOf('"key');
const keyEnd = wordOf('ey":');
const nodeBegin = wordOf('"nod');
const nodeEnd = wordOf('de":');
const errorBegin = wordOf('"err');
const errorEnd = wordOf('or":');

export const isIndexAt = (words: DataView, at: number): boolean =>
  has(words, at, indexBegin) && has(words, at + 4, indexEnd);
export const isTimeAt = (words: DataView, at: number): boolean =>
  has(words, at, timeBegin) && has(words, at + 3, timeEnd);
export const isTypeAt = (words: DataView, at: number): boolean =>
  has(words, at, typeBegin) && has(words, at + 3, typeEnd);
export const isFAt = (words: DataView, at: number): boolean => has(words, at, fName);
export const isValueAt = (words: DataView, at: number): boolean =>
  has(words, at, valueBegin) && has(words, at + 4, valueEnd);
export const isProcessAt = (words: DataView, at: number): boolean =>
  has(words, at, processBegin) && has(words, at + 3, processMiddle) && has(words, at + 6, processEnd);

const has = (words: DataView, at: number, word: number): boolean => words.getInt32(at, true) === word;

/** The field whose name, with quotes and colon, begins at `at`. -1: it has another name. */
export function fieldAt(words: DataView, at: number): number {
  switch (words.getInt32(at, true)) {
    case fName:
      return F;
    case valueBegin:
      return words.getInt32(at + 4, true) === valueEnd ? VALUE : -1;
    case keyBegin:
      return words.getInt32(at + 2, true) === keyEnd ? KEY : -1;
    case nodeBegin:
      return words.getInt32(at + 3, true) === nodeEnd ? NODE : -1;
    case indexBegin:
      return words.getInt32(at + 4, true) === indexEnd ? INDEX : -1;
    case timeBegin:
      return words.getInt32(at + 3, true) === timeEnd ? TIME : -1;
    case processBegin:
      return words.getInt32(at + 3, true) === processMiddle && words.getInt32(at + 6, true) === processEnd
        ? PROCESS
        : -1;
    case typeBegin:
      return words.getInt32(at + 3, true) === typeEnd ? TYPE : -1;
    case intendedBegin:
      return words.getInt32(at + 4, true) === intendedMiddle && words.getInt32(at + 7, true) === intendedEnd
        ? INTENDED
        : -1;
    case errorBegin:
      return words.getInt32(at + 4, true) === errorEnd ? ERROR : -1;
    default:
      return -1;
  }
}

/** How long each name is, with quotes and colon. */
export const nameLengths = ['index', 'time', 'process', 'intended', 'type', 'f', 'value', 'key', 'node', 'error'].map(
  (name) => name.length + 3,
);

const invokeBegin = wordOf('"inv');
const invokeEnd = wordOf('oke"');
const okWord = wordOf('"ok"');
const failBegin = wordOf('"fai');
const failEnd = wordOf('ail"');
const infoBegin = wordOf('"inf');
const infoEnd = wordOf('nfo"');

/** The type whose name, with quotes, begins at `at`. -1: it is another text. */
export function typeAt(words: DataView, at: number): number {
  switch (words.getInt32(at, true)) {
    case invokeBegin:
      return words.getInt32(at + 4, true) === invokeEnd ? INVOKE : -1;
    case okWord:
      return OK;
    case failBegin:
      return words.getInt32(at + 2, true) === failEnd ? FAIL : -1;
    case infoBegin:
      return words.getInt32(at + 2, true) === infoEnd ? INFO : -1;
    default:
      return -1;
  }
}

/** Type → the length of its name, with quotes. */
export const typeLengths = [8, 4, 6, 6] as const;
