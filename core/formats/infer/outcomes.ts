/** How an operation ended, and with which result, if its entry says so in several fields. */
import type { OperationType } from '../../history/operation.ts';
import { HistoryFormatError, type RawOperation, type Remark, show } from '../raw-operation.ts';
import { textOf } from '../text-of.ts';
import { isObject, partsOf } from './remarks.ts';
import { isTrouble, NOT_FOUND, wordIn } from './result-words.ts';
import { meaningOf, observing, RETURNED, respell, typeOf } from './spelling.ts';

/**
 * An event with the type and the value that its other fields give it. `argumentOf` finds the value of the invocation of
 * a completion.
 */
export function withOutcome(
  event: RawOperation,
  line: number,
  argumentOf: (completion: RawOperation) => unknown,
): RawOperation {
  const { type, f, value, input, output, succeeded, status, gaveUp } = event;
  if ((input ?? output ?? succeeded ?? status ?? gaveUp) === undefined && type !== RETURNED) return event;
  if (type === 'invoke') return { ...event, value: value ?? input };
  // A value that differs from the argument is the result. What stands beside it is then the raw response, or a remark.
  const isResult =
    !isNull(value) &&
    !isNull(output) &&
    !(output === false && f === 'cas') &&
    textOf(value) !== textOf(argumentOf(event) ?? null);
  const plain = isResult ? { ...event, output: outcomeIn(output) === undefined ? undefined : output } : event;
  return {
    ...event,
    ...(type === 'ok' || type === RETURNED ? completionOf(plain, line) : { value: resultOf(plain, line) }),
  };
}

export function completionOf(
  entry: RawOperation,
  line: number,
): { readonly type: OperationType; readonly value: unknown } {
  const { f, type, status, succeeded } = entry;
  if (observing.has(f) && [type, status].includes(NOT_FOUND)) return { type: 'ok', value: null };
  const outcome = outcomeOf(entry, line);
  // It ended as `ok` and did not succeed, so that is its answer. The checker knows what `false` may mean for each
  // function.
  const isDenied = outcome === 'ok' && truthOf(succeeded) === false && !observing.has(f);
  return { type: outcome, value: isDenied ? false : resultOf(entry, line) };
}

/** `event` was made from `entry`. `undefined`: the other entries can't change its meaning. */
export function remarkOn(entry: RawOperation, event: RawOperation): Remark | undefined {
  const { type, status, succeeded, value, output, others } = entry;
  const { f } = event;
  if (event.type !== 'ok') return event.type === 'invoke' ? undefined : remarkOnFailure(entry, f);
  if (observing.has(f) && [type, status].includes(NOT_FOUND)) return undefined;
  const isOpen =
    !isAbsent(output) &&
    (observing.has(f) || typeof output === 'string' || typeof output === 'object' || output === false);
  const code = codeOf(entry);
  if (!isOpen && others === undefined && code !== 0) return undefined;
  const saysOk = truthOf(succeeded) === true || [type, status].some((word) => isOutcome(word, f));
  return { value, output, others, saysOk, code };
}

function remarkOnFailure(entry: RawOperation, f: unknown): Remark | undefined {
  const { type, status, succeeded, value, output, others, error, gaveUp, isTypeVague } = entry;
  if (gaveUp !== undefined || ((type === 'fail' || type === 'info') && !isTypeVague)) return undefined;
  const stated = [type, status].filter((word) => isOutcome(word, f));
  const words = [...stated, output].filter((word) => typeof word === 'string' && outcomeIn(word) === undefined);
  const reason = [error, responseIn(f, output).error, ...words].find(isError);
  const remark = { value, output, others, saysOk: false, code: codeOf(entry), reason };
  const isBare = truthOf(succeeded) === false && stated.length === 0 && reason === undefined;
  const hasNoResult = isAbsent(output) || (observing.has(f) && typeof output !== 'string');
  if (isBare && hasNoResult && responseIn(f, output).gaveUp === undefined) return { ...remark, isBareFailure: true };
  return observing.has(f) || remark.code !== undefined ? remark : undefined;
}

/** The status of an entry, if that is a number. */
export function codeOf({ type, status }: RawOperation): number | undefined {
  if (typeof type === 'number') return type;
  return typeof status === 'number' ? status : undefined;
}

const isOutcome = (word: unknown, f: unknown): boolean => !isAbsent(word) && word !== f && word !== RETURNED;

function outcomeOf(
  { f, type, status, succeeded, gaveUp, error, value, output }: RawOperation,
  line: number,
): OperationType {
  const stated = [type, status].flatMap((word) => (isOutcome(word, f) ? [statedBy(word, f, error, line)] : []));
  const unsuccessful = stated.find((outcome) => outcome !== 'ok');
  if (unsuccessful !== undefined) return unsuccessful;
  // A flag that contradicts the type is only a guess. `settleUnknownFields` makes it.
  if ((gaveUp !== undefined && type !== 'ok') || hasNoAnswer(f, output)) return 'info';
  const didSucceed = truthOf(succeeded);
  if (didSucceed === false && isError(error)) return 'info';
  if (didSucceed === true || stated.length > 0) return 'ok';
  // A compare-and-set that says `false` found another value. Other operations may have had an effect.
  if (didSucceed === false) return f === 'cas' ? 'fail' : 'info';
  // Without an error, a word in the result may also be a value. `settleResults` decides that.
  if (!isError(error)) return 'ok';
  return (observing.has(f) && isAbsent(value) ? undefined : outcomeIn(output)) ?? 'info';
}

/** An `"ok": false` in a response may be only Go's value for an unused field. */
function hasNoAnswer(f: unknown, output: unknown): boolean {
  const { gaveUp, error } = responseIn(f, output);
  return gaveUp !== undefined || isError(error);
}

/** Porcupine and others keep the outcome in the output: `{"unknown": true}`. */
function responseIn(f: unknown, output: unknown): RawOperation {
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return {};
  // A stored document may have a field `error`, too.
  const isDocument =
    observing.has(f) &&
    Object.keys(output).some((name) => meaningOf(name) === undefined && !/^(?:exists|found)$/i.test(name));
  return isDocument ? {} : respell(output);
}

function statedBy(word: unknown, f: unknown, error: unknown, line: number): OperationType {
  // The other statuses of the file may still show that 0 is no success. `settleCodes` decides that.
  if (typeof word === 'number') return (word === 0 && !isError(error)) || (word >= 200 && word < 300) ? 'ok' : 'info';
  const meaning = /^done$/i.test(String(word)) ? 'ok' : wordIn(String(word));
  if (meaning === 'ok' || meaning === 'fail' || meaning === 'info') return meaning;
  // For a change, `not_found` or `cas_fail` may exclude an effect. As `info`, it would hide a violation.
  const mayBeRefusal = !observing.has(f) && (meaning === 'no key' || /fail/i.test(String(word)));
  if ((meaning === 'no key' || meaning === 'error') && !mayBeRefusal) return 'info';
  throw new HistoryFormatError(line, 'the outcome of the operation to be ok, fail or info', show(word));
}

function outcomeIn(output: unknown): OperationType | undefined {
  const outcome = typeof output === 'string' ? typeOf(output) : undefined;
  return outcome === 'invoke' ? undefined : outcome;
}

/** Tables write truth as 1 and 0, or as a word. */
export function truthOf(given: unknown): boolean | undefined {
  if (isAbsent(given)) return undefined;
  if (/^(?:true|t|yes|y|1)$/i.test(String(given))) return true;
  return /^(?:false|f|no|n|0)$/i.test(String(given)) ? false : undefined;
}

const isNull = (given: unknown): boolean => given === undefined || given === null;
export const isAbsent = (given: unknown): boolean => isNull(given) || given === '';

/**
 * Go prints an absent error as `<nil>`, Python as `None`, and gRPC as `OK`. But `{}` is an error: Go and JavaScript
 * write theirs so in JSON.
 */
const noError = /^(?:<?nil>?|null|none|undefined|false|0|-|:?(?:err_?)?ok|success|no[ _-]?error)$/i;

export function isError(error: unknown): boolean {
  if (Array.isArray(error)) return error.length > 0;
  return !isAbsent(error) && (typeof error === 'object' || !noError.test(String(error)));
}

/** Functions whose value may be more than their argument. `true` beside it says nothing more. */
const withTellingValue: ReadonlySet<unknown> = new Set([
  'write',
  'put',
  'enqueue',
  'push',
  'append',
  'acquire',
  'lock',
]);

/**
 * True for a read of a log that has an offset as its value, and a list as its result. A list of rows is the raw
 * response of a database.
 */
export const readsFrom = ({ value, output }: RawOperation): boolean =>
  typeof value === 'number' && Array.isArray(output) && output.every((part) => typeof part !== 'object');

/**
 * The value of a completion. If it has both a value and a result, the value usually repeats the argument, and the
 * result is the answer.
 */
function resultOf({ f, value, output }: RawOperation, line: number): unknown {
  if (isNull(value)) return output ?? null;
  if (isAbsent(output) || outcomeIn(output) !== undefined) return value;
  if (f === 'txn' || f === 'drain') return Array.isArray(output) || output === false ? output : value;
  const isResponse = typeof output === 'object' && !Array.isArray(output);
  if (!observing.has(f))
    return (isResponse && f !== 'cas') || (output === true && withTellingValue.has(f)) ? value : output;
  // Go writes 0 or an empty text for an argument that a read doesn't have.
  if ((value === 0 && typeof output === 'number') || value === '' || readsFrom({ value, output })) return output;
  if (isResponse || typeof output === 'boolean' || textOf(value) === textOf(output)) return value;
  if (typeof output === 'string' && (isTrouble(wordIn(output)) || wordIn(output) === 'ok')) return value;
  if (Array.isArray(output) && output.some(isObject) && partsOf(output).includes(value)) return value;
  throw new HistoryFormatError(
    line,
    `one result of the ${String(f)}`,
    `the value ${show(value)} and the result ${show(output)}. Rename the field that is not the result`,
  );
}
