/** Runs small targets as real processes. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { RunWindow } from '../../../core/evidence/index.ts';
import type { Operation } from '../../../core/history/index.ts';
import { Secrets } from '../../../core/secrets/index.ts';
import { startRecording } from '../../../nemesis/fault-recorder.ts';
import type { Nemesis } from '../../../nemesis/index.ts';
import { waitFor } from '../../../nemesis/wait.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { exercise } from '../../runs/exercise.ts';
import { planFor } from '../../runs/prepare/schedule.ts';
import type { Remark } from '../../runs/remarks.ts';
import { openRun, type Run, type RunPlace, runLimits } from '../../runs/run.ts';
import {
  breaksDown,
  crashes,
  losesData,
  readsNothing,
  scriptTarget,
  serves,
  silent,
  slow,
  startsOnlyOnce,
} from '../../runs/test-support/index.ts';
import { startRunClock } from '../../runs/time.ts';
import type { Target } from '../../system/index.ts';
import { standIn } from '../../system/stand-ins/definition.ts';
import type { Requests } from '../../workloads/client/http1/index.ts';
import { type ClientOperation, type ClientStats, noStats } from '../../workloads/client/index.ts';
import { filter } from '../../workloads/generator/index.ts';
import { once } from '../../workloads/generator/test-support/generators.ts';
import { limitedTo, type Workload } from '../../workloads/kinds/index.ts';
import { registers, uniqueRegisters } from '../../workloads/kinds/registers.ts';
import { withLoad } from '../../workloads/kinds/workload.ts';
import { useOf } from './use.ts';

const none: Nemesis = {
  name: 'none',
  description: '',
  provenBy: '',
  options: {},
  colour: '',
  typicalDurationMs: () => 0,
  inject: () => Promise.reject(new Error('this nemesis must not be injected')),
};

/** The results of a run that these tests check. */
type Results = Pick<Run['seen'], 'ledger' | 'leftovers' | 'recovery' | 'faults' | 'extendedMs'> & {
  readonly stats: ClientStats;
  readonly history: readonly Operation[];
  readonly windows: readonly RunWindow[];
  readonly remarks: readonly Remark[];
};

interface StartedRun {
  readonly result: Promise<Results>;
  readonly runDirectory: string;
  readonly stop: AbortController;
  /** Resolves when the phase begins. */
  phase(name: string): Promise<void>;
}

function start(
  target: Target,
  {
    workload = registers as Workload,
    timeMs = 1000,
    nemesis = none,
    // Enough clients for all operations, even if the machine is busy.
    concurrency = 50,
    settings = {},
    limits = {},
    targetFile = 'reference',
    prepare = (_runDirectory: string): void => undefined,
  } = {},
): StartedRun {
  const runDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-run-'));
  onTestFinished(() => rmSync(runDirectory, { recursive: true }));
  prepare(runDirectory);
  const stop = new AbortController();
  const phases = new Set<string>();
  const waiting: { readonly name: string; readonly resolve: () => void }[] = [];
  const config = {
    ...resolveForTest(),
    timeMs,
    rate: 50,
    concurrency,
    target: targetFile,
    nemeses: [{ name: nemesis.name, options: {} }],
    ...settings,
  };
  const prepared = {
    config,
    target,
    secrets: new Secrets(),
    workload,
    registry: { ...registry, nemeses: [nemesis] },
    breaks: new Set<never>(),
    plan: planFor({ config, nemeses: [nemesis] }),
  };
  const place: RunPlace = {
    directory: runDirectory,
    clock: startRunClock(),
    signal: stop.signal,
    observer: {
      phase: (name) => {
        phases.add(name);
        for (const one of waiting) if (one.name === name) one.resolve();
      },
      note: () => undefined,
      watch: () => undefined,
      violationsSoFar: () => undefined,
      stop: () => undefined,
    },
    limits: {
      ...runLimits,
      healthyMs: 5000,
      patience: { noProgressMs: 500, limitMs: 1000 },
      patienceWhenInterrupted: { noProgressMs: 200, limitMs: 500 },
      ...limits,
    },
  };
  const result = (async (): Promise<Results> => {
    const run = openRun(prepared, place);
    await exercise(run, await useOf(run, undefined));
    const { seen, recorder, windows, remarks } = run;
    return {
      ...seen,
      stats: seen.stats ?? noStats,
      history: recorder.operations,
      windows: windows.all,
      remarks: remarks.all,
    };
  })();
  // A test may await a phase before the result. Without this handler, a rejection in between would be unhandled.
  result.catch(() => undefined);
  return {
    result,
    runDirectory,
    stop,
    phase: (name) => new Promise((resolve) => (phases.has(name) ? resolve() : waiting.push({ name, resolve }))),
  };
}

const doubts = ({ remarks }: Results): readonly string[] =>
  remarks.filter(({ preventsValid }) => preventsValid).map(({ text }) => text);

describe('a fault that takes longer than planned', () => {
  /** Lasts until clients have begun so many operations. The planned load has about 100. */
  function startAwaiting(operations: number, limits = {}): StartedRun {
    let begun = 0;
    const count = (): boolean => {
      begun += 1;
      return true;
    };
    const workload = withLoad({ ...registers, operations: (seed) => filter(count, registers.operations(seed)) });
    const nemesis: Nemesis = {
      ...none,
      name: 'lingers',
      inject: async (fault, context, signal) => {
        const recorder = startRecording(fault, context);
        const met = await waitFor(context, () => (begun >= operations ? true : undefined), Infinity, signal);
        recorder.prove('it met its operation', met === true);
        return recorder.close();
      },
    };
    return start(scriptTarget({ a: serves }), { workload, nemesis, limits, timeMs: 4000, settings: { rate: 25 } });
  }

  it('keeps the load going until it has ended, and the run says so', async () => {
    const result = await startAwaiting(160, { extensionMs: Infinity }).result;
    expect(result.faults).toMatchObject([{ proofs: [{ holds: true }] }]);
    expect(result.remarks).toContainEqual({
      text: expect.stringMatching(/^the load lasted [\d.]+ s longer than planned, because a fault had not ended$/),
      preventsValid: false,
    });
  });

  it('is healed when the load has gone on for as long as it may', async () => {
    const result = await startAwaiting(Infinity, { extensionMs: 500 }).result;
    expect(result.faults).toMatchObject([{ proofs: [{ holds: false }], healedAt: expect.any(Number) }]);
    expect(result.extendedMs).toBe(500);
  });
});

describe('a run', () => {
  it('that goes as planned has no remarks, and counts the operations of its clients', async () => {
    const result = await start(scriptTarget({ a: serves, b: serves })).result;
    expect(result.remarks).toEqual([]);
    expect(result.recovery).toEqual({ withinMs: 30_000 });
    expect(result.stats.ok).toBeGreaterThan(0);
    expect(result.leftovers).toEqual([]);
    expect(result.windows.map(({ name }) => name)).toEqual([
      'deploy',
      'warm-up',
      'clean-before',
      'quiesce',
      'final-reads',
    ]);
  });

  it('begins its load only once `preflight` of the target has succeeded, and fails with its error if it never does', async () => {
    const preflight = vi.fn().mockRejectedValueOnce(new Error('no table yet')).mockResolvedValue(undefined);
    expect((await start({ ...scriptTarget({ a: serves }), preflight }).result).stats.ok).toBeGreaterThan(0);
    expect(preflight).toHaveBeenCalledTimes(2);
    preflight.mockRejectedValue(new Error('no such column'));
    await expect(start({ ...scriptTarget({ a: serves }), preflight }).result).rejects.toThrow(
      "can't be read: no such column",
    );
  });

  it('waits for nodes as long as its target says', async () => {
    const target = { ...scriptTarget({ a: serves }), ready: () => Promise.resolve(false), readyWithinMs: 200 };
    await expect(start(target).result).rejects.toThrow('was not healthy after 0.2 s');
  });

  it('continues when a node ends by itself, shows its last output, and starts it again before the final reads', async () => {
    const result = await start(scriptTarget({ a: serves, dies: crashes })).result;
    expect(result.remarks).toContainEqual({
      kind: 'node-died',
      node: 'dies',
      text: 'dies ended by itself (7)',
      preventsValid: true,
      logLines: expect.arrayContaining([{ node: 'dies', line: 'heap exhausted' }]),
    });
    expect(result.remarks).toContainEqual({
      text: 'dies was down after the load; the harness started it again',
      preventsValid: true,
    });
    expect(result.ledger).toBeDefined();
    expect(result.stats.ok).toBeGreaterThan(0);
  });

  it('continues when the target is not healthy after a fault', async () => {
    const strikes: Nemesis = {
      ...none,
      name: 'strikes',
      inject: async (fault, { driver, now }) => {
        await driver.kill('fragile');
        await driver.restart('fragile');
        return {
          id: fault.id,
          nemesis: 'strikes',
          targets: ['fragile'],
          startedAt: now(),
          healedAt: now(),
          proofs: [],
          facts: {},
        };
      },
    };
    const target = scriptTarget({ a: serves, fragile: startsOnlyOnce(serves) });
    const result = await start(target, { nemesis: strikes, timeMs: 4000 }).result;
    expect(doubts(result)).toEqual(
      expect.arrayContaining([
        'fragile ended by itself (3)',
        expect.stringContaining('after strikes-1 was healed, the target is not healthy: fragile'),
      ]),
    );
    expect(result.history.length).toBeGreaterThan(0);
  });

  it('goes on after the load until writes are served again, and writes no value twice', async () => {
    const run = start(scriptTarget({ a: breaksDown }), { workload: limitedTo({ write: 0 }, uniqueRegisters) });
    await run.phase('recovery');
    writeFileSync(path.join(run.runDirectory, 'data', 'a', 'repaired'), '');
    const { history, recovery } = await run.result;
    expect(recovery?.overtime?.isUsedUp).toBe(false);
    expect(history.findLast(({ type }) => type === 'ok')?.time).toBeGreaterThan(recovery?.overtime?.from ?? Infinity);
    const written = history
      .filter(({ type }) => type === 'invoke')
      .map(({ key, value }) => JSON.stringify([key, value]));
    expect(new Set(written).size).toBe(written.length);
  });

  it('gives up on a recovery when its time is used up, and doubts final reads that all fail', async () => {
    const workload = { ...registers, lastOperations: () => once({ f: 'read', key: 'x' }) };
    const result = await start(scriptTarget({ a: breaksDown }), { workload, settings: { recoverWithinMs: 300 } })
      .result;
    expect(result.recovery?.overtime?.isUsedUp).toBe(true);
    expect(doubts(result)).toContainEqual(
      expect.stringMatching(/^the final read never succeeded; the last error: server-error/),
    );
  });

  it('has no window quiesce when a node cannot be started again', async () => {
    const result = await start(scriptTarget({ a: serves, dies: startsOnlyOnce(crashes) })).result;
    expect(result.windows.map(({ name }) => name)).not.toContain('quiesce');
    expect(doubts(result)).toContainEqual(
      expect.stringContaining('after the load, the target is not healthy: dies exited with 3'),
    );
  });

  it('has a remark when the target does not become quiet, and when the final reads fail', async () => {
    const busy = await start(scriptTarget({ a: serves }, { unrest: () => Promise.resolve('1 order in progress') }))
      .result;
    expect(doubts(busy)).toEqual([expect.stringMatching(/^the target is not quiet; .*: 1 order in progress$/)]);
    const unread = await start(
      scriptTarget({ a: serves }, { finalReads: () => Promise.reject(new Error('no node responded')) }),
    ).result;
    expect(doubts(unread)).toEqual(['the final reads failed: no node responded']);
    expect(unread.ledger).toBeUndefined();
  });

  it('has no final state and no remark about it when the target defines no final reads', async () => {
    const { finalReads: _, ...target } = scriptTarget({ a: serves });
    const result = await start(target).result;
    expect(result).toMatchObject({ ledger: undefined, remarks: [] });
    expect(result.windows.map(({ name }) => name)).not.toContain('final-reads');
  });

  it('cannot be valid when no read succeeded', async () => {
    const result = await start(scriptTarget({ a: readsNothing })).result;
    expect(doubts(result)).toEqual([
      expect.stringMatching(/^none of \d+ read operations succeeded; the first error: unexpected-response, /),
    ]);
  });

  it('cannot be valid when the target did not recognise some responses to reads, because they may report lost data', async () => {
    const requests: Requests = {
      read: ({ key }) => ({ method: 'GET', path: `/${key}`, accept: (body) => body['value'] }),
      write: ({ key, value }) => ({ method: 'PUT', path: `/${key}`, body: { value } }),
    };
    const doubtsWith = async (given: Requests): Promise<readonly string[]> =>
      doubts(
        await start(scriptTarget({ a: losesData }, { requests: given }), {
          workload: limitedTo(given, registers),
          settings: { recoverWithinMs: 300 },
        }).result,
      );
    const doubt = (code: string) =>
      expect.stringMatching(
        new RegExp(`^\\d+ of \\d+ read operations .* may report lost data; the first: ${code}, 404`),
      );
    expect(await doubtsWith(requests)).toEqual([doubt('unexpected-response')]);
    const found = (operation: ClientOperation) => ({
      ...(requests['read'] as Requests[string])(operation),
      statuses: { 404: 'not-found' } as const,
    });
    expect(await doubtsWith({ ...requests, read: found })).toEqual([doubt('not-found')]);
  });

  it('suggests that reads and writes use different places when writes succeeded but no read found a value', async () => {
    const requests: Requests = {
      read: ({ key }) => ({ method: 'GET', path: `/${key}`, accept: (body) => body['valeu'] ?? null }),
      write: ({ key, value }) => ({ method: 'PUT', path: `/${key}`, body: { value } }),
    };
    const { remarks } = await start(scriptTarget({ a: serves }, { requests }), {
      workload: limitedTo(requests, registers),
    }).result;
    expect(remarks).toEqual([
      { text: expect.stringMatching(/^no read found a value, although \d+ writes succeeded: /), preventsValid: true },
    ]);
  });

  it("uses new keys for a user's target, because its store may contain data from an earlier run", async () => {
    const keysOf = async (targetFile?: string): Promise<ReadonlySet<string | undefined>> => {
      const { history } = await start(scriptTarget({ a: serves }), targetFile === undefined ? {} : { targetFile })
        .result;
      return new Set(history.map(({ key }) => key));
    };
    const [reference, before, after] = [
      await keysOf(),
      await keysOf('/here/target.ts'),
      await keysOf('/here/target.ts'),
    ];
    expect(reference).toContain('r-1');
    expect([...after].filter((key) => reference.has(key) || before.has(key))).toEqual([]);
  });

  it('waits again when the final state shows work that began after the target was quiet', async () => {
    const finalState = { orders: [], payments: [], stock: [], events: [], cells: [], readQuorum: 1 };
    let readings = 0;
    let asked = 0;
    const target = scriptTarget(
      { a: serves },
      {
        // Quiet at first. Then a late order is in progress for two more polls.
        unrest: () => Promise.resolve([undefined, '1 order in progress', '1 order in progress'][asked++]),
        finalReads: () =>
          Promise.resolve(++readings === 1 ? { ...finalState, unrest: '1 order in progress' } : finalState),
      },
    );
    const result = await start(target).result;
    expect({ asked, readings, doubts: doubts(result) }).toEqual({ asked: 4, readings: 2, doubts: [] });
    expect(result.ledger).toMatchObject({ unchangedForMs: 0 });
    expect(result.ledger).not.toHaveProperty('unrest');
  });

  it('can still be valid when clients were too busy for some arrivals, and counts these', async () => {
    const result = await start(scriptTarget({ slow }), { concurrency: 1 }).result;
    expect(result.stats.missed).toBeGreaterThan(10);
    expect(result.remarks).toEqual([
      {
        text: expect.stringMatching(/operations were not started, because all 1 clients were busy$/),
        preventsValid: false,
      },
    ]);
  });

  it('whose clients all wait until their deadline says that its load stood still', async () => {
    const { history, remarks } = await start(scriptTarget({ silent }), {
      concurrency: 2,
      settings: { opDeadlineMs: 5500 },
    }).result;
    // Without the setting, clients would have given up after 5 s.
    expect(history.find(({ type }) => type !== 'invoke')?.time).toBeGreaterThan((history[0]?.time ?? 0) + 5.4e9);
    expect(remarks).toContainEqual({
      text: expect.stringMatching(/^no operation began for .* --op-deadline/),
      preventsValid: false,
    });
  });

  it.each(['deploy', 'warm-up', 'quiesce'])(
    'that is interrupted in its phase %s ends soon, keeps its history, and has a remark about it',
    async (phase) => {
      const run = start(scriptTarget({ a: serves }, { unrest: () => Promise.resolve('1 order in progress') }), {
        timeMs: phase === 'quiesce' ? 500 : 60_000,
      });
      await run.phase(phase);
      run.stop.abort(new Error('interrupted by SIGINT'));
      const result = await run.result;
      expect(doubts(result)).toContain('the run was stopped early: interrupted by SIGINT');
      const lines = readFileSync(path.join(run.runDirectory, 'history.jsonl'), 'utf8').split('\n').length - 1;
      expect(lines).toBe(result.history.length);
      expect(result.leftovers).toEqual([]);
    },
  );

  it('compresses its largest files if it is planned for more than ten minutes', async () => {
    const run = start(scriptTarget({ a: serves }, { metricsPath: '/' }), { timeMs: 11 * 60_000 });
    const file = path.join(run.runDirectory, 'traffic.jsonl.gz');
    await vi.waitFor(() => expect(readFileSync(file).length).toBeGreaterThan(0), { timeout: 30_000 });
    run.stop.abort(new Error('interrupted by SIGINT'));
    const { history } = await run.result;
    expect(history.length).toBeGreaterThan(0);
    expect(gunzipSync(readFileSync(file)).toString()).toMatch(/^\{"id":0,.*\}\n$/s);
    expect(readdirSync(run.runDirectory)).toEqual(
      expect.arrayContaining(['history.jsonl', 'signals.jsonl.gz', 'connections.jsonl.gz']),
    );
    expect(readdirSync(run.runDirectory)).not.toContain('traffic.jsonl');
  });

  it('fails with the failure `deploy` when its target never becomes healthy, and leaves nothing running', async () => {
    const run = start(scriptTarget({ a: serves, broken: 'process.exit(64)' }));
    await expect(run.result).rejects.toMatchObject({
      failure: 'deploy',
      message: expect.stringContaining('broken exited with 64'),
    });
    expect(readFileSync(path.join(run.runDirectory, 'journal.jsonl'), 'utf8')).toContain('"disposed"');
  });

  it.skipIf(process.platform !== 'linux').each(['traffic.jsonl', 'signals.jsonl', 'history.jsonl'])(
    'stops every node and fails when the disk is full and %s cannot be written',
    async (file) => {
      const target = scriptTarget({ a: serves }, { metricsPath: '/' });
      const run = start(target, {
        timeMs: 60_000,
        prepare: (directory) => symlinkSync('/dev/full', path.join(directory, file)),
      });
      await expect(run.result).rejects.toThrow(/could not be written: .*ENOSPC/);
      expect(readFileSync(path.join(run.runDirectory, 'journal.jsonl'), 'utf8')).toContain('"disposed"');
    },
  );
});

describe('a run with a stand-in', () => {
  const standIns = {
    'pay.example': standIn({
      routes: {
        'POST /charges': (_request, { webhook }) => {
          webhook('service', '/paid');
          webhook('servise', '/paid');
          return new Response();
        },
      },
    }),
  };

  it('records its calls, and is not valid after a mistake, or while a webhook has no 2xx', async () => {
    const script = `const headers = { authorization: 'live-credential', 'idempotency-key': 'k' };
      fetch(process.env.PAY + '/charges', { method: 'POST', headers }).then(() => {
        ${serves.replace('let text', "if (request.url === '/paid') answer.statusCode = 404; let text")}
      });`;
    const command: Target['start'] = (_node, { port, peers }) => ({
      argv: [process.execPath, '-e', script],
      env: { PORT: String(port), PAY: peers('pay.example').get('pay.example') ?? '' },
    });
    const { result, runDirectory } = start(scriptTarget({ a: '' }, { standIns, start: command }));
    expect(doubts(await result)).toEqual([
      "the stand-in pay.example can't send a webhook: there is no role servise, only service",
      expect.stringMatching(/not quiet.*: 1 webhook of pay.example without a 2xx \(\/paid at service/),
    ]);
    expect((await result).remarks.map(({ text }) => text).join()).toContain("add idempotency: 'idempotency-key'");
    const read = (file: string): string => readFileSync(path.join(runDirectory, file), 'utf8');
    expect(JSON.parse(read('stand-ins.jsonl'))).toMatchObject({ isEffect: true, headers: { authorization: '***' } });
    expect(read('traffic.jsonl')).toMatch(/"a->pay.example".*"pay.example->a"/s);
  });

  it('starts no node if the name would lead to the real host', async () => {
    const { result, runDirectory } = start(scriptTarget({ a: serves }, { standIns }));
    await expect(result).rejects.toThrow('no node would reach the stand-in pay.example');
    expect(readdirSync(runDirectory)).not.toContain('logs');
  });
});
