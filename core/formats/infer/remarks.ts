/**
 * Keeps the parts of a completion whose meaning only the whole file shows. The result "ok" may be a value or an
 * outcome, and a field with an unknown name may be the result. The entry first counts as `ok`, and is corrected after
 * the last one was read.
 */
import type { Operation, OperationType } from '../../history/operation.ts';
import type { Remark } from '../raw-operation.ts';
import type { Ending, Guess, OtherEndings } from './guesses.ts';
import { observing } from './spelling.ts';

export interface Remarked extends Remark {
  readonly position: number;
  readonly line: number;
  readonly f: string;
}

interface OtherMeanings extends Pick<Guess, 'isAboutResult' | 'isAboutMissingKey'> {
  readonly atFaceValue?: Ending;
  readonly cautious?: OperationType;
}

export class Remarks {
  /** Those that count as `ok` so far. */
  readonly completions: Remarked[] = [];
  /** Those that did not succeed so far, and that don't have the type `fail` or `info` in the file. */
  readonly failures: Remarked[] = [];
  readonly #otherEndings = new Map<number, OtherEndings>();
  readonly #notes = new Map<string, string>();
  readonly #operations: Operation[];
  #written: Written | undefined;

  /** `operations`: those of the file, as they are read. Corrections change this list. */
  constructor(operations: Operation[]) {
    this.#operations = operations;
  }

  /** For the operation that was added last. */
  add(remark: Remark, line: number): void {
    const position = this.#operations.length - 1;
    const { type, f } = this.#operations[position] as Operation;
    const { value, output, others, saysOk, code } = remark;
    if (type === 'ok') this.completions.push({ value, output, others, saysOk, code, position, line, f });
    else this.failures.push({ ...remark, position, line, f });
  }

  get operations(): readonly Operation[] {
    return this.#operations;
  }

  get notes(): readonly string[] {
    return [...this.#notes.values()];
  }

  get otherEndings(): readonly OtherEndings[] {
    return [...this.#otherEndings.values()];
  }

  /** Only the first note on a topic is kept, because thousands of lines may be alike. */
  note(topic: string, text: () => string): void {
    if (!this.#notes.has(topic)) this.#notes.set(topic, text());
  }

  current({ position }: Remarked): Operation {
    return this.#operations[position] as Operation;
  }

  /** For an outcome about which the file leaves no doubt. It replaces an earlier guess. */
  correct(completion: Remarked, type: OperationType, value: unknown = completion.value ?? null): void {
    this.#operations[completion.position] = { ...this.current(completion), type, value };
    this.#otherEndings.delete(completion.position);
  }

  /**
   * Like `correct`, but keeps the other meanings. `sign`: what the guess rests on. By default, the face value is the
   * entry as it was read.
   */
  guess(
    completion: Remarked,
    sign: string,
    { type, value }: { readonly type: OperationType; readonly value?: unknown },
    { atFaceValue, cautious = 'info', ...about }: OtherMeanings = {},
  ): void {
    const { position, line, f } = completion;
    const recorded = atFaceValue ?? { type: 'ok', value: this.current(completion).value };
    this.correct(completion, type, value);
    this.#otherEndings.set(position, {
      guess: { line, f, sign, ...about, ...(observing.has(f) ? { found: recorded.value } : {}) },
      position,
      atFaceValue: recorded,
      cautious: { type: cautious, value: completion.value ?? null },
    });
  }

  /**
   * The operation returned, and says that it had no effect. The checker knows what `false` may mean for each function.
   */
  deny(completion: Remarked, answer: unknown = false): void {
    if (withOwnResults.has(completion.f) || observing.has(completion.f)) this.correct(completion, 'info');
    else this.correct(completion, 'ok', answer);
  }

  get written(): Written {
    this.#written ??= writtenIn(this.#operations, this.completions);
    return this.#written;
  }
}

/** For these functions, the checker would take `false` as the result. */
const withOwnResults: ReadonlySet<string> = new Set(['contains', 'txn', 'drain']);

/** What the operations of a file may have stored. */
export interface Written {
  /** The numbers, texts and truth values, also those in lists and objects. */
  readonly parts: ReadonlySet<unknown>;
  readonly hasObjects: boolean;
}

function writtenIn(operations: readonly Operation[], completions: readonly Remarked[]): Written {
  const parts = new Set<unknown>();
  let hasObjects = false;
  const add = (value: unknown): void => {
    if (value === null || value === undefined) return;
    hasObjects ||= isObject(value);
    if (typeof value === 'object') Object.values(value).forEach(add);
    else parts.add(value);
  };
  let next = 0;
  for (const [position, { process, type, f, value }] of operations.entries()) {
    // Some recorders know a value only at the completion. Its result doesn't count, because the meaning of that is
    // still open.
    const stated = completions[next]?.position === position ? completions[next++]?.value : value;
    if (typeof process === 'number' && !observing.has(f) && (type === 'invoke' || type === 'ok')) add(stated);
  }
  return { parts, hasObjects };
}

/** The numbers, texts and truth values in a value. */
export function partsOf(value: unknown): readonly unknown[] {
  if (value === null || value === undefined) return [];
  return typeof value === 'object' ? Object.values(value).flatMap(partsOf) : [value];
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
