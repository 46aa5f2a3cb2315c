/**
 * Understands entries whose fields have other names or spellings: capitals, the colons of Clojure's keywords, numbers
 * or dates as text, and units in the name of a time, such as `start_ms`.
 */
import { NEMESIS, type OperationType } from '../../history/operation.ts';
import type { RawOperation } from '../raw-operation.ts';
import { readTime, type TimeUnit } from '../times.ts';

/**
 * Field → its names, without capitals, spaces and underscores. If an entry has several of them, the first one counts.
 */
const namesOf: Readonly<Partial<Record<keyof RawOperation, string>>> = {
  index: 'index',
  process: 'process client clientid processid thread threadid worker workerid session sessionid',
  type: 'type outcome status state phase event eventtype',
  succeeded: 'ok success succeeded successful',
  f: 'f op operation function func fn method action command',
  value: 'value val',
  input: 'input arg args argument arguments request',
  output: 'output result response',
  gaveUp: 'unknown indeterminate timeout timedout',
  error: 'error err exception errormessage errormsg errmsg',
  node: 'node',
  key: 'key',
  intended: 'intended',
  time: 'time timestamp ts at when',
  call: 'call called calledat calltime start started startedat starttime begin began begunat begintime invoke invoked invokedat invoketime invocation invocationtime requestedat requesttime sent sentat issuedat',
  return:
    'return returned returnedat returntime end ended endedat endtime finish finished finishedat finishtime complete completed completedat completetime completion completiontime respondedat received receivedat doneat stop stopped stoppedat stoptime',
};

interface Meaning {
  readonly field: keyof RawOperation;
  /** Its place among the names of the field. */
  readonly rank: number;
  /** The unit that the name of a time states. */
  readonly unit?: TimeUnit;
}

const meanings = new Map<string, Meaning>(
  Object.entries(namesOf).flatMap(([field, names]) =>
    names.split(' ').map((name, rank) => [name, { field: field as keyof RawOperation, rank }] as const),
  ),
);

const isTime = (field: keyof RawOperation): boolean => field === 'time' || field === 'call' || field === 'return';

const units: readonly (readonly [TimeUnit, RegExp])[] = [
  ['nanoseconds', /_?(?:ns|nanos|nanosec|nanoseconds)$/],
  ['microseconds', /_?(?:us|µs|μs|micros|microsec|microseconds)$/],
  ['milliseconds', /_?(?:ms|millis|millisec|milliseconds)$/],
  ['seconds', /_(?:s|sec|secs|seconds)$/],
];

/** What a field of this name holds. `undefined`: nothing that matters here. */
export function meaningOf(name: string): Meaning | undefined {
  if (meanings.has(name)) return meanings.get(name);
  const words = name
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '_')
    .replace(/^_|_$/g, '');
  return meanings.get(words.replaceAll('_', '')) ?? meaningWithUnit(words);
}

function meaningWithUnit(words: string): Meaning | undefined {
  for (const [unit, ending] of units) {
    const meaning = ending.test(words) ? meanings.get(words.replace(ending, '').replaceAll('_', '')) : undefined;
    if (meaning !== undefined && isTime(meaning.field)) return { ...meaning, unit };
  }
  return undefined;
}

const types: ReadonlySet<unknown> = new Set(['invoke', 'ok', 'fail', 'info']);

export const ownNames: ReadonlySet<unknown> = new Set([
  'index',
  'time',
  'process',
  'type',
  'f',
  'value',
  'key',
  'error',
  'node',
  'intended',
]);

type OtherFields = Readonly<Partial<Record<'result' | 'ok' | 'success', unknown>>>;

/**
 * True for an entry as this tool and most others write it. Only others take the time to be respelled. `names`: the
 * names of its fields in the file.
 */
export function isUsual(entry: RawOperation & OtherFields, names: () => Iterable<unknown>): boolean {
  const { index, process, type, time, f, value, output, result, ok, success } = entry;
  if (ok !== undefined || success !== undefined) return false;
  if (
    typeof index === 'string' ||
    !types.has(type) ||
    (typeof process !== 'number' && process !== NEMESIS) ||
    typeof f !== 'string'
  )
    return false;
  const hasTime = typeof time === 'number' || typeof time === 'bigint';
  if (hasTime && value !== undefined && output === undefined && result === undefined) return true;
  if (!hasTime && time !== undefined) return false;
  // The time or the value may be there under another name.
  for (const name of names()) if (!ownNames.has(name)) return false;
  return true;
}

export function respell(entry: object): RawOperation {
  const raw: Record<string, unknown> = {};
  const ranks: Record<string, number> = {};
  let callUnit: TimeUnit | undefined;
  for (const [name, value] of Object.entries(entry)) {
    const meaning = meaningOf(name);
    // A field such as `timeout` may also be a setting.
    if (
      meaning === undefined ||
      value === undefined ||
      (meaning.field === 'gaveUp' && value !== true && value !== 'True')
    )
      continue;
    const { field, rank, unit } = meaning;
    const isBetter =
      raw[field] === undefined || raw[field] === null || (value !== null && rank < (ranks[field] as number));
    if (!isBetter) continue;
    raw[field] = isTime(field) && typeof value === 'string' ? (readTime(value.trim()) ?? value) : value;
    ranks[field] = rank;
    if (unit === undefined) continue;
    if (field !== 'time' && callUnit !== undefined && callUnit !== unit) raw['hasTwoUnits'] = true;
    if (field !== 'time') callUnit = unit;
    raw['timeUnit'] = unit;
  }
  const { index, process, type, f } = raw;
  if (typeof index === 'string' && /^\d+$/.test(index)) raw['index'] = Number(index);
  if (typeof process === 'string') raw['process'] = /^\d+$/.test(process) ? Number(process) : withoutColon(process);
  if (typeof type === 'string')
    raw['type'] = returning.has(lettersOf(type)) && raw['process'] !== NEMESIS ? RETURNED : (typeOf(type) ?? type);
  if (typeof type === 'string' && /^:?(?:error|failed|failure)$/i.test(type)) raw['isTypeVague'] = true;
  // A status beside `ok` or `invoke` may be anything, such as the state of an order. Other types leave the outcome
  // open.
  raw['status'] = types.has(raw['type']) ? undefined : statusOf(entry, type);
  if (typeof f === 'string') raw['f'] = functionOf(f.trim());
  return f === undefined ? withNestedFunction(raw) : raw;
}

function statusOf(entry: object, type: unknown): unknown {
  return Object.entries(entry).find(([name, word]) => /^:?(?:status|outcome)$/i.test(name) && word !== type)?.[1];
}

/**
 * The invocation of a whole operation has no value if its function only observes. So the name of such a function must
 * be known here.
 */
function functionOf(name: string): string {
  const word = withoutColon(name);
  return observing.has(word.toLowerCase()) ? word.toLowerCase() : word;
}

/** Porcupine and others keep the function in the input: `{"input": {"op": "write", "value": 1}}`. */
function withNestedFunction(raw: RawOperation): RawOperation {
  if (typeof raw.input !== 'object' || raw.input === null || Array.isArray(raw.input)) return raw;
  const { f, key, value, input } = respell(raw.input);
  return f === undefined ? raw : { ...raw, f, key: raw.key ?? key, input: value ?? input ?? null };
}

/**
 * Other words for the type of an event or the outcome of an operation. Words that don't exclude an effect, such as
 * `error`, are `info`.
 */
const typeWords: Readonly<Record<OperationType, string>> = {
  invoke: 'invoke invocation call begin start request',
  ok: 'ok success succeeded successful complete completed return returned response',
  fail: 'fail failed failure rejected aborted',
  info: 'info unknown indeterminate pending timeout timedout crashed error',
};
const typesByWord = new Map(
  Object.entries(typeWords).flatMap(([type, words]) =>
    words.split(' ').map((word) => [word, type as OperationType] as const),
  ),
);

/** The type of a completion whose word doesn't say how the operation ended. Its other fields decide that. */
export const RETURNED = 'returned';
const returning: ReadonlySet<string> = new Set(['complete', 'completed', 'return', RETURNED, 'response']);

const lettersOf = (word: string): string => word.toLowerCase().replace(/[^a-z]/g, '');

export const typeOf = (word: string): OperationType | undefined => typesByWord.get(lettersOf(word));

const withoutColon = (word: string): string => word.replace(/^:/, '');

/** Functions whose result is the value. Their invocation has none. */
export const observing: ReadonlySet<unknown> = new Set(['read', 'get', 'dequeue', 'pop']);
