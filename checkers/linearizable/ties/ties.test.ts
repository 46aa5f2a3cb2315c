import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../harness/history/index.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { allowedResults } from '../allowed-results.ts';
import { realTimeOrder } from '../calls.ts';
import { checkLinearizable } from '../check.ts';
import { checkFromInitialStates } from '../initial/index.ts';
import { prepare } from '../judge.ts';
import type { PartitionedHistory } from '../partitions.ts';
import { crowdedHistory, type LiveObject } from '../testing/crowded-history.ts';
import { collection, growingSet, log } from '../testing/crowded-workloads.ts';
import { oracle } from '../testing/oracle.ts';
import { randomFrom, randomHistory } from '../testing/random-history.ts';
import { vocabularies } from '../testing/vocabularies.ts';
import { likelyOrder } from './likely-order.ts';
import { searchTies } from './search.ts';

const limits = { timeMs: 60_000, memoryBytes: 1e9 };
const histories = Number(process.env['ORACLE_HISTORIES'] ?? 400);
const model = models['cas-register'];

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
  });

  it.each([
    ['valid', 1],
    ['unknown', 7],
  ])('keys with their own initial states need one order too: %s', async (verdict, read) => {
    const history = atOneTime([0, 'write', 1, 'x'], [0, 'read', 8, 'y'], [0, 'read', 1, 'y'], [1, 'write', 1, 'y'], [1, 'read', read, 'x']);
    const result = await checkFromInitialStates(history, { model, limits, initially: { byKey: { x: 7, y: 8 } } });
    expect(result.verdict).toBe(verdict);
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
      const { outcome } = searchTies(prepare(history, options) as PartitionedHistory, judged, () => initial, { exceeded: () => undefined });
      expect(outcome, label).toBe(isValid ? 'linearizable' : 'not-linearizable');
      const { verdict, summary, firstImpossible, key, mayNotBeFirst } = checkLinearizable(history, options);
      seen[verdict]++;
      if (verdict === 'unknown') expect(summary, label).toMatch(/^Nothing to judge/);
      else expect(verdict, label).toBe(isValid ? 'valid' : 'invalid');
      if (verdict !== 'invalid') continue;
      expect(mayNotBeFirst, label).toBeUndefined();
      const own = history.filter((operation) => key === undefined || operation.key === key);
      expect(oracle(knownUpTo(own, firstImpossible?.completion as number, 0), judged, initial), label).toBe(false);
      expect(oracle(knownUpTo(own, firstImpossible?.completion as number, 1), judged, initial), label).toBe(true);
    }
    expect(seen.valid).toBeGreaterThan(histories / 20);
    expect(seen.invalid).toBeGreaterThan(histories / 200);
  });
});

/** Later results are unknown, and the last `without` of those up to `completion`. Operations that begin at a later time are left out. */
function knownUpTo(history: readonly Operation[], completion: number, without: number): Operation[] {
  const order = Array.from(realTimeOrder(history).positions, (position) => history[position] as Operation);
  const end = order.findIndex(({ index }) => index === completion);
  const [begun, known] = [new Set(order.slice(0, end + 1)), new Set(order.slice(0, end + 1 - without))];
  const dropped = new Set<Operation['process']>();
  return history.flatMap((operation) => {
    if (operation.type === 'invoke' && !begun.has(operation)) dropped.add(operation.process);
    if (dropped.has(operation.process)) return [];
    return [operation.type === 'ok' && !known.has(operation) ? { ...operation, type: 'info' as const } : operation];
  });
}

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
    const likely = likelyOrder(prepare(history, options) as PartitionedHistory, options.model) ?? [];
    expect(checkLinearizable(inOrder(history), { ...options, evidence: 'none' }).verdict).toBe('invalid');
    expect(checkLinearizable(inOrder(likely), options).verdict).toBe('valid');
    expect(checkLinearizable(history, options).verdict).toBe('valid');
  });
});
