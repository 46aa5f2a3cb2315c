/** Checks by brute force that what a counterexample says is true, on random histories of each model. */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { canonical, type Model, type ModelName, models, REJECTED, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { allowedResults } from '../index.ts';
import { realTimeOrder } from '../prepare/calls.ts';
import type { AbortedRead, NamedCall, PartialLinearization } from '../result.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { expectOften } from '../test-support/often.ts';
import { oracle } from '../test-support/oracle.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';

interface Subject {
  readonly history: readonly Operation[];
  readonly model: Model<unknown>;
  readonly initial: unknown;
  readonly impossible: NamedCall;
}

/**
 * The history of the object up to the completion of the impossible operation. Operations that complete later are still
 * open.
 */
function upTo({ history, impossible }: Subject): readonly Operation[] {
  const key = history.find(({ index }) => index === impossible.invocation)?.key;
  const failed = new Set(
    history.filter(({ type }) => type === 'fail').map((operation) => invocationOf(operation, history)),
  );
  const { positions } = realTimeOrder(history);
  const end = positions.findIndex((position) => history[position]?.index === impossible.completion);
  const past = new Set(positions.subarray(0, end + 1));
  return history.filter((operation, position) => operation.key === key && !failed.has(operation) && past.has(position));
}

const invocationOf = ({ process, index }: Operation, history: readonly Operation[]): Operation | undefined =>
  history.findLast((other) => other.process === process && other.type === 'invoke' && other.index < index);

const completionOf = ({ process, index }: Operation, history: readonly Operation[]): Operation | undefined =>
  history.find((other) => other.process === process && other.index > index);

/** The same history, in which the impossible operation has another input and output. */
function changed(
  { impossible }: Subject,
  history: readonly Operation[],
  to: { f: string; input: unknown; output: unknown },
): Operation[] {
  return history.map((operation) => {
    if (operation.index === impossible.invocation) return { ...operation, f: to.f, value: to.input };
    return operation.index === impossible.completion ? { ...operation, f: to.f, value: to.output } : operation;
  });
}

function expectAllowed(
  subject: Subject,
  allowed: readonly unknown[],
  candidates: readonly unknown[],
  label: string,
): void {
  const { model, initial, impossible, history } = subject;
  const { f, value } = history.find(({ index }) => index === impossible.invocation) as Operation;
  const prefix = upTo(subject);
  const isRemoval = model.collection !== undefined;
  const possible = candidates.filter((found) => {
    const to =
      f === 'cas'
        ? { f, input: [found, (value as unknown[])[1]], output: null }
        : { f, input: isRemoval ? value : null, output: found };
    return oracle(changed(subject, prefix, to), model, initial);
  });
  expect(allowed.map(canonical).sort(), label).toEqual(possible.map(canonical).sort());
}

/** Follows an order with the model, and checks that it leaves nothing out. */
function expectOrder(subject: Subject, { calls, state }: PartialLinearization, label: string): void {
  const { model, initial, history, impossible } = subject;
  const chosen = calls.map(({ invocation }) => history.find(({ index }) => index === invocation) as Operation);
  const key = history.find(({ index }) => index === impossible.invocation)?.key;
  let reached = model.init(initial);
  for (const [at, invoke] of chosen.entries()) {
    const end = completionOf(invoke, history);
    for (const later of chosen.slice(at + 1).map((other) => completionOf(other, history)))
      expect(later?.type === 'ok' ? later.time >= invoke.time : true, label).toBe(true);
    const repeats = invoke.f === 'append' && end?.value === invoke.value;
    const output = end?.type === 'ok' ? (repeats ? null : end.value) : UNKNOWN_OUTPUT;
    reached = model.step(reached, { f: invoke.f, key: invoke.key, input: invoke.value, output });
    expect(reached, label).not.toBe(REJECTED);
  }
  expect(model.describeState(reached), label).toBe(state);
  const { time } = history.find(({ index }) => index === impossible.completion) as Operation;
  const ended = history.filter(
    (invoke) =>
      invoke.type === 'invoke' &&
      invoke.key === key &&
      invoke.index !== impossible.invocation &&
      completionOf(invoke, history)?.type === 'ok' &&
      (completionOf(invoke, history)?.time ?? time) < time,
  );
  expect(
    chosen.map(({ index }) => index),
    label,
  ).toEqual(expect.arrayContaining(ended.map(({ index }) => index)));
}

function expectAborted({ history, model, initial }: Subject, { read, write }: AbortedRead, label: string): void {
  const at = (index: number | undefined): Operation =>
    history.find((operation) => operation.index === index) as Operation;
  expect(at(write.completion).type, label).toBe('fail');
  expect(at(write.invocation).time, label).toBeLessThanOrEqual(at(read.completion).time);
  // The read stays impossible if every other operation may have had any result, or no effect.
  const alone = history.map(
    (operation): Operation =>
      operation.type === 'ok' && operation.index !== read.completion ? { ...operation, type: 'info' } : operation,
  );
  expect(oracle(alone, model, initial), label).toBe(false);
}

describe('counterexamples are true', () => {
  const names = (Object.keys(models) as ModelName[]).filter((name) => name !== 'key-value-store');

  it.each(names)('of a %s', (name) => {
    const model = models[name] as Model<unknown>;
    const { initial, ...vocabulary } = vocabularies[name];
    const seen = { invalid: 0, allowed: 0, orders: 0, aborted: 0 };
    const seeds = cases(500);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = { calls: 3 + random.below(5), processes: 1 + random.below(4), distinctTimes: seed % 2 === 0 };
      const history = randomHistory(model, { ...vocabulary, initial }, random, shape);
      const options = { model, initial, limits };
      const result = checkCounted(history, options);
      if (result.verdict !== 'invalid') continue;
      seen.invalid++;
      const label = `seed ${seed}: ${JSON.stringify(history)}`;
      const subject = { history, model, initial, impossible: result.firstImpossible as NamedCall };
      // `ties/` has tests for these.
      if (!realTimeOrder(history).exact) continue;
      const prefix = upTo(subject);
      expect(oracle(prefix, model, initial), label).toBe(false);
      const open = prefix.filter(({ index }) => index !== subject.impossible.completion);
      expect(oracle(open, model, initial), label).toBe(true);
      const allowed = allowedResults(history, options, result);
      if (allowed !== undefined) {
        seen.allowed++;
        const { f } = history.find(({ index }) => index === subject.impossible.invocation) as Operation;
        expectAllowed(subject, allowed, vocabulary.outputs(f === 'cas' ? 'read' : f), label);
      }
      for (const order of result.longestPartials ?? []) {
        seen.orders++;
        expectOrder(subject, order, label);
      }
      for (const aborted of result.abortedReads ?? []) {
        seen.aborted++;
        expectAborted(subject, aborted, label);
      }
    }
    expectOften(seen.invalid, seeds.length / 50);
    // Few orders are missing: those that need another result of an open operation than the one it returned later.
    expectOften(seen.orders, seen.invalid / 2);
    if (name === 'cas-register' || model.collection !== undefined) expectOften(seen.allowed, seen.invalid / 2);
    if (name === 'cas-register') expectOften(seen.aborted, seeds.length / 500);
  });
});
