/** Normalises a recorded operation into the terms of the model, and finds the object that it constrains. */
import { type Operation, shortValue } from '../../../core/history/index.ts';
import { type Call, MISMATCH, type Model, sameValue, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { readAnswer } from './answers.ts';
import { INFO } from './calls.ts';

export interface Semantics {
  /** What a completed read of `null` means. `value`: the register held `null`. `any`: the read observed nothing. */
  readonly nilReads: 'any' | 'value';
  /**
   * What a cas means that failed because it found another value. `ignore`: nothing. `observe`: the register held that
   * other value.
   */
  readonly failedCas: 'ignore' | 'observe';
}

/**
 * The partition that an operation constrains, or why the operation is malformed. `undefined`: it constrains nothing.
 */
export type Subject = { readonly key: string | undefined } | { readonly malformed: string } | undefined;

export interface Reading<S> {
  readonly model: Model<S>;
  readonly semantics: Semantics;
  /** Absent: each key is a partition. */
  readonly partitionBy: Model<S>['partition'];
}

/** `outcome`: `OK`, `INFO`, or `FAIL` for a failed cas that counts as an observation. */
export function subjectOf<S>(call: Call, outcome: number, { model, semantics, partitionBy }: Reading<S>): Subject {
  // This comes first, because `null` is a malformed result for a model whose reads return lists.
  if (semantics.nilReads === 'any' && isNilRead(call)) return undefined;
  const malformed = model.problem?.(call);
  if (malformed !== undefined) return { malformed };
  if (outcome === INFO && model.nature?.(call) === 'read') return undefined;
  return { key: partitionBy === undefined ? call.key : partitionBy(call) };
}

const isNilRead = ({ f, output }: Call): boolean =>
  (f === 'read' || f === 'get') && (output === null || output === undefined);

export function unknownFunction<S>(model: Model<S>, f: string): string {
  return `the model ${model.name} has no function ${shortValue(f)}; it knows ${model.functions.join(', ')}`;
}

/** Is this a failed cas that counts as an observation? */
export function isObservedMismatch({ f, error }: Operation, semantics: Semantics): boolean {
  if (semantics.failedCas !== 'observe' || f !== 'cas') return false;
  // Many recorders give no reason, because a cas that failed without an error can only have found another value.
  return error === undefined || mismatch.test(error.code) || mismatch.test(error.message);
}

/**
 * Reasons that say so, such as `cas-mismatch` or `precondition-failed`. After any other, such as a lost connection,
 * nothing was compared.
 */
const mismatch = /mismatch|precondition|(?:not|n't)[ -](?:match|equal|succeed)/i;

export function keyOf(invocation: Operation, completion: Operation | undefined): string | undefined {
  return invocation.key ?? completion?.key;
}

/** The operation as the model judges it. */
export function judgedCall<S>(
  invocation: Operation,
  completion: Operation | undefined,
  { model, semantics }: Reading<S>,
): Call {
  const call = modelCall(invocation, completion);
  return model.interpret === undefined ? call : model.interpret(call, semantics.nilReads);
}

/** The operation in the terms of a model, before `Model.interpret`. */
export function modelCall(invocation: Operation, completion: Operation | undefined): Call {
  const key = keyOf(invocation, completion);
  const { f, value: input } = invocation;
  if (completion === undefined || completion.type === 'info') return { f, key, input, output: UNKNOWN_OUTPUT };
  if (completion.type === 'fail' && f === 'cas') return failedCas(key, input, completion.value);
  return readAnswer({ f, key, input, output: completion.value });
}

/**
 * A failed cas that reports a value counts as a read of that value. One that reports nothing, or repeats its input,
 * found some value other than the expected one.
 */
function failedCas(key: string | undefined, input: unknown, reported: unknown): Call {
  if (reported === null || reported === undefined || reported === false || sameValue(reported, input))
    return { f: 'cas', key, input, output: MISMATCH };
  return { f: 'read', key, input: null, output: reported };
}
