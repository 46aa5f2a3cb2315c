/**
 * Finds reads without a value whose result is only the raw response, such as `{"status": 200}` or `[]`. Other reads
 * show that: they have their value in `value`, and such a result beside it.
 */

import { show } from '../raw-operation.ts';
import { textOf } from '../text-of.ts';
import { codesIn, isSuccessCode, reportsError, reportsMissingKey } from './error-bodies.ts';
import { isAbsent, truthOf } from './outcomes.ts';
import { isObject, partsOf, type Remarked, type Remarks } from './remarks.ts';
import { isBadNews, isTrouble, NOT_FOUND, wordIn } from './result-words.ts';
import { observing, respell } from './spelling.ts';

const NO_CONTENT = 204;

/** Returns the completions whose results are still open. */
export function settleEmptyReads(remarks: Remarks, completions: readonly Remarked[]): readonly Remarked[] {
  const reads = completions.filter(
    (one) => observing.has(one.f) && !isAbsent(one.output) && remarks.current(one).type === 'ok',
  );
  if (reads.length === 0) return completions;
  const full = reads.filter((read) => hasResponse(remarks, read));
  const example = full[0]?.value ?? valueWithoutResult(remarks, reads);
  if (example === undefined) return completions;
  // These responses can't hold the value, because they stand beside another one.
  const usual = new Set(full.filter((read) => !repeatsValue(read)).map(({ output }) => textOf(output)));
  const kinds = new Set(full.map(({ output }) => typeof output));
  const usualCodes = new Set([NOT_FOUND, ...full.flatMap(({ output }) => codesIn(output))]);
  const mayBeResponse = (output: unknown): boolean =>
    kinds.has(typeof output) ||
    ((typeof output === 'object' || typeof output === 'boolean') && valueIn(remarks, output) === undefined);
  const settled = new Set<Remarked>();
  for (const read of reads) {
    const { value, output } = read;
    if (!isAbsent(value) || !mayBeResponse(output) || isForResultWords(remarks, output, usual)) continue;
    const isUsual = usual.has(textOf(output));
    if (isUsual) remarks.correct(read, 'ok');
    else settleOtherResponse(remarks, read, example, usualCodes);
    // `settleResults` knows more about a response that names an outcome.
    if (!isObject(output) || isUsual || !namesOutcome(output)) settled.add(read);
  }
  return completions.filter((completion) => !settled.has(completion));
}

/** The value of the first read that has no result. `reads`: those that have one. */
function valueWithoutResult({ operations }: Remarks, reads: readonly Remarked[]): unknown {
  const withResult = new Set(reads.map(({ position }) => position));
  return operations.find(
    ({ type, f, value }, at) => type === 'ok' && observing.has(f) && !isAbsent(value) && !withResult.has(at),
  )?.value;
}

function repeatsValue({ value, output }: Remarked): boolean {
  const parts = new Set(partsOf(output));
  return partsOf(value).some((part) => parts.has(part));
}

function hasResponse(remarks: Remarks, read: Remarked): boolean {
  const { value, output } = read;
  if (isAbsent(value) || remarks.current(read).value !== value || textOf(value) === textOf(output)) return false;
  // Go writes 0 as the value of a read that failed.
  return typeof output === 'string' ? !isTrouble(wordIn(output)) : value !== 0 || !mayBeFailure(output);
}

/** `settleResults` decides about written texts and known words. */
const isForResultWords = ({ written }: Remarks, output: unknown, usual: ReadonlySet<string>): boolean =>
  typeof output === 'string' &&
  (written.parts.has(output) || wordIn(output) !== undefined || (!usual.has(textOf(output)) && !/\d/.test(output)));

const namesOutcome = (response: Readonly<Record<string, unknown>>): boolean =>
  (response['status'] ?? response['outcome']) !== undefined;

/** For a response that no read with a value has. `example`: the value of another read. */
function settleOtherResponse(
  remarks: Remarks,
  read: Remarked,
  example: unknown,
  usualCodes: ReadonlySet<number>,
): void {
  const { output } = read;
  const sign = `the result ${show(output)}`;
  const stated = isObject(output) ? respell(output).value : undefined;
  const looksLikeValue =
    typeof example === 'object' && Array.isArray(example) === Array.isArray(output) && partsOf(output).length > 0;
  const found = isAbsent(stated)
    ? looksLikeValue && typeof output === 'object'
      ? output
      : valueIn(remarks, output)
    : stated;
  // Often only the responses with an error have a code.
  const isUsualCode = (code: number): boolean =>
    usualCodes.has(code) ||
    (usualCodes.size > 1 ? code === NO_CONTENT : isSuccessCode(code) || reportsMissingKey(output));
  const hasOtherCode = !codesIn(output).every(isUsualCode);
  if (codesIn(output).some((code) => code >= 500 && code < 600)) remarks.correct(read, 'info');
  else if (mayBeFailure(output) || hasOtherCode)
    remarks.guess(read, sign, { type: 'info' }, { atFaceValue: { type: 'ok', value: null }, isAboutMissingKey: true });
  else if (found === undefined) remarks.correct(read, 'ok');
  else remarks.guess(read, sign, { type: 'ok' }, { atFaceValue: { type: 'ok', value: found } });
}

/** The written value that a response holds. A 0 in an object is more likely a count. */
const valueIn = ({ written }: Remarks, output: unknown): unknown =>
  partsOf(output).find((part) => written.parts.has(part) && (part !== 0 || !isObject(output)));

function mayBeFailure(output: unknown): boolean {
  if (typeof output === 'number') return output < 0 || (output >= 400 && output !== NOT_FOUND);
  if (typeof output === 'string') return !/\b0\b/.test(output);
  if (!isObject(output)) return output === false;
  const hasError = partsOf(output).some((part) => typeof part === 'string' && isBadNews(wordIn(part)));
  return (
    hasError ||
    (reportsError(output) && !reportsMissingKey(output)) ||
    truthOf(respell(output).succeeded) === false ||
    codesIn(output).some(mayBeFailure)
  );
}
