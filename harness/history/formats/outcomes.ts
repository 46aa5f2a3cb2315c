/** How an operation ended, and with which result, if its entry says so in several fields. */
import type { OperationType } from '../operation.ts';
import { HistoryFormatError, type RawOperation, type Remark, show } from './raw-operation.ts';
import { isTrouble, wordIn } from './result-words.ts';
import { meaningOf, observing, RETURNED, respell, typeOf } from './spelling.ts';
import { textOf } from './text-of.ts';

/** An event with the type and the value that its other fields give it. `argumentOf` finds the value of the invocation of a completion. */
export function withOutcome(event: RawOperation, line: number, argumentOf: (completion: RawOperation) => unknown): RawOperation {
  const { type, f, value, input, output, succeeded, status, gaveUp } = event;
  if ((input ?? output ?? succeeded ?? status ?? gaveUp) === undefined && type !== RETURNED) return event;
  if (type === 'invoke') return { ...event, value: value ?? input };
  // A value that differs from the argument is the result. What stands beside it is then the raw response, or a remark.
  const isResult =
    !isNull(value) && !isNull(output) && !(output === false && f === 'cas') && textOf(value) !== textOf(argumentOf(event) ?? null);
  const plain = isResult ? { ...event, output: outcomeIn(output) === undefined ? undefined : output } : event;
  return { ...event, ...(type === 'ok' || type === RETURNED ? completionOf(plain, line) : { value: resultOf(plain, line) }) };
}

export function completionOf(entry: RawOperation, line: number): { readonly type: OperationType; readonly value: unknown } {
  const { f, type, status, succeeded } = entry;
  if (observing.has(f) && [type, status].includes(NOT_FOUND)) return { type: 'ok', value: null };
  const outcome = outcomeOf(entry, line);
  // It ended as `ok` and did not succeed, so that is its answer. The checker knows what `false` may mean for each function.
  const isDenied = outcome === 'ok' && truthOf(succeeded) === false && !observing.has(f);
  return { type: outcome, value: isDenied ? false : resultOf(entry, line) };
}

/** `event` was made from `entry`. `undefined`: the other entries can't change its meaning. */
export function remarkOn(entry: RawOperation, event: RawOperation): Remark | undefined {
  const { type, status, succeeded, value, output, others, error, gaveUp } = entry;
  const { f } = event;
  if (event.type !== 'ok') {
    if (event.type === 'invoke' || truthOf(succeeded) !== false) return undefined;
    const isExplained = [type, status].some((word) => isOutcome(word, f)) || isError(error) || gaveUp !== undefined || !isAbsent(output);
    return isExplained ? undefined : { value, output, others, saysOk: false, isBareFailure: true };
  }
  if (observing.has(f) && [type, status].includes(NOT_FOUND)) return undefined;
  const isOpen = !isAbsent(output) && (observing.has(f) || typeof output === 'string' || typeof output === 'object' || output === false);
  if (!isOpen && others === undefined) return undefined;
  const saysOk = truthOf(succeeded) === true || [type, status].some((word) => isOutcome(word, f));
  return { value, output, others, saysOk };
}

const isOutcome = (word: unknown, f: unknown): boolean => !isAbsent(word) && word !== f && word !== RETURNED;

const NOT_FOUND = 404;

function outcomeOf({ f, type, status, succeeded, gaveUp, error, value, output }: RawOperation, line: number): OperationType {
  const stated = [type, status].flatMap((word) => (isOutcome(word, f) ? [statedBy(word, line)] : []));
  const unsuccessful = stated.find((outcome) => outcome !== 'ok');
  if (unsuccessful !== undefined) return unsuccessful;
  if (gaveUp !== undefined || hasNoAnswer(f, output)) return 'info';
  const didSucceed = truthOf(succeeded);
  if (didSucceed === false && isError(error)) return 'info';
  if (didSucceed === true || stated.length > 0) return 'ok';
  // A compare-and-set that says `false` found another value. Other operations may have had an effect.
  if (didSucceed === false) return f === 'cas' ? 'fail' : 'info';
  // Without an error, a word in the result may also be a value. `settleResults` decides that.
  if (!isError(error)) return 'ok';
  return (observing.has(f) && isAbsent(value) ? undefined : outcomeIn(output)) ?? 'info';
}

/** Porcupine and others keep the outcome in the output: `{"unknown": true}`. An `"ok": false` in it may be only Go's value for an unused field. */
function hasNoAnswer(f: unknown, output: unknown): boolean {
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return false;
  // A stored document may have a field `error`, too.
  if (observing.has(f) && Object.keys(output).some((name) => meaningOf(name) === undefined && !/^(?:exists|found)$/i.test(name)))
    return false;
  const { gaveUp, error } = respell(output);
  return gaveUp !== undefined || isError(error);
}

function statedBy(word: unknown, line: number): OperationType {
  if (typeof word === 'number') return word >= 200 && word < 300 ? 'ok' : 'info';
  const outcome = /^done$/i.test(String(word)) ? 'ok' : typeOf(String(word));
  if (outcome === undefined || outcome === 'invoke')
    throw new HistoryFormatError(line, `expected the outcome of the operation to be ok, fail or info, got ${show(word)}`);
  return outcome;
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

/** Go prints an absent error as `<nil>`, and Python as `None`. */
const isError = (error: unknown): boolean =>
  !isAbsent(error) && error !== false && error !== 0 && !(typeof error === 'string' && /^(?:<?nil>?|null|none)$/i.test(error));

/** Functions whose value may be more than their argument. `true` beside it says nothing more. */
const withTellingValue: ReadonlySet<unknown> = new Set(['write', 'put', 'enqueue', 'push', 'append', 'acquire', 'lock']);

/** True for a read of a log that has an offset as its value, and a list as its result. A list of rows is the raw response of a database. */
export const readsFrom = ({ value, output }: RawOperation): boolean =>
  typeof value === 'number' && Array.isArray(output) && output.every((part) => typeof part !== 'object');

/** The value of a completion. If it has both a value and a result, the value usually repeats the argument, and the result is the answer. */
function resultOf({ f, value, output }: RawOperation, line: number): unknown {
  if (isNull(value)) return output ?? null;
  if (isAbsent(output) || outcomeIn(output) !== undefined) return value;
  if (f === 'txn' || f === 'drain') return Array.isArray(output) || output === false ? output : value;
  const isResponse = typeof output === 'object' && !Array.isArray(output);
  if (!observing.has(f)) return (isResponse && f !== 'cas') || (output === true && withTellingValue.has(f)) ? value : output;
  // Go writes 0 or an empty text for an argument that a read doesn't have.
  if ((value === 0 && typeof output === 'number') || value === '' || readsFrom({ value, output })) return output;
  if (isResponse || typeof output === 'boolean' || textOf(value) === textOf(output)) return value;
  if (typeof output === 'string' && isTrouble(wordIn(output))) return value;
  throw new HistoryFormatError(
    line,
    `expected one result of the ${String(f)}, got the value ${show(value)} and the result ${show(output)}. Rename the field that is not the result`,
  );
}
