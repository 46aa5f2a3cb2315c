/**
 * Message channels replace the threads here. They clone and transfer messages as real threads do. Tests of whole runs
 * use real threads.
 */
import { MessageChannel } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { NEMESIS, type Operation } from '../../../core/history/index.ts';
import { modelNamed, models } from '../../models/index.ts';
import { sharedBudget } from '../budget.ts';
import { checkLinearizable } from '../check.ts';
import { pairPositions } from '../prepare/calls.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { limits } from '../test-support/budgets.ts';
import { history, type Line } from '../test-support/write-history.ts';
import type { FromWorker, ToWorker } from './protocol.ts';
import { serveShard } from './serve.ts';
import { operationsOf, shardByKey } from './shards.ts';
import { type Died, type KeyWorker, spreadKeys } from './spread.ts';

const model = models['cas-register'];
const options = { model, limits };

interface Tampering {
  /** The worker fails when it receives this message. */
  readonly dieAt?: ToWorker['kind'];
  readonly error?: Error;
  /** The worker never responds to this message. */
  readonly silentAt?: ToWorker['kind'];
}

function inProcess(stopped: number[] = [], tamper: (slot: number) => Tampering = () => ({})): () => KeyWorker {
  let started = 0;
  return () => {
    const slot = started++;
    const { dieAt, error, silentAt } = tamper(slot);
    const { port1, port2 } = new MessageChannel();
    const serve = serveShard((message) => port2.postMessage(message));
    let onMessage: (message: FromWorker | Died) => void = () => {};
    port2.on('message', (message: ToWorker) => {
      if (message.kind === dieAt) onMessage({ kind: 'died', error: error ?? new Error('it broke') });
      else if (message.kind !== silentAt) serve(message);
    });
    return {
      post: (message, transfer) => port1.postMessage(message, [...transfer]),
      listen(callback) {
        onMessage = callback;
        port1.on('message', callback);
      },
      stop: async () => {
        stopped.push(slot);
        port1.close();
      },
    };
  };
}

const outOfMemory = Object.assign(new Error('heap'), { code: 'ERR_WORKER_OUT_OF_MEMORY' });

const on = (key: string, f: string, input: unknown, output: unknown = null, process = 0): Line[] => [
  { process, type: 'invoke', f, value: input, key },
  { process, type: 'ok', f, value: output, key },
];
const write = (key: string, value: unknown): Line[] => on(key, 'write', value);
const read = (key: string, value: unknown): Line[] => on(key, 'read', null, value);

const valid = history(...['a', 'b', 'c', 'd'].flatMap((key) => [...write(key, 1), ...read(key, 1)]));
const stale = (key: string): Line[] => [...write(key, 1), ...write(key, 2), ...read(key, 1)];

it('`mostHeld` is the largest number of all threads', async () => {
  const at = (key: string) => (line: Line) => ({ ...line, key });
  const crowd: Line[] = [0, 1, 0, 1].map((value, process) => ({ process, type: 'invoke', f: 'write', value }));
  const seen: Line[] = [
    { process: 4, type: 'invoke', f: 'cas', value: [0, 1] },
    { process: 5, type: 'invoke', f: 'cas', value: [1, 0] },
    { process: 4, type: 'ok', f: 'cas' },
    { process: 5, type: 'ok', f: 'cas' },
  ];
  const operations = history(
    ...[...crowd, ...seen].map(at('a')),
    ...write('b', 1).map((line) => ({ ...line, process: 9 })),
  );
  const alone = checkLinearizable(operations, options).examined.mostHeld;
  expect(alone).toBeGreaterThan(1);
  expect((await spreadKeys(operations, options, 2, inProcess()))?.examined.mostHeld).toBe(alone);
});

describe('a history split into shards by key', () => {
  it('can be restored from its shards, with all fields that the check uses', () => {
    const operations = history(
      { process: NEMESIS, type: 'info', f: 'partition' },
      { process: 7, type: 'invoke', f: 'write', value: JSON.parse('{"__proto__":[1],"x":"😀"}'), key: '__proto__' },
      { process: 3, type: 'invoke', f: 'cas', value: [1, 2], key: 'b' },
      { process: 7, type: 'ok', f: 'write', value: null },
      {
        process: 3,
        type: 'fail',
        f: 'cas',
        value: 5,
        key: 'b',
        error: { code: 'cas-mismatch', message: 'cas-mismatch' },
      },
      { process: 3, type: 'invoke', f: 'read', value: null },
    );
    const paired = pairPositions(operations);
    if ('problem' in paired) throw new Error('no history');
    const shards = shardByKey(operations, paired.calls, 8);
    expect(shards).toHaveLength(3);
    const back = shards.flatMap((shard) => [...operationsOf(structuredClone(shard))]).sort((a, b) => a.index - b.index);
    expect(back).toEqual(operations.slice(1));
    expect(shards.flatMap(({ positions }) => [...positions]).sort()).toEqual([1, 2, 3, 4, 5]);
  });

  it('has shards of similar size, and each key is in one shard only', () => {
    const sizes = [50, 30, 30, 20, 10, 10, 10, 1];
    const operations = history(
      ...sizes.flatMap((size, key) => Array.from({ length: size }, () => write(`key-${key}`, 1)).flat()),
    );
    const paired = pairPositions(operations);
    if ('problem' in paired) throw new Error('no history');
    const shards = shardByKey(operations, paired.calls, 3);
    const loads = shards.map(({ positions }) => positions.length / 2);
    expect(loads.reduce((sum, load) => sum + load)).toBe(161);
    expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(10);
    expect(new Set(shards.flatMap(({ names }) => names)).size).toBe(sizes.length);
  });
});

describe('keys judged by several threads', () => {
  const spread = <S>(
    operations: readonly Operation[],
    more: Partial<LinearizabilityOptions<S>> = {},
    start = inProcess(),
  ) => spreadKeys(operations, { ...options, ...more } as LinearizabilityOptions<unknown>, 3, start);

  it('get the same result as in one thread, with the same counts and summary', async () => {
    expect(await spread(valid)).toEqual(checkLinearizable(valid, options));
  });

  it('give the same violation and evidence as in one thread, with the indexes of the whole history', async () => {
    const operations = history(...write('a', 1), ...stale('b'), ...read('a', 1), ...write('c', 5));
    const alone = checkLinearizable(operations, options);
    expect(alone.verdict).toBe('invalid');
    const { examined: _, ...found } = (await spread(operations)) ?? {};
    const { examined: __, ...expected } = alone;
    expect(found).toEqual(expected);
  });

  it('are judged with the given initial state, `nilReads` and `failedCas`', async () => {
    const initial = history(...read('a', 5), ...read('b', 5));
    expect(await spread(initial, { initial: 5 })).toMatchObject({ verdict: 'valid' });
    expect(await spread(initial)).toMatchObject({ verdict: 'invalid' });
    const nil = history(...write('a', 1), ...read('a', 1), ...read('a', null), ...read('b', null));
    expect(await spread(nil, { nilReads: 'any' })).toMatchObject({ verdict: 'valid' });
    expect(await spread(nil, { nilReads: 'value' })).toMatchObject({ verdict: 'invalid' });
    const failed: Line[] = [
      { process: 0, type: 'invoke', f: 'cas', value: [1, 2], key: 'b' },
      { process: 0, type: 'fail', f: 'cas', value: null, key: 'b', error: { code: 'cas-mismatch', message: '' } },
    ];
    const mismatch = history(...write('a', 1), ...write('b', 1), ...failed, ...read('b', 1));
    expect(await spread(mismatch, { failedCas: 'observe' })).toMatchObject({ verdict: 'invalid' });
    expect(await spread(mismatch)).toMatchObject({ verdict: 'valid' });
  });

  it('get the same verdict as in one thread under different models', async () => {
    for (const name of ['register', 'cas-register', 'counter', 'set', 'fifo-queue', 'key-value', 'mutex'] as const) {
      const chosen = modelNamed(name);
      if (chosen === undefined) throw new Error(name);
      const [insert = '', look = insert] = chosen.functions;
      const operations = history(
        ...['a', 'b', 'c'].flatMap((key) => [...on(key, insert, 1, 1), ...on(key, look, 1, 1)]),
      );
      const alone = checkLinearizable(operations, { ...options, model: chosen });
      expect(await spread(operations, { model: chosen }), name).toMatchObject({ verdict: alone.verdict });
    }
  });

  it('give a result at the first violation, even if another thread never responds', async () => {
    const stopped: number[] = [];
    // The first thread gets the largest shard, and never responds.
    const operations = history(
      ...Array.from({ length: 9 }, () => write('a', 1)).flat(),
      ...stale('b'),
      ...write('c', 1),
    );
    const result = await spread(
      operations,
      {},
      inProcess(stopped, (slot) => (slot === 0 ? { silentAt: 'judge' } : {})),
    );
    expect(result).toMatchObject({ verdict: 'invalid', key: 'b' });
    expect(stopped.sort()).toEqual([0, 1, 2]);
  });

  it('report the first violation before its counterexample, and only once', async () => {
    const found: LinearizabilityResult[] = [];
    const operations = history(...stale('a'), ...stale('b'), ...stale('c'));
    const result = await spread(operations, { onViolation: (violation) => found.push(violation) });
    expect(found).toHaveLength(1);
    expect(found[0]).toMatchObject({ verdict: 'invalid', examined: { operations: 9 } });
    expect(found[0]).not.toHaveProperty('minimal');
    expect(result).toHaveProperty('minimal');
  });

  it('are invalid if one thread finds a violation and another runs out of memory, and unknown without the violation', async () => {
    const dying = (stopped: number[] = []) =>
      inProcess(stopped, (slot) => (slot === 0 ? { dieAt: 'judge', error: outOfMemory } : {}));
    const large = Array.from({ length: 9 }, () => write('a', 1)).flat();
    expect(await spread(history(...large, ...stale('b'), ...write('c', 1)), {}, dying())).toMatchObject({
      verdict: 'invalid',
      key: 'b',
    });
    const stopped: number[] = [];
    expect(await spread(history(...large, ...write('b', 1), ...write('c', 1)), {}, dying(stopped))).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'memory-limit' },
    });
    expect(stopped.sort()).toEqual([0, 1, 2]);
  });

  it('give the first input error of the history, even if another shard has a violation', async () => {
    const operations = history(...stale('a'), ...on('b', 'fly', 1), ...on('c', 'swim', 1));
    expect(await spread(operations)).toEqual(checkLinearizable(operations, options));
    const orphan = history(...stale('a'), ...write('b', 1), { process: 9, type: 'ok', f: 'write', value: 1, key: 'b' });
    expect(await spread(orphan)).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'invalid-history', position: 8 },
    });
  });

  it('share one memory limit and one deadline', () => {
    const heldKilobytes = new Int32Array(new SharedArrayBuffer(8));
    const shared = { deadline: Number.POSITIVE_INFINITY, memoryBytes: 1_000_000, heldKilobytes };
    const [first, second] = [sharedBudget(shared, 0), sharedBudget(shared, 1)];
    expect(first.exceeded(() => 600_000)).toBeUndefined();
    expect(second.exceeded(() => 600_000)).toBe('memory');
    expect(second.exceeded(() => 300_000)).toBeUndefined();
    expect(first.exceeded(() => 800_000)).toBe('memory');
    expect(sharedBudget({ ...shared, deadline: Date.now() - 1 }, 0).exceeded(() => 0)).toBe('time');
  });

  it('are unknown if no operation of any key constrains the state', async () => {
    const open = history(
      ...['a', 'b'].flatMap((key, at): Line[] => [{ process: at, type: 'invoke', f: 'write', value: 1, key }]),
    );
    expect(await spread(open)).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'vacuous' },
      examined: { operations: 2, info: 2 },
    });
  });

  it('give no result for a history with one key, and all threads stop if one fails', async () => {
    expect(await spread(history(...stale('a')))).toBeUndefined();
    const stopped: number[] = [];
    await expect(
      spread(
        valid,
        {},
        inProcess(stopped, (slot) => (slot === 1 ? { dieAt: 'shard' } : {})),
      ),
    ).rejects.toThrow('it broke');
    expect(stopped.sort()).toEqual([0, 1, 2]);
  });
});

it('a shard keeps the client of an operation, which decides its order at equal times', () => {
  const invocation: Operation = {
    index: 0,
    time: 0,
    process: 5,
    client: 1,
    type: 'invoke',
    f: 'read',
    value: null,
    key: 'a',
  };
  const operations: readonly Operation[] = [invocation, { ...invocation, index: 1, type: 'ok' }];
  const paired = pairPositions(operations);
  if (!('calls' in paired)) throw new Error(paired.problem.message);
  expect(shardByKey(operations, paired.calls, 1).flatMap((shard) => [...operationsOf(shard)])).toEqual(operations);
});
