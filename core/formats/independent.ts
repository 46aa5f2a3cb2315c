/**
 * Splits the keys from the values of Jepsen's `independent` workloads, whose operations have `[key value]` in place of
 * the value. In EDN such a pair looks like any other vector. But only these workloads invoke reads with `[key nil]`: a
 * read in other workloads has no input.
 */
import { NEMESIS, type Operation } from '../history/operation.ts';
import { observing } from './infer/spelling.ts';
import type { EventList } from './order.ts';
import { HistoryFormatError, show } from './raw-operation.ts';
import { textOf } from './text-of.ts';

/** Functions that take no argument, so that a pair in their invocation can only name a key. */
const hasNoArgument = (f: string): boolean => observing.has(f) || f === 'drain';

/**
 * True if every invocation has a pair as its value, and at least one shows that a pair begins with a key: a read of the
 * form `[key nil]`, or a compare-and-set of the form `[key [expected new]]`.
 */
export function looksIndependent(operations: readonly Operation[]): boolean {
  let showsKey = false;
  for (const { process, type, f, value, key } of operations) {
    if (process === NEMESIS) continue;
    if (key !== undefined) return false;
    if (type !== 'invoke') continue;
    if (!isPair(value) && !isKeyedCas(f, value)) return false;
    showsKey ||= f === 'cas' && typeof value[0] !== 'object' && isPair(value[1]);
    if (!hasNoArgument(f)) continue;
    if (value[0] === null || !isEmpty(value[1])) return false;
    showsKey = true;
  }
  return showsKey;
}

/**
 * Moves the keys from the values to the `key` field. Throws a `HistoryFormatError` if a value that has to be a pair is
 * none.
 */
export function splitIndependent<Reading extends EventList>(reading: Reading): Reading {
  return { ...reading, operations: withKeys(reading) };
}

/** Applies a change that needs the keys apart from the values, and makes pairs of them again. */
export function byKeys(events: EventList, change: (split: EventList) => EventList): EventList {
  const keys = new Map(
    events.operations.flatMap(({ value }) => (isPair(value) ? [[nameOf(value[0]), value[0]] as const] : [])),
  );
  const { operations, lines } = change({ operations: withKeys(events), lines: events.lines });
  return {
    operations: operations.map(({ key, ...rest }) =>
      key === undefined ? rest : { ...rest, value: [keys.get(key), rest.value] },
    ),
    lines,
  };
}

function withKeys({ operations, lines }: EventList): readonly Operation[] {
  return operations.map((operation, position): Operation => {
    const { process, type, f, value } = operation;
    if (process === NEMESIS) return operation;
    if (isPair(value)) return withKey(operation, value[0], value[1]);
    if (isKeyedCas(f, value)) return withKey(operation, value[0], value.slice(1));
    // A completion may have an error and no value, or only say `"OK"` or `false`. A read may name its key only with its
    // result.
    if (type === 'invoke' ? value === null && hasNoArgument(f) : value === null || type !== 'ok' || !hasNoArgument(f))
      return operation;
    throw new HistoryFormatError(lines[position] ?? 0, 'a value [key value]', show(value));
  });
}

/** A read of a value with a version is invoked with `[key [nil nil]]`. */
function isEmpty(value: unknown): boolean {
  return value === null || (Array.isArray(value) && value.length > 0 && value.every(isEmpty));
}

function withKey(operation: Operation, givenKey: unknown, value: unknown): Operation {
  const { index, time, process, type, f, error, node, intended, client } = operation;
  const key = nameOf(givenKey);
  if (error !== undefined || node !== undefined || intended !== undefined || client !== undefined)
    return { ...operation, key, value };
  // A spread would take several times as long and three times the memory, and most operations have no other fields.
  return { index, time, process, type, f, value, key };
}

function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

/** Some recorders write `[key expected new]`, without a vector for the two values. */
function isKeyedCas(f: string, value: unknown): value is readonly unknown[] {
  return f === 'cas' && Array.isArray(value) && value.length === 3;
}

/** Different keys get different names: the string "1" and the number 1 are different keys. */
function nameOf(key: unknown): string {
  const plainWord = typeof key === 'string' && !/^[-\d[{"]|^(?:true|false|null)$/.test(key);
  return plainWord ? key : textOf(key);
}
