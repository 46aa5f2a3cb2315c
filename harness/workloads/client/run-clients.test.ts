import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createRecorder, type Operation } from '../../../core/history/index.ts';
import { concat, createRandom, delay, type Generator, generate, stagger, timeLimit } from '../generator/index.ts';
import { limit, once, repeat, sleep } from '../generator/test-support/generators.ts';
import { type RunClientsOptions, runClients } from './run-clients.ts';
import { abortGraceMs } from './settle.ts';
import type { ClientStats } from './stats.ts';
import type { Outcome, WorkloadClient } from './types.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

const writes = repeat(once({ f: 'write', value: 1, key: 'k' }));
const ok: Outcome = { type: 'ok', value: 'done', node: 'order-1' };

const never = Number.POSITIVE_INFINITY;

/** A client that returns its outcome after `latencyMs` of virtual time, and ignores its signal. */
function clientWithLatency(
  latencyMs: number | ((call: number) => number),
  outcome: Outcome | ((call: number) => Outcome) = ok,
): WorkloadClient {
  let calls = 0;
  return {
    pureFunctions: ['read'],
    invoke: () => {
      const call = calls++;
      const afterMs = typeof latencyMs === 'function' ? latencyMs(call) : latencyMs;
      const answer = typeof outcome === 'function' ? outcome(call) : outcome;
      return new Promise((resolve) => {
        if (afterMs !== never) setTimeout(() => resolve(answer), afterMs);
      });
    },
    close: async () => {},
  };
}

interface Finished {
  readonly history: readonly Operation[];
  readonly stats: ClientStats;
}

interface Started {
  readonly finished: Promise<Finished>;
  readonly history: readonly Operation[];
  readonly stop: () => void;
}

function start(generator: Generator, client: WorkloadClient, options: Partial<RunClientsOptions> = {}): Started {
  const began = performance.now();
  const now = (): number => Math.round((performance.now() - began) * 1e6);
  const recorder = createRecorder({ now });
  const controller = new AbortController();
  const stats = runClients({
    generator,
    client,
    recorder,
    now,
    concurrency: 1,
    opDeadlineMs: 1000,
    signal: controller.signal,
    ...options,
  });
  const finished = stats.then((total) => ({ history: recorder.operations, stats: total }));
  finished.catch(() => undefined);
  return { finished, history: recorder.operations, stop: () => controller.abort() };
}

async function run(...parameters: Parameters<typeof start>): Promise<Finished> {
  return settle(start(...parameters).finished);
}

/** Advances the virtual time, in turns with the real event loop, until the run has ended. */
async function settle(finished: Promise<Finished>): Promise<Finished> {
  let ended = false;
  const end = (): void => {
    ended = true;
  };
  finished.then(end, end);
  while (!ended) {
    await vi.advanceTimersToNextTimerAsync();
    await new Promise((resolve) => setImmediate(resolve));
  }
  return finished;
}

const lines = (history: readonly Operation[]): string[] =>
  history.map(
    ({ time, process, type, error }) =>
      `${Math.round(time / 1e6)} ${process} ${type}${error === undefined ? '' : ` ${error.code}`}`,
  );

describe('the open loop', () => {
  test('starts operations on schedule, independent of the latency, while a process is free', async () => {
    const { history } = await run(limit(4, delay(10, writes)), clientWithLatency(500), { concurrency: 4 });
    const begun = history.filter(({ type }) => type === 'invoke').map(({ time }) => Math.round(time / 1e6));
    expect(begun).toEqual([0, 10, 20, 30]);
  });

  test('makes operations wait when every process is busy, and keeps their intended time', async () => {
    const { history, stats } = await run(
      limit(5, delay(10, writes)),
      clientWithLatency((call) => (call === 0 ? 95 : 1)),
    );
    const waited = history
      .filter(({ type }) => type === 'invoke')
      .map(({ time, intended }) => [Math.round((intended ?? 0) / 1e6), Math.round(time / 1e6)]);
    expect(waited.map(([intended]) => intended)).toEqual([0, 10, 20, 30, 40]);
    expect(waited[1]?.[1]).toBeGreaterThanOrEqual(95);
    expect(stats.maxWaiting).toBeGreaterThanOrEqual(8);
  });

  test('counts operations as missed if the backlog is full, or if they still wait at the end', async () => {
    const { history, stats } = await run(
      timeLimit(200, delay(10, writes, { backlogLimit: 3 })),
      clientWithLatency(900),
    );
    expect(history.filter(({ type }) => type === 'invoke')).toHaveLength(1);
    expect(stats).toMatchObject({ invoked: 1, ok: 1, missed: 19 });
  });

  test('has the same intended times for the same seed, independent of the latencies', async () => {
    const intended = async (latencyMs: number): Promise<unknown[]> => {
      const { history } = await run(limit(50, stagger(3, writes, createRandom(1, 'a'))), clientWithLatency(latencyMs), {
        concurrency: 2,
      });
      const origin = history[0]?.intended ?? 0;
      return history.filter(({ type }) => type === 'invoke').map((operation) => (operation.intended ?? 0) - origin);
    };
    expect(await intended(40)).toEqual(await intended(1));
  });
});

describe('a closed loop', () => {
  test('begins the next operation when a process is free', async () => {
    const { history } = await run(limit(3, writes), clientWithLatency(100));
    const begun = history.filter(({ type }) => type === 'invoke').map(({ time }) => Math.round(time / 1e8));
    expect(begun).toEqual([0, 1, 2]);
  });
});

describe('recording', () => {
  test('the invocation is in the history before the client is called', async () => {
    const seen: number[] = [];
    const client: WorkloadClient = {
      ...clientWithLatency(1),
      invoke: async () => {
        seen.push(started.history.length);
        return ok;
      },
    };
    const started = start(concat(sleep(1), limit(3, writes)), client, { concurrency: 3 });
    await settle(started.finished);
    expect(seen).toEqual([1, 2, 3]);
  });

  test('completions that are ready are recorded before new invocations', async () => {
    const { history, finished } = start(limit(4, writes), clientWithLatency(10), { concurrency: 3 });
    // All three answers in one turn of the event loop.
    vi.advanceTimersByTime(10);
    await settle(finished);
    expect(history.map(({ type }) => type).join(' ')).toBe('invoke invoke invoke ok ok ok invoke ok');
  });

  test('a completion carries result, key and node; one without a result repeats the argument', async () => {
    const refused: Outcome = { type: 'fail', error: { code: 'overloaded', message: 'shed' }, node: 'order-2' };
    const { history } = await run(
      limit(2, writes),
      clientWithLatency(1, (call) => (call === 0 ? ok : refused)),
    );
    expect(history[1]).toMatchObject({ type: 'ok', f: 'write', value: 'done', key: 'k', node: 'order-1' });
    expect(history[3]).toMatchObject({
      type: 'fail',
      value: 1,
      key: 'k',
      node: 'order-2',
      error: { code: 'overloaded' },
    });
  });

  test('stats count by function and in all', async () => {
    const outcomes: Outcome[] = [
      ok,
      { type: 'fail', error: { code: 'overloaded', message: '' } },
      { type: 'info', error: { code: 'timeout', message: '' } },
    ];
    const { stats } = await run(
      concat(limit(2, writes), once({ f: 'cas' })),
      clientWithLatency(1, (call) => outcomes[call] ?? ok),
    );
    expect(stats).toMatchObject({
      invoked: 3,
      ok: 1,
      fail: 1,
      info: 1,
      byFunction: { write: { invoked: 2, ok: 1, fail: 1, info: 0 }, cas: { invoked: 1, ok: 0, fail: 0, info: 1 } },
    });
  });
});

describe('deadlines', () => {
  test('an operation without a response ends as info at its deadline, and its process number is not used again', async () => {
    const { history } = await run(concat(sleep(1), limit(2, writes)), clientWithLatency(never), { concurrency: 1 });
    const first = 1 + 1000 + abortGraceMs;
    expect(lines(history)).toEqual([
      '1 0 invoke',
      `${first} 0 info timeout`,
      `${first} 1 invoke`,
      `${first + 1000 + abortGraceMs} 1 info timeout`,
    ]);
  });

  test('a pure operation that hangs ends as fail, and its process continues', async () => {
    const { history } = await run(limit(2, repeat(once({ f: 'read' }))), clientWithLatency(never));
    expect(history.map(({ process, type }) => [process, type])).toEqual([
      [0, 'invoke'],
      [0, 'fail'],
      [0, 'invoke'],
      [0, 'fail'],
    ]);
  });

  test('a client that reacts to its signal decides the outcome itself, at the deadline', async () => {
    const abortableClient: WorkloadClient = {
      pureFunctions: [],
      invoke: (_, signal) =>
        new Promise((resolve) => {
          signal.addEventListener('abort', () =>
            resolve({ type: 'info', error: { code: 'timeout', message: 'mine' }, node: 'order-3' }),
          );
        }),
      close: async () => {},
    };
    const { history } = await run(limit(1, writes), abortableClient);
    expect(lines(history)).toEqual(['0 0 invoke', '1000 0 info timeout']);
    expect(history[1]).toMatchObject({ node: 'order-3', error: { message: 'mine' } });
  });

  test('a response after the outcome was decided changes nothing', async () => {
    const { history } = await run(concat(limit(1, writes), sleep(10_000)), clientWithLatency(5000));
    expect(lines(history)).toEqual(['0 0 invoke', `${1000 + abortGraceMs} 0 info timeout`]);
  });
});

describe('a client that claims too much', () => {
  test('fail with an indefinite code becomes info', async () => {
    for (const code of ['timeout', 'connection-lost', 'server-error', 'made-up']) {
      const { history } = await run(
        limit(1, writes),
        clientWithLatency(1, { type: 'fail', error: { code, message: '' } }),
      );
      expect(lines(history)[1]).toMatch(`info ${code}`);
    }
  });

  test('an exception or a rejection is info', async () => {
    const rejecting: WorkloadClient = { ...clientWithLatency(1), invoke: () => Promise.reject(new Error('bug')) };
    const throwing: WorkloadClient = {
      ...clientWithLatency(1),
      invoke: () => {
        throw new Error('bug');
      },
    };
    for (const client of [rejecting, throwing]) {
      const { history } = await run(limit(1, writes), client);
      expect(history[1]).toMatchObject({
        type: 'info',
        error: { code: 'unexpected-response', message: 'the client threw: Error: bug', thrownWhile: 'connected' },
      });
    }
  });
});

describe('stopping', () => {
  test('records open operations as interrupted at once, and aborts them', async () => {
    const signals: AbortSignal[] = [];
    const client: WorkloadClient = {
      ...clientWithLatency(never),
      invoke: (_, signal) => {
        signals.push(signal);
        return new Promise(() => {});
      },
    };
    const { finished, stop } = start(delay(10, writes), client, { concurrency: 2 });
    setTimeout(stop, 55);
    const { history, stats } = await settle(finished);
    expect(lines(history).slice(2)).toEqual([
      expect.stringContaining('0 info interrupted'),
      expect.stringContaining('1 info interrupted'),
    ]);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
    // Arrivals at 20, 30, 40 and 50 ms never found a process.
    expect(stats).toMatchObject({ invoked: 2, info: 2, missed: 4 });
  });

  test('records the real outcome of responses that have already arrived', async () => {
    const { finished, stop } = start(writes, clientWithLatency(10), { concurrency: 1 });
    setTimeout(stop, 10);
    const { history } = await settle(finished);
    expect(history.map(({ type }) => type)).toEqual(['invoke', 'ok']);
  });

  test('before the run began, invokes no operation', async () => {
    const { history } = await run(writes, clientWithLatency(10), { signal: AbortSignal.abort() });
    expect(history).toEqual([]);
  });

  test('leaves no timer behind, and closes the client', async () => {
    let closed = 0;
    const client: WorkloadClient = {
      ...clientWithLatency(never),
      close: async () => {
        closed++;
      },
      invoke: () => new Promise(() => {}),
    };
    const { finished, stop } = start(writes, client);
    setTimeout(stop, 10);
    await settle(finished);
    expect(vi.getTimerCount()).toBe(0);
    expect(closed).toBe(1);
  });
});

describe('generators in a real run', () => {
  test('a generator with a bug fails the run instead of hanging it', async () => {
    await expect(run(once({ f: 'write', process: 9 }), clientWithLatency(1))).rejects.toThrow(
      'a process that the run does not have',
    );
  });

  test('an exception of the generator fails the run and abandons open calls', async () => {
    const faulty = concat(
      once({ f: 'write' }),
      generate(createRandom(1, 'x'), () => {
        throw new Error('bug in the generator');
      }),
    );
    await expect(run(faulty, clientWithLatency(50), { concurrency: 2 })).rejects.toThrow('bug in the generator');
    expect(vi.getTimerCount()).toBe(0);
  });
});
