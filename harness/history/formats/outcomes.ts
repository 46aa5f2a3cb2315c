/** How an operation ended, and with which result, if its entry says so in several fields. */
import type { OperationType } from '../operation.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';
import { observing, RETURNED, respell, typeOf } from './spelling.ts';
import { textOf } from './text-of.ts';

/** An event with the type and the value that its other fields give it. */
export function withOutcome(event: RawOperation, line: number): RawOperation {
  const { type, value, input, output, succeeded, status, gaveUp } = event;
  if ((input ?? output ?? succeeded ?? status ?? gaveUp) === undefined && type !== RETURNED) return event;
  if (type === 'invoke') return { ...event, value: value ?? input };
  return { ...event, type: type === 'ok' || type === RETURNED ? outcomeOf(event, line) : type, value: resultOf(event, line) };
}

/** If one field reports success and another doesn't, the operation does not count as `ok`: only `ok` can make a history invalid. */
export function outcomeOf({ f, type, status, succeeded, gaveUp, error, value, output }: RawOperation, line: number): OperationType {
  const stated = [type, status].flatMap((word) => (isAbsent(word) || word === f || word === RETURNED ? [] : [statedBy(word, line)]));
  const unsuccessful = stated.find((outcome) => outcome !== 'ok');
  if (unsuccessful !== undefined) return unsuccessful;
  if (gaveUp !== undefined || hasNoAnswer(output)) return 'info';
  const didSucceed = truthOf(succeeded);
  // A compare-and-set that says `false` found another value. Other operations may have had an effect although they ended with an error.
  if (didSucceed === false) return f === 'cas' && !isError(error) ? 'fail' : 'info';
  if (didSucceed === true || stated.length > 0) return 'ok';
  // The result of a read is a value, unless another field holds that.
  const word = observing.has(f) && isAbsent(value) ? undefined : outcomeIn(output);
  return word ?? (isError(error) ? 'info' : 'ok');
}

/** Porcupine and others keep the outcome in the output: `{"unknown": true}`. An `"ok": false` in it may be only Go's value for an unused field. */
function hasNoAnswer(output: unknown): boolean {
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return false;
  const { gaveUp, error } = respell(output);
  return gaveUp !== undefined || isError(error);
}

function statedBy(word: unknown, line: number): OperationType {
  if (typeof word === 'number') return word >= 200 && word < 300 ? 'ok' : 'info';
  const outcome = typeOf(String(word));
  if (outcome === undefined || outcome === 'invoke')
    throw new HistoryFormatError(line, `expected the outcome of the operation to be ok, fail or info, got ${show(word)}`);
  return outcome;
}

function outcomeIn(output: unknown): OperationType | undefined {
  const outcome = typeof output === 'string' ? typeOf(output) : undefined;
  return outcome === 'invoke' ? undefined : outcome;
}

/** Tables write truth as 1 and 0, or as a word. */
function truthOf(given: unknown): boolean | undefined {
  if (isAbsent(given)) return undefined;
  if (/^(?:true|t|yes|y|1)$/i.test(String(given))) return true;
  return /^(?:false|f|no|n|0)$/i.test(String(given)) ? false : undefined;
}

const isAbsent = (given: unknown): boolean => given === undefined || given === null || given === '';

/** Go prints an absent error as `<nil>`, and Python as `None`. */
const isError = (error: unknown): boolean =>
  !isAbsent(error) && error !== false && error !== 0 && !(typeof error === 'string' && /^(?:<?nil>?|null|none)$/i.test(error));

/** Functions whose completion may name the value that they put in place, and whose `true` says nothing more. */
const storing: ReadonlySet<unknown> = new Set(['write', 'put', 'enqueue', 'push', 'append']);

/** True for a read of a log that has an offset as its value, and a list as its result. */
export const readsFrom = ({ value, output }: RawOperation): boolean => typeof value === 'number' && Array.isArray(output);

/** The value of a completion. If it has both a value and a result, the value usually repeats the argument, and the result is the answer. */
export function resultOf({ f, value, output }: RawOperation, line: number): unknown {
  if (value === null || value === undefined) return output ?? null;
  const isResponse = typeof output === 'object' && !Array.isArray(output);
  if (isAbsent(output) || outcomeIn(output) !== undefined) return value;
  if (!observing.has(f)) return (isResponse && f !== 'cas') || (output === true && storing.has(f)) ? value : output;
  if (isResponse || typeof output === 'boolean' || textOf(value) === textOf(output)) return value;
  // Go writes 0 or an empty text for an argument that a read doesn't have.
  if (value === 0 || value === '' || readsFrom({ value, output })) return output;
  throw new HistoryFormatError(
    line,
    `expected one result of the ${String(f)}, got the value ${show(value)} and the result ${show(output)}. Rename the field that is not the result`,
  );
}
