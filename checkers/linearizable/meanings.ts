/**
 * Case analysis: judges a history under both meanings of its answers, if some of them have two (see `otherValues`).
 * Either may be the true one. So the verdict counts only if it is the same for both. It also judges what writes may
 * have written whose value nobody recorded (see `openValues`).
 */
import { NEMESIS, type Operation, shortValue } from '../../core/history/index.ts';
import { repeatsWrites } from '../models/micro-operations.ts';
import { isDenial, observing, writing } from './prepare/answers.ts';
import { clientOf } from './prepare/calls.ts';
import { isOpenWrite, type OpenValues, openValues } from './prepare/open-values.ts';
import {
  isEqual,
  type OtherMeaning,
  type OtherValues,
  otherValues,
  withoutRefusedLocks,
} from './prepare/other-values.ts';
import { roundedAmount } from './prepare/rounded-sums.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from './result.ts';

/** A history to check in which each answer has one meaning. */
export interface Question<O> {
  readonly operations: readonly Operation[];
  readonly options: O;
}

/**
 * Yields each history to check, and expects its result. Returns the final result. So the same code serves a check that
 * blocks and one that uses threads.
 */
export function* judgeMeanings<S, O extends LinearizabilityOptions<S>>(
  operations: readonly Operation[],
  options: O,
): Generator<Question<O>, LinearizabilityResult, LinearizabilityResult> {
  const rounded = roundedAmount(operations, options);
  if (rounded === undefined) return yield* judgeValues(withoutRefusedLocks(operations, options.model), options);
  const result = yield* judgeValues(operations, quiet(options));
  if (result.verdict !== 'invalid') return result;
  const onKey = operations.filter(({ key }) => key === undefined || key === result.key);
  if (result.key !== undefined && roundedAmount(onKey, options) === undefined)
    return yield* judgeValues(operations, options);
  const message =
    `Undecided: sums with ${rounded} are rounded, so a read may differ from the count without being wrong. ` +
    'Record whole numbers, such as cents instead of euros.';
  return { verdict: 'unknown', summary: message, examined: result.examined, reason: { kind: 'vacuous', message } };
}

function* judgeValues<S, O extends LinearizabilityOptions<S>>(
  operations: readonly Operation[],
  options: O,
): Generator<Question<O>, LinearizabilityResult, LinearizabilityResult> {
  if (onlyRepeatsArguments(operations)) return yield { operations, options };
  const open = openValues(operations, options.model);
  if (open === undefined) return yield* judgeAnswers(operations, options);
  const deadline = performance.now() + options.limits.timeMs;
  const within = (given: O): O => ({
    ...given,
    limits: { ...given.limits, timeMs: Math.max(1, deadline - performance.now()) },
  });
  const guessed = yield* judgeAnswers(open.guessed, within(quiet(options)));
  const literal =
    guessed.verdict === 'valid' && open.mayBeNull ? yield* judgeAnswers(operations, within(quiet(options))) : guessed;
  if (guessed.verdict !== 'invalid') return literal.verdict === 'invalid' ? unrecorded(open, guessed) : literal;
  const loose = open.loose && (yield* judgeAnswers(open.loose, within(quiet(options))));
  if (loose?.verdict === 'unknown') return loose;
  if (loose?.verdict !== 'invalid') return unrecorded(open, guessed);
  if (options.evidence === 'none') return guessed;
  const explained = yield* judgeAnswers(open.guessed, within(options));
  return explained.verdict === 'invalid' ? explained : guessed;
}

export type MeaningOptions<S> = Pick<LinearizabilityOptions<S>, 'model' | 'initial' | 'writeAnswers'>;

/**
 * For a check that can't go back to try another meaning. False: a violation on the object of this operation may be
 * none.
 */
export function hasOneMeaning<S>(
  invocation: Operation,
  completion: Operation | undefined,
  options: MeaningOptions<S>,
): boolean {
  const { model, writeAnswers } = options;
  if (invocation.f === 'read' && model.counting === undefined) return true;
  const operations = completion === undefined ? [invocation] : [invocation, completion];
  if (roundedAmount(operations, options) !== undefined) return false;
  if (writeAnswers === 'ignore' || onlyRepeatsArguments(operations)) return true;
  // Only later operations may show whether `null` is a value here, or a value that the recorder never learned.
  return completion?.type === 'ok' ? otherValues(operations, model).length === 0 : !isOpenWrite(invocation);
}

/**
 * In most histories each write names its value at once, and its answer is empty or repeats it. One pass shows that,
 * instead of two.
 */
function onlyRepeatsArguments(operations: readonly Operation[]): boolean {
  // An empty list would change its kind with the first values, and the engine would compile the loop again.
  const inputs = new Array<unknown>(64).fill(null);
  for (let position = 0; position < operations.length; position++) {
    const operation = operations[position] as Operation;
    const { process, type, f, value } = operation;
    if (f === 'read' || process === NEMESIS) continue;
    if (type === 'invoke') {
      if (isOpenWrite(operation)) return false;
      inputs[process] = value;
    } else if (type === 'ok' && value !== null && value !== undefined && !repeats(f, inputs[process], value)) {
      if (f === 'cas' || f === 'txn' || writing.has(f) || (isDenial(value) && !observing.has(f))) return false;
    }
  }
  return true;
}

const repeats = (f: string, input: unknown, output: unknown): boolean =>
  f === 'txn' ? repeatsWrites(input, output) : isEqual(input, output);

function unrecorded({ first }: OpenValues, { examined }: LinearizabilityResult): LinearizabilityResult {
  const message =
    `Undecided: the history doesn't say which value ${first.f}(${shortValue(first.value)}) (index ${first.index}) left behind, and the verdict ` +
    'depends on it.';
  return { verdict: 'unknown', summary: message, examined, reason: { kind: 'vacuous', message } };
}

function* judgeAnswers<S, O extends LinearizabilityOptions<S>>(
  operations: readonly Operation[],
  options: O,
): Generator<Question<O>, LinearizabilityResult, LinearizabilityResult> {
  const { model, writeAnswers, limits } = options;
  const others = writeAnswers === 'ignore' ? [] : otherValues(operations, model);
  const [first] = others;
  if (first === undefined) return yield { operations, options };
  if (writeAnswers === 'value') return yield { operations: first.operations, options };
  const deadline = performance.now() + limits.timeMs;
  const within = (given: O): O => ({
    ...given,
    limits: { ...limits, timeMs: Math.max(1, deadline - performance.now()) },
  });
  const confirmed = yield { operations, options: within(quiet(options)) };
  if (confirmed.verdict === 'unknown') return confirmed;
  for (const other of others) {
    if (other.isUnlikely && confirmed.verdict === 'valid') continue;
    const result = yield { operations: other.operations, options: within(quiet(options)) };
    // An answer that can't be an argument has only one meaning.
    if (result.verdict === confirmed.verdict || result.reason?.kind === 'invalid-history') continue;
    return result.verdict === 'unknown' ? result : unclear(other, confirmed, result);
  }
  // A violation has to be explained only if all meanings lead to one.
  if (confirmed.verdict === 'valid' || options.evidence === 'none') return confirmed;
  const explained = yield { operations, options: within(options) };
  return explained.verdict === 'invalid' ? explained : confirmed;
}

function quiet<S, O extends LinearizabilityOptions<S>>({ onViolation: _, ...options }: O): O {
  return { ...options, evidence: 'none' } as unknown as O;
}

const conditions: Readonly<Record<OtherMeaning, (value: string) => string>> = {
  written: (value) => `if ${value} is the value that was written`,
  found: (value) => `if ${value} is the value that it found`,
  refused: () => 'if it did not happen',
};

function unclear(
  { first }: OtherValues,
  ifConfirmed: LinearizabilityResult,
  ifOther: LinearizabilityResult,
): LinearizabilityResult {
  const { invocation, completion, meaning } = first;
  const answer = shortValue(completion.value);
  const description = `${invocation.f}(${shortValue(invocation.value)})`;
  const message =
    `Undecided: ${description} was answered with ${answer} (index ${completion.index}). The history is ${ifConfirmed.verdict} if that only ` +
    `confirms the ${invocation.f}, but ${ifOther.verdict} ${conditions[meaning](answer)}.`;
  return {
    verdict: 'unknown',
    summary: message,
    examined: ifConfirmed.examined,
    reason: { kind: 'vacuous', message },
    unclearAnswer: {
      invocation: invocation.index,
      completion: completion.index,
      process: Number(clientOf(invocation)),
      description: `${description} → ${answer}`,
    },
  };
}
