import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { countedBudget, unlimited } from '../budget.ts';
import { checkLinearizable } from '../check.ts';
import { allowedResults } from '../counterexample/allowed-results.ts';
import { checkFromInitialStates } from '../initial/index.ts';
import { prepare } from '../judge.ts';
import { provesSomething } from '../prepare/answers.ts';
import { realTimeOrder } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { judgedCall } from '../prepare/semantics.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { crowdedHistory, type LiveObject } from '../test-support/crowded-history.ts';
import { collection, growingSet, log } from '../test-support/crowded-workloads.ts';
import { oracle } from '../test-support/oracle.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { likelyOrder } from './likely-order.ts';
import { searchTies } from './search.ts';

const limits = { timeMs: 60_000, memoryBytes: 1e9 };
const histories = Number(process.env['ORACLE_HISTORIES'] ?? 400);
const model = models['cas-register'];
const semantics = { nilReads: 'value', failedCas: 'ignore' } as const;

type Step = readonly [process: number, f: string, value: unknown, key?: string];

/** All steps begin and end at the same time. The lines of each client stand together. */
const atOneTime = (...steps: readonly Step[]): Operation[] =>
  steps.flatMap(([process, f, value, key], at) => {
    const common = { time: 5, process, f, ...(key === undefined ? {} : { key }) };
    return [
      { ...common, index: 2 * at, type: 'invoke' as const, value: f === 'read' ? null : value },
      { ...common, index: 2 * at + 1, type: 'ok' as const, value },
    ];
  });

describe('if several clients do more than one operation at the same time', () => {
  it('a client must still see its own last write', () => {
    const history = atOneTime([0, 'write', 1], [0, 'write', 2], [0, 'read', 1], [1, 'read', null], [1, 'read', null]);
    const result = checkLinearizable(history, { model, limits });
    expect(result).toMatchObject({ verdict: 'invalid', firstImpossible: { invocation: 4 } });
    expect(result.mayNotBeFirst).toBeUndefined();
    expect(result.minimal?.core.map(({ invocation }) => invocation)).toContain(2);
    expect(allowedResults(history, { model, limits }, result)).toEqual([2]);
  });

  it('their operations may alternate in another order than that of the lines', () => {
    const history = atOneTime([0, 'write', 1], [0, 'write', 2], [1, 'read', 1], [1, 'read', 2]);
    expect(checkLinearizable(history, { model, limits }).verdict).toBe('valid');
  });

  it('two clients must agree on the order of two writes', () => {
    const history = atOneTime([0, 'write', 1], [0, 'write', 2], [1, 'read', 2], [1, 'read', 1]);
    expect(checkLinearizable(history, { model, limits })).toMatchObject({ verdict: 'invalid', firstImpossible: { invocation: 6 } });
  });

  it("two clients can't both miss the other's write, although each key has an explanation", () => {
    const history = atOneTime([0, 'write', 1, 'x'], [0, 'read', null, 'y'], [1, 'write', 1, 'y'], [1, 'read', null, 'x']);
    const result = checkLinearizable(history, { model, limits });
    expect([result.verdict, result.key, result.firstImpossible?.invocation]).toEqual(['invalid', undefined, 6]);
    expect(result.minimal?.core.map(({ invocation }) => invocation)).toEqual([0, 2, 4, 6]);
  });

  it('a read is blamed, and not the write whose line comes last', () => {
    const history = atOneTime([0, 'read', 2], [0, 'read', 1], [1, 'write', 1], [1, 'write', 2]);
    const { firstImpossible, minimalSubHistory } = checkLinearizable(history, { model, limits });
    expect([firstImpossible?.invocation, minimalSubHistory]).toEqual([2, [0, 1, 2, 3, 4, 5, 6, 7]]);
  });

  it.each([
    ['valid', 1],
    ['invalid', 7],
  ])('keys with their own initial states need one order too: %s', async (verdict, read) => {
    const history = atOneTime([0, 'write', 1, 'x'], [0, 'read', 8, 'y'], [0, 'read', 1, 'y'], [1, 'write', 1, 'y'], [1, 'read', read, 'x']);
    const result = await checkFromInitialStates(history, { model, limits, initially: { byKey: { x: 7, y: 8 } } });
    expect(result.verdict).toBe(verdict);
    expect(result.firstImpossible?.description ?? '').not.toContain('write');
  });
});

/** What a recorder with a coarse clock writes, if it sorts its lines by time and client. */
function coarse(history: readonly Operation[], tick: number): Operation[] {
  return history
    .map((operation) => ({ ...operation, time: Math.floor(operation.time / tick) }))
    .sort((a, b) => a.time - b.time || Number(a.process) - Number(b.process))
    .map((operation, index) => ({ ...operation, index }));
}

describe('with a coarse clock the checker agrees with the oracle', () => {
  it.each(Object.keys(models) as ModelName[])('on a %s', (name) => {
    const judged = models[name] as Model<unknown>;
    const { initial } = vocabularies[name];
    const options = { model: judged, initial, limits, writeAnswers: 'ignore' as const };
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    for (let seed = 1; seed <= histories; seed++) {
      const random = randomFrom(seed);
      const shape = { calls: 5 + random.below(4), processes: 2 + random.below(2), distinctTimes: true, oneWrongIn: 4, oneLostIn: 20 };
      const history = coarse(randomHistory(judged, vocabularies[name], random, shape), 6 + random.below(12));
      if (realTimeOrder(history).exact) continue;
      const label = `seed ${seed}: ${JSON.stringify(history)}`;
      const isValid = oracle(history, judged, initial);
      const { outcome } = searchTies(prepare(history, options) as PartitionedHistory, judged, () => initial, unlimited);
      expect(outcome, label).toBe(isValid ? 'linearizable' : 'not-linearizable');
      const result = checkLinearizable(history, options);
      const { verdict, summary, mayNotBeFirst } = result;
      seen[verdict]++;
      if (verdict === 'unknown') expect(summary, label).toMatch(/^Nothing to judge/);
      else expect(verdict, label).toBe(isValid ? 'valid' : 'invalid');
      if (verdict !== 'invalid') continue;
      expect(mayNotBeFirst, label).toBeUndefined();
      expectTrueExplanation(history, options, result, label);
    }
    expect(seen.valid).toBeGreaterThan(histories / 20);
    expect(seen.invalid).toBeGreaterThan(histories / 200);
  });
});

function expectTrueExplanation(
  history: readonly Operation[],
  options: LinearizabilityOptions<unknown>,
  result: LinearizabilityResult,
  label: string,
) {
  const { model: judged, initial } = options;
  const own = history.filter((operation) => result.key === undefined || operation.key === result.key);
  const invocationOf = (end: Operation) => own.findLast((one) => one.process === end.process && one.index < end.index) as Operation;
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
  for (let seed = 1; seed <= 15 * histories; seed++) {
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
  expect(Math.min(seen.valid, seen.onlyTogether)).toBeGreaterThan(histories / 50);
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
  const history = [...crowded, ...own].sort((a, b) => a.time - b.time).map((operation, index) => ({ ...operation, index }));
  const result = checkLinearizable(history, { model: models['unordered-queue'], limits, evidence: 'none' });
  expect(result).toMatchObject({ verdict: 'invalid', firstImpossible: { process: 99 } });
});

describe('a long run with a clock in milliseconds', () => {
  function run(keys: number, values: number): Operation[] {
    let written = 0;
    const vocabulary = {
      invent: (random: ReturnType<typeof randomFrom>) => {
        const key = `k${random.below(keys)}`;
        return random.below(2) === 0 ? { f: 'read', key, input: null } : { f: 'write', key, input: written++ % values };
      },
      outputs: (f: string) => (f === 'read' ? [null, ...Array(Math.min(written, values)).keys()] : [null]),
    };
    const shape = { calls: 1_500, processes: 8, distinctTimes: true, oneWrongIn: 1e9, oneLostIn: 300 };
    return coarse(randomHistory(model, vocabulary, randomFrom(keys), shape), 40);
  }

  it.each([
    [1, 1e6],
    [1, 5],
    [10, 1e6],
    [10, 5],
  ])('is valid, with %i keys and up to %i values', (keys, values) => {
    expect(checkLinearizable(run(keys, values), { model, limits }).verdict).toBe('valid');
  });

  it.each([1, 10])('is invalid if a client misses its own write within one tick, with %i keys', (keys) => {
    const history = run(keys, 1e6);
    const at = history.findIndex(({ time }) => time === 50);
    const stale = atOneTime([99, 'write', -1, 'k0'], [99, 'write', -2, 'k0'], [99, 'read', -1, 'k0']).map((one) => ({ ...one, time: 50 }));
    const changed = history.toSpliced(at, 0, ...stale).map((operation, index) => ({ ...operation, index }));
    expect(checkLinearizable(changed, { model, limits })).toMatchObject({ verdict: 'invalid', firstImpossible: { invocation: at + 4 } });
  });
});

describe('with a clock in milliseconds and 20 clients, the results tell the order', () => {
  const logOfTexts = (): LiveObject => {
    const { invent, apply } = log();
    const withText = ({ f, input }: ReturnType<typeof invent>) => ({ f, input: f === 'append' ? `v${input}` : input });
    return { invent: (random) => withText(invent(random)), apply };
  };

  it.each<[ModelName, number, () => LiveObject]>([
    ['set', 100, growingSet],
    ['append-log', 100, logOfTexts],
    ['fifo-queue', 20, collection('enqueue', 'dequeue', (values) => values.shift())],
    ['stack', 10, collection('push', 'pop', (values) => values.pop())],
  ])('of a %s with %i events in a tick', (name, tick, workload) => {
    const history = coarse(crowdedHistory(workload, { seed: 1, clients: 20, operations: 3_000 }), tick);
    const options = { model: models[name] as Model<unknown>, limits };
    const inOrder = (operations: readonly Operation[]) => operations.map((operation, time) => ({ ...operation, time }));
    const likely = likelyOrder(prepare(history, options) as PartitionedHistory, options.model, unlimited) ?? [];
    expect(checkLinearizable(inOrder(history), { ...options, evidence: 'none' }).verdict).toBe('invalid');
    expect(checkLinearizable(inOrder(likely), options).verdict).toBe('valid');
    expect(checkLinearizable(history, options).verdict).toBe('valid');
    expect(likelyOrder(prepare(history, options) as PartitionedHistory, options.model, countedBudget(3))).toBeUndefined();
  });
});
