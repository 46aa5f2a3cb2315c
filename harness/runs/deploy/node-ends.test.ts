import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NEMESIS, type Operation } from '../../../core/history/index.ts';
import type { NodeExit } from '../../../drivers/index.ts';
import { readNodeLogs } from '../gather/node-logs.ts';
import { createRemarks } from '../remarks.ts';
import { type Watched, watchNodeEnds } from './node-ends.ts';

const trace = 'Error: connection lost\n    at worker.js:1\n\nNode.js v22.1.0\n';

/** A worker in a container, which the engine restarts. */
function watch(hasPolicy = true) {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-ends-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(path.join(directory, 'logs'));
  let listener = (_node: string, _exit: NodeExit): void => undefined;
  const onExit = (given: typeof listener) => {
    listener = given;
    return () => undefined;
  };
  const time = { seconds: 0 };
  const now = (): number => time.seconds * 1e9;
  const operations: Operation[] = [];
  const run: Watched = {
    directory,
    driver: { onExit } as unknown as Watched['driver'],
    remarks: createRemarks(() => undefined),
    activeFaults: new Set(),
    clock: { now, sleep: () => Promise.resolve() },
    recorder: { operations },
    observer: { note: () => undefined },
    target: { clientRole: 'api' },
  };
  const restart = hasPolicy ? { afterSuccess: true, attemptsMax: 9 } : undefined;
  const lives = new Map([['worker', { dependsOn: new Map(), restart, healthCheck: undefined }]]);
  const ends = watchNodeEnds(run, [{ name: 'worker', role: 'worker' }], lives);
  const print = (text: string): void => appendFileSync(path.join(directory, 'logs/worker.log'), text);
  return {
    ...{ run, ends, time, print },
    heal: () => operations.push({ index: 0, time: now(), process: NEMESIS, type: 'info', f: 'kill', value: {} }),
    end(exit = '1', printed = trace) {
      print(printed);
      listener('worker', { pid: 1, exit, expected: false, ...(hasPolicy ? { restarts: true } : {}) });
    },
    doubts: () => run.remarks.all.flatMap(({ text, preventsValid }) => (preventsValid ? [text] : [])),
    complaints: async () => (await readNodeLogs(directory, { parseLog: () => undefined })).output[0]?.counts,
  };
}

describe('the end of a service that its policy restarts', () => {
  it('is an effect, stack trace and all, before the load, during a fault and soon after it', async () => {
    const { run, ends, time, heal, end, print, doubts, complaints } = watch();
    end();
    ends.beginLoad();
    run.activeFaults.add('kill-1');
    end('2', 'panic: connection lost\n');
    run.activeFaults.clear();
    heal();
    time.seconds = 4;
    end();
    await ends.whileRecovering(async () => {
      time.seconds = 60;
      end();
    });
    await ends.stop();
    print(trace);
    expect([doubts(), await complaints()]).toEqual([[], {}]);
  });

  it('is a doubt at other times, and its stack trace counts', async () => {
    const { ends, time, heal, end, doubts, complaints } = watch();
    ends.beginLoad();
    heal();
    end();
    time.seconds = 6;
    await ends.whileRecovering(async () => end());
    heal();
    end('1', '');
    expect(doubts()).toEqual([
      'worker ended by itself, without a fault (1), and its restart policy started it again; its log says: Error: connection lost',
    ]);
    expect(await complaints()).toEqual({ 'an exception nobody caught': 1 });
  });

  it('excuses neither a broken invariant nor a much earlier panic', async () => {
    const { end, print, complaints } = watch();
    print(`panic: earlier\n${'läuft\n'.repeat(5000)}invariant violated: negative stock\n`);
    end();
    expect(await complaints()).toEqual({ 'a panic': 1, 'a broken invariant': 1 });
  });
});

it('takes a service that ends with 0 for a job, and doubts the run if that is after the load began', () => {
  const [early, late] = [watch(false), watch(false)];
  early.end('0');
  late.ends.beginLoad();
  late.end('0');
  expect([early.ends.isJob('worker'), early.run.remarks.all, late.ends.isJob('worker')]).toEqual([true, [], true]);
  expect(late.doubts()).toEqual([expect.stringContaining("ready: { worker: 'exit' }")]);
});

it('does not suggest that a service is a job if it ends with 0 under a fault', () => {
  const { run, ends, end, doubts } = watch(false);
  ends.beginLoad();
  run.activeFaults.add('lost-request-1');
  end('0');
  expect([ends.isJob('worker'), doubts()]).toEqual([false, ['worker ended by itself (0)']]);
});

it('takes no service for a job that has been started again before, however late it ends with 0', () => {
  const { ends, time, heal, end } = watch(false);
  ends.beginLoad();
  heal();
  end('0');
  time.seconds = 60;
  end('0');
  expect([ends.isJob('worker'), ends.of('worker')]).toEqual([false, '0']);
});
