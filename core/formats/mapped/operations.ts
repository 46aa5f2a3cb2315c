/**
 * What a user's map may return. The rules are strict, because a slip in a map would otherwise become a verdict: with a
 * mistyped `entry.vlaue`, every read would seem to have found nothing.
 */
import type { CompletionType, OperationType } from '../../history/operation.ts';
import { maxNesting } from '../limits.ts';
import { HistoryFormatError, type RawOperation, show } from '../raw-operation.ts';

interface Common {
  /** The client. */
  readonly process: number | string;
  readonly f: string;
  readonly key?: string | number | null;
  /** Why an operation ended as `fail` or `info`. */
  readonly error?: string | null;
}

/** An invocation or a completion. */
export interface MappedEvent extends Common {
  readonly type: OperationType;
  readonly value: unknown;
  readonly time?: number | bigint;
  readonly index?: number;
}

/** An invocation together with its completion. */
export interface MappedOperation extends Common {
  readonly type: CompletionType;
  readonly input: unknown;
  readonly output: unknown;
  readonly call: number | bigint;
  /** `null`: it never returned. Its type is then `info`. */
  readonly return: number | bigint | null;
}

/** Declared as a method, so that the user's function can give `entry` the type that its file has. */
interface Mapping {
  map(
    entry: unknown,
    position: number,
  ): MappedEvent | MappedOperation | readonly (MappedEvent | MappedOperation)[] | null;
}

/** Turns an entry of a file into what it describes. `null` leaves the entry out. */
export type EntryMap = Mapping['map'];

export interface MappedEntry {
  readonly events: readonly RawOperation[];
  readonly isWhole: boolean;
  readonly line: number;
}

type Rule = readonly [expected: string, holds: (value: unknown) => boolean, need?: 'optional'];

const isTime = (value: unknown): boolean => Number.isFinite(value) || typeof value === 'bigint';
const isName = (value: unknown): boolean => typeof value === 'string' && value !== '';
const isCompletion = (value: unknown): boolean => value === 'ok' || value === 'fail' || value === 'info';
const json: Rule = ['a value that JSON can hold, or null', (value) => partThatIsNoJson(value) === undefined];

const common: Readonly<Record<keyof Common, Rule>> = {
  process: [
    'a whole number or a name',
    (value) => isName(value) || (Number.isSafeInteger(value) && Number(value) >= 0),
  ],
  f: ['the name of a function', isName],
  key: [
    'a string, a number or null',
    (value) => value === null || typeof value === 'string' || Number.isFinite(value),
    'optional',
  ],
  error: ['a string or null', (value) => value === null || typeof value === 'string', 'optional'],
};

const eventRules: Readonly<Record<keyof MappedEvent, Rule>> = {
  ...common,
  type: ['invoke, ok, fail or info', (value) => value === 'invoke' || isCompletion(value)],
  value: json,
  time: ['a number or a bigint', isTime, 'optional'],
  index: ['a whole number', Number.isSafeInteger, 'optional'],
};

const wholeRules: Readonly<Record<keyof MappedOperation, Rule>> = {
  ...common,
  type: ['ok, fail or info', isCompletion],
  input: json,
  output: json,
  call: ['a number or a bigint', isTime],
  return: ['a number, a bigint or null', (value) => value === null || isTime(value)],
};

/** Throws a `HistoryFormatError` unless the map returned operations or `null` for the entry on `line`. */
export function readReturned(returned: unknown, line: number): readonly MappedEntry[] {
  if (returned === null) return [];
  return (Array.isArray(returned) ? (returned as readonly unknown[]) : [returned]).map((one) => readOne(one, line));
}

function readOne(returned: unknown, line: number): MappedEntry {
  const refusal = (expected: string, got: string): HistoryFormatError =>
    new HistoryFormatError(line, expected, `${got} from the map`);
  if (!isPlainObject(returned))
    throw refusal(
      'an operation such as { process, type, f, value }, a list of them, or null to leave the entry out',
      describe(returned),
    );
  const isWhole = 'call' in returned;
  const rules: Readonly<Record<string, Rule>> = isWhole ? wholeRules : eventRules;
  const extra = Object.keys(returned).find((name) => !Object.hasOwn(rules, name));
  if (extra !== undefined)
    throw refusal(`only the fields ${Object.keys(rules).join(', ')}`, `the field ${show(extra)}`);
  for (const [name, [expected, holds, need]] of Object.entries(rules)) {
    if (name in returned ? holds(returned[name]) : need === 'optional') continue;
    throw refusal(
      `${name} to be ${expected}`,
      name in returned ? `${name}: ${describe(returned[name])}` : `no ${name}`,
    );
  }
  const { type, error = null, process, f, key, call, input, output, return: end } = returned;
  if (type === 'ok' && error !== null)
    throw refusal('an error only with the type fail or info', 'an error with the type ok');
  // A copy, because the map may return the same object each time.
  if (!isWhole) return { events: [{ ...returned, value: copyOf(returned['value']) }], isWhole, line };
  if (end === null && type !== 'info')
    throw refusal('the type info for an operation that never returned', `the type ${show(type)}`);
  const invocation = { process, f, key, type: 'invoke', value: copyOf(input), time: call };
  const completion = { process, f, key, type, value: copyOf(output), time: end, error };
  return { events: end === null ? [invocation] : [invocation, completion], isWhole, line };
}

const copyOf = (value: unknown): unknown =>
  typeof value === 'object' && value !== null ? structuredClone(value) : value;

function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.prototype.toString.call(value) === '[object Object]';
}

const describe = (value: unknown): string => partThatIsNoJson(value) ?? show(value);

/** Names the first part that JSON can't hold. Checkers compare values as JSON, where `NaN` would equal `null`. */
export function partThatIsNoJson(value: unknown, depth = 0): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
    return undefined;
  if (value === undefined || typeof value === 'number') return String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (!Array.isArray(value) && !isPlainObject(value)) return `a ${Object.prototype.toString.call(value).slice(8, -1)}`;
  if (depth > maxNesting) return `a value that is nested more than ${maxNesting} deep`;
  for (const part of Array.isArray(value) ? (value as readonly unknown[]) : Object.values(value)) {
    const found = partThatIsNoJson(part, depth + 1);
    if (found !== undefined) return found;
  }
  return undefined;
}
