import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { unlimited } from '../budget.ts';
import { allowedResults } from '../counterexample/allowed-results.ts';
import { checkFromInitialStates } from '../initial/index.ts';
import { prepare } from '../judge.ts';
import { provesSomething } from '../prepare/answers.ts';
import { realTimeOrder } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { judgedCall } from '../prepare/semantics.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { crowdedHistory, type LiveObject } from '../test-support/crowded-history.ts';
import { collection, growingSet } from '../test-support/crowded-workloads.ts';
import { expectOften } from '../test-support/often.ts';
import { oracle } from '../test-support/oracle.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { atOneTime, coarse, type Step } from '../test-support/tied-histories.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { likelyOrder } from './likely-order.ts';
import { searchTies } from './search.ts';

const model = models['cas-register'];
const semantics = { nilReads: 'value', failedCas: 'ignore' } as const;

describe('if several clients do more than one operation at the same time', () => {
  it('a client must still see its own last write', () => {
    const history = atOneTime([0, 'write', 1], [0, 'write', 2], [0, 'read', 1], [1, 'read', null], [1, 'read', null]);
    const result = checkCounted(history, { model, limits });
    expect(result).toMatchObject({ verdict: 'invalid', firstImpossible: { invocation: 4 } });
    expect(result.mayNotBeFirst).toBeUndefined();
    expect(result.minimal?.core.map(({ invocation }) => invocation)).toContain(2);
    expect(allowedResults(history, { model, limits }, result)).toEqual([2]);
  });

  it('their operations may alternate in another order than that of the lines', () => {
    const history = atOneTime([0, 'write', 1], [0, 'write', 2], [1, 'read', 1], [1, 'read', 2]);
    expect(checkCounted(history, { model, limits }).verdict).toBe('valid');
  });

  it('two clients must agree on the order of two writes', () => {
    const history = atOneTime([0, 'write', 1], [0, 'write', 2], [1, 'read', 2], [1, 'read', 1]);
    expect(checkCounted(history, { model, limits })).toMatchObject({
      verdict: 'invalid',
      firstImpossible: { invocation: 6 },
    });
  });

  it("two clients can't both miss the other's write, although each key has a linearization", () => {
    const history = atOneTime(
      [0, 'write', 1, 'x'],
      [0, 'read', null, 'y'],
      [1, 'write', 1, 'y'],
      [1, 'read', null, 'x'],
    );
    const result = checkCounted(history, { model, limits });
    expect([result.verdict, result.key, result.firstImpossible?.invocation]).toEqual(['invalid', undefined, 6]);
    expect(result.minimal?.core.map(({ invocation }) => invocation)).toEqual([0, 2, 4, 6]);
  });

  it('a read is blamed, and not the write whose line comes last', () => {
    const history = atOneTime([0, 'read', 2], [0, 'read', 1], [1, 'write', 1], [1, 'write', 2]);
    const { firstImpossible, minimalSubHistory } = checkCounted(history, { model, limits });
    expect([firstImpossible?.invocation, minimalSubHistory]).toEqual([2, [0, 1, 2, 3, 4, 5, 6, 7]]);
  });

  it.each([
    ['valid', 1],
    ['invalid', 7],
  ])('keys with their own initial states need one order too: %s', async (verdict, read) => {
    const history = atOneTime(
      [0, 'write', 1, 'x'],
      [0, 'read', 8, 'y'],
      [0, 'read', 1, 'y'],
      [1, 'write', 1, 'y'],
      [1, 'read', read, 'x'],
    );
    const result = await checkFromInitialStates(history, { model, limits, initially: { byKey: { x: 7, y: 8 } } });
    expect(result.verdict).toBe(verdict);
    expect(result.firstImpossible?.description ?? '').not.toContain('write');
  });
});

describe('with a coarse clock the checker agrees with the oracle', () => {
  it.each(Object.keys(models) as ModelName[])('on a %s', (name) => {
    const judged = models[name] as Model<unknown>;
    const { initial } = vocabularies[name];
    const options = { model: judged, initial, limits, writeAnswers: 'ignore' as const };
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    const seeds = cases(400);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = {
        calls: 5 + random.below(4),
        processes: 2 + random.below(2),
        distinctTimes: true,
        oneWrongIn: 4,
        oneLostIn: 20,
      };
      const history = coarse(randomHistory(judged, vocabularies[name], random, shape), 6 + random.below(12));
      if (realTimeOrder(history).exact) continue;
      const label = `seed ${seed}: ${JSON.stringify(history)}`;
      const isValid = oracle(history, judged, initial);
      const { outcome } = searchTies(prepare(history, options) as PartitionedHistory, judged, () => initial, unlimited);
      expect(outcome, label).toBe(isValid ? 'linearizable' : 'not-linearizable');
      const result = checkCounted(history, options);
      const { verdict, summary, mayNotBeFirst } = result;
      seen[verdict]++;
      if (verdict === 'unknown') expect(summary, label).toMatch(/^Nothing to judge/);
      else expect(verdict, label).toBe(isValid ? 'valid' : 'invalid');
      if (verdict !== 'invalid') continue;
      expect(mayNotBeFirst, label).toBeUndefined();
      expectTrueCounterexample(history, options, result, label);
    }
    expectOften(seen.valid, seeds.length / 20);
    expectOften(seen.invalid, seeds.length / 200);
  });
});

function expectTrueCounterexample(
  history: readonly Operation[],
  options: LinearizabilityOptions<unknown>,
  result: LinearizabilityResult,
  label: string,
) {
  const { model: judged, initial } = options;
  const own = history.filter((operation) => result.key === undefined || operation.key === result.key);
  const invocationOf = (end: Operation) =>
    own.findLast((one) => one.process === end.process && one.index < end.index) as Operation;
  const isAnswer = (end: Operation) =>
    provesSomething(judged, judgedCall(invocationOf(end), end, { model: judged, semantics, partitionBy: undefined }));
  const blamed = own.find(({ index }) => index === result.firstImpossible?.completion) as Operation;
  const isEarlier = (end: Operation) =>
    end.time < blamed.time || (end.time === blamed.time && (end.index < blamed.index || !isAnswer(end)));
  /** Other results are unknown, and operations that begin at a later time are left out. */
  const knowing = (isKnown: (end: Operation) => boolean): Operation[] =>
    own
      .filter((one) => (one.type === 'invoke' ? one : invocationOf(one)).time <= blamed.time)
      .map((one) => (one.type === 'ok' && !isKnown(one) ? { ...one, type: 'info' } : one));
  expect(isAnswer(blamed), label).toBe(true);
  expect(oracle(knowing(isEarlier), judged, initial), label).toBe(true);
  const upToBlamed = knowing((end) => end === blamed || isEarlier(end));
  expect(oracle(upToBlamed, judged, initial), label).toBe(false);
  for (const value of blamed.f === 'cas' ? [] : (allowedResults(history, options, result) ?? [])) {
    const changed = upToBlamed.map((one) => (one === blamed ? { ...one, value } : one));
    expect([value === blamed.value, oracle(changed, judged, initial)], label).toEqual([false, true]);
  }
  for (const { calls } of result.longestPartials ?? [])
    for (const [at, { process, invocation }] of calls.entries())
      expect(
        calls.slice(0, at).some((one) => one.process === process && one.invocation > invocation),
        label,
      ).toBe(false);
}

it('finds one order for two keys exactly if there is one', () => {
  const seen = { valid: 0, onlyTogether: 0 };
  const seeds = cases(6_000);
  for (const seed of seeds) {
    const random = randomFrom(seed);
    const steps = [0, 0, 0, 0, 1, 1, 1, 1].map((process, at): Step => {
      const f = at % 4 === 0 || random.below(2) === 0 ? 'write' : 'read';
      return [process, f, 1 + random.below(2), random.pick(['x', 'y'])];
    });
    const history = atOneTime(...steps);
    const found = searchTies(prepare(history, { model, limits }) as PartitionedHistory, model, () => 1, unlimited);
    expect(found.outcome === 'linearizable', `seed ${seed}`).toBe(oracle(history, model, 1));
    if (found.outcome === 'linearizable') seen.valid++;
    else if (found.outcome === 'not-linearizable' && found.partition === undefined) seen.onlyTogether++;
  }
  expectOften(Math.min(seen.valid, seen.onlyTogether), seeds.length / 750);
});

it('finds that a client contradicts itself, also if the search for all clients would take too long', () => {
  const crowded = coarse(
    crowdedHistory(
      collection('enqueue', 'dequeue', (values) => values.shift()),
      { seed: 1, clients: 20, operations: 500 },
    ),
    100,
  );
  const own = atOneTime([99, 'dequeue', 'mine'], [99, 'enqueue', 'mine']).map((one) => ({
    ...one,
    time: 5,
    value: one.f === 'dequeue' && one.type === 'invoke' ? null : one.value,
  }));
  const history = [...crowded, ...own]
    .sort((a, b) => a.time - b.time)
    .map((operation, index) => ({ ...operation, index }));
  const result = checkCounted(history, { model: models['unordered-queue'], limits, evidence: 'none' });
  expect(result).toMatchObject({ verdict: 'invalid', firstImpossible: { process: 99 } });
});

it.each<[ModelName, () => LiveObject]>([
  ['set', growingSet],
  ['fifo-queue', collection('enqueue', 'dequeue', (values) => values.shift())],
])('the results of a %s tell the order within a tick', (name, workload) => {
  const history = coarse(crowdedHistory(workload, { seed: 1, clients: 8, operations: 200 }), 20);
  const options = { model: models[name] as Model<unknown>, limits, evidence: 'none' as const };
  const verdictInOrder = (operations: readonly Operation[]) =>
    checkCounted(
      operations.map((operation, time) => ({ ...operation, time })),
      options,
    ).verdict;
  const likely = likelyOrder(prepare(history, options) as PartitionedHistory, options.model, unlimited) ?? [];
  expect([verdictInOrder(history), verdictInOrder(likely)]).toEqual(['invalid', 'valid']);
});
