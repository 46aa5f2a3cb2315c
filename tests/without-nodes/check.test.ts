/** Runs the built command `harness check` on history files. Some are real histories with known verdicts. */

import { execFileSync } from 'node:child_process';
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { answerTo } from '../../harness/cli/check/test-support/answer.ts';
import { hasSharedData, sharedData } from '../test-support/needs.ts';
import { type FinishedRun, runHarness, startHarness, temporaryDirectory } from '../test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '../..');
const corpora = sharedData.corpora;
const present = hasSharedData('corpora', 'etcd/verdicts.json');

let directory: ReturnType<typeof temporaryDirectory>;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => directory.remove());

const check = (line: string): Promise<FinishedRun> => runHarness(directory.path, `check ${line}`);
/** For tests that are not about the process: in this thread. */
const answer = (line: string): ReturnType<typeof answerTo> => answerTo(directory.path, line);

/** A history as JSON lines, each given as `[process, type, f, value, key?]`. */
function write(name: string, lines: readonly (readonly [number, string, string, unknown, string?])[], tail = ''): void {
  const text = lines.map(([process, type, f, value, key], index) =>
    JSON.stringify({ index, time: index * 1000, process, type, f, value, key }),
  );
  writeFileSync(path.join(directory.path, name), `${text.join('\n')}\n${tail}`);
}

const staleRead = [
  [0, 'invoke', 'write', 1],
  [0, 'ok', 'write', 1],
  [1, 'invoke', 'write', 2],
  [1, 'ok', 'write', 2],
  [2, 'invoke', 'read', null],
  [2, 'ok', 'read', 1],
] as const;

/**
 * Writes a history that the search cannot decide in time: a counter is read while 99 large amounts are being added. To
 * tell which of them the read saw is the subset-sum problem. The amounts are even and the result is odd, so no lucky
 * guess ends the search.
 */
function writeUndecidable(name: string): void {
  let random = 1;
  const amounts = Array.from({ length: 99 }, () => {
    random = (random * 48_271) % 2_147_483_647;
    return 2 * random;
  });
  const sum = amounts.reduce((total, amount) => total + amount);
  write(name, [
    ...amounts.map((amount, process) => [process, 'invoke', 'add', amount] as const),
    [1000, 'invoke', 'read', null],
    [1000, 'ok', 'read', 2 * Math.floor(sum / 4) + 1],
    ...amounts.map((amount, process) => [process, 'ok', 'add', amount] as const),
  ]);
}

describe('harness check', () => {
  it('names the impossible operation, the possible results, and the contradicting operations with their lines, and exits with 1', async () => {
    write('stale.jsonl', staleRead);
    const { code, stdout, stderr } = await check('stale.jsonl');
    // On a slow machine, the command says what it is doing.
    expect({ code, stderr: stderr.replace(/^(?:reading|checking)\n/gm, '') }).toEqual({ code: 1, stderr: '' });
    expect(stdout).toContain('✗ INVALID  Not linearizable');
    expect(stdout).toContain('It returned 1, but only 2 was possible.');
    expect(stdout).toMatch(/\(2\) write\(2\) by process 1 began after \(1\) had ended\.\n.*indexes 2–3, lines 3–4/);
    expect(stdout).toContain('lines 5–6');
  });

  it('exits with 0 when an order explains every result, and with 2 when there is no result to explain', async () => {
    write('valid.jsonl', [...staleRead.slice(0, 4), [2, 'invoke', 'read', null], [2, 'ok', 'read', 2]]);
    expect(await check('valid.jsonl --quiet')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^✓ VALID {2}Linearizable.*\n$/),
    });
    write('vacuous.jsonl', [
      [0, 'invoke', 'write', 1],
      [0, 'info', 'write', 1],
    ]);
    expect(await check('vacuous.jsonl')).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('Nothing to judge'),
    });
  });

  it('prints one JSON object with evidence, timings and the options it judged by', async () => {
    write('stale.jsonl', staleRead);
    const { code, stdout } = await check('stale.jsonl --json --model register');
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      schemaVersion: 1,
      verdict: 'invalid',
      exitCode: 1,
      file: 'stale.jsonl',
      format: 'jsonl',
      model: 'register',
      options: { nilReads: 'value', failedCas: 'ignore', partition: 'key' },
      examined: { operations: 3, ok: 3 },
      evidence: { firstImpossible: { invocation: 4, completion: 5 }, allowed: [2], minimal: { verified: true } },
      timings: { readMs: expect.any(Number), checkMs: expect.any(Number), peakMemoryBytes: expect.any(Number) },
    });
  });

  it('writes a page with the picture that needs no script', async () => {
    write('stale.jsonl', staleRead);
    const { code, stderr } = await check('stale.jsonl --html page.html');
    expect({ code, stderr }).toEqual({ code: 1, stderr: 'picture: page.html\n' });
    const page = readFileSync(path.join(directory.path, 'page.html'), 'utf8');
    expect(page).toContain('is impossible</h1>');
    expect(page).toContain('only 2 was possible');
    expect(page).toMatch(/<svg class="operations"/);
    expect(page).not.toContain('<script');
  });

  it('reports a last line that is cut off, and checks the rest', async () => {
    write('torn.jsonl', staleRead, '{"index":6,"time":6000,"proc');
    expect(await answer('torn.jsonl')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Line 7, the last, breaks off'),
    });
  });

  it('names the setting with which an invalid history is valid, and keeps its verdict', async () => {
    write('zero.jsonl', [
      [0, 'invoke', 'cas', [0, 3]],
      [0, 'ok', 'cas', [0, 3]],
      [0, 'invoke', 'read', null],
      [0, 'ok', 'read', 3],
    ]);
    const { code, stdout, stderr } = await check('zero.jsonl --json');
    expect([code, JSON.parse(stdout)]).toEqual([
      1,
      expect.objectContaining({ verdict: 'invalid', validWith: ['--initial', '0'] }),
    ]);
    expect(stderr).toContain('With --initial 0, this history is valid.');
    expect((await answer('zero.jsonl --initial 0')).code).toBe(0);
    expect((await answer('zero.jsonl --initial any')).code).toBe(0);
  });

  it('judges a failed cas and a read of null as --failed-cas and --nil-reads say', async () => {
    write('cas.jsonl', [
      ...staleRead.slice(0, 2),
      [1, 'invoke', 'read', null],
      [1, 'ok', 'read', 1],
      [0, 'invoke', 'cas', [1, 2]],
    ]);
    appendFileSync(
      path.join(directory.path, 'cas.jsonl'),
      '{"index":5,"time":5000,"process":0,"type":"fail","f":"cas","value":[1,2],"error":{"code":"cas-mismatch","message":"it held another value"}}\n',
    );
    expect((await answer('cas.jsonl')).code).toBe(0);
    expect(await answer('cas.jsonl --failed-cas observe')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('It found something other than 1, but only 1 was possible there.'),
    });
    write('nil.jsonl', [
      [0, 'invoke', 'write', 1],
      [0, 'ok', 'write', 1],
      [0, 'invoke', 'read', null],
      [0, 'ok', 'read', null],
      [0, 'invoke', 'read', null],
      [0, 'ok', 'read', 1],
    ]);
    expect((await answer('nil.jsonl')).code).toBe(1);
    expect((await answer('nil.jsonl --nil-reads any')).code).toBe(0);
  });

  it('judges each key alone, unless it is told that all operations concern one object', async () => {
    write('keys.jsonl', [
      [0, 'invoke', 'write', 1, 'a'],
      [0, 'ok', 'write', 1, 'a'],
      [0, 'invoke', 'write', 2, 'b'],
      [0, 'ok', 'write', 2, 'b'],
      [0, 'invoke', 'read', null, 'a'],
      [0, 'ok', 'read', 1, 'a'],
    ]);
    expect((await answer('keys.jsonl')).code).toBe(0);
    expect((await answer('keys.jsonl --partition none')).code).toBe(1);
  });

  it('spreads keys over threads, with the same answer and the same evidence as without', async () => {
    const calls = Array.from({ length: 3_000 }, (_, at) => {
      const key = `key-${at % 7}`;
      return (['write', 'read'] as const).flatMap((f) => [
        [0, 'invoke', f, at, key] as const,
        [0, 'ok', f, at, key] as const,
      ]);
    }).flat();
    write('threads.jsonl', [...calls, ...calls.slice(0, 10_000)]);
    const valid = await Promise.all([1, 3].map((workers) => check(`threads.jsonl --workers ${workers} --quiet`)));
    expect(valid.map(({ code }) => code)).toEqual([0, 0]);
    expect(valid[0]?.stdout).toBe(valid[1]?.stdout);

    write('violation.jsonl', [
      ...calls,
      ...calls.slice(0, 10_000),
      ...staleRead.map(([process, type, f, value]) => [process, type, f, value, 'key-3'] as const),
    ]);
    const [alone, spread] = await Promise.all(
      [1, 3].map((workers) => check(`violation.jsonl --workers ${workers} --json`)),
    );
    expect([alone?.code, spread?.code]).toEqual([1, 1]);
    const evidence = (run: FinishedRun | undefined): unknown =>
      (JSON.parse(run?.stdout ?? '') as { evidence: unknown }).evidence;
    expect(evidence(spread)).toEqual(evidence(alone));
  });

  it('recognises values that are pairs of a key and a value, and says so, unless --partition decides', async () => {
    write('tuples.jsonl', [
      [0, 'invoke', 'write', ['a', 1]],
      [0, 'ok', 'write', ['a', 1]],
      [0, 'invoke', 'write', ['b', 2]],
      [0, 'ok', 'write', ['b', 2]],
      [0, 'invoke', 'read', ['a', null]],
      [0, 'ok', 'read', ['a', 1]],
    ]);
    expect(await answer('tuples.jsonl')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('pairs [key value]'),
    });
    expect(await answer('tuples.jsonl --partition tuple')).toMatchObject({ code: 0, stderr: '' });
    expect((await answer('tuples.jsonl --partition key')).code).toBe(1);
    write('plain.jsonl', staleRead);
    expect(await answer('plain.jsonl --partition tuple')).toMatchObject({
      code: 64,
      stderr: expect.stringContaining('line 1'),
    });
  });

  it('judges the registers of a run that was killed before it wrote the name of its workload', async () => {
    mkdirSync(path.join(directory.path, 'run'));
    write('run/history.jsonl', [
      [7, 'invoke', 'place-order', { total: 1 }, 'order-1'],
      ...staleRead.map(([process, type, f, value]) => [process, type, f, value, 'r-1'] as const),
    ]);
    expect(await check('run')).toMatchObject({ code: 1, stdout: expect.stringContaining('on key "r-1"') });
    // The records that are missing could show a violation.
    write('run/history.jsonl', [
      [0, 'invoke', 'write', 1, 'r-1'],
      [0, 'ok', 'write', 1, 'r-1'],
      [1, 'invoke', 'read', null, 'r-1'],
      [1, 'ok', 'read', 1, 'r-1'],
    ]);
    const unfinished = await check('run');
    expect([unfinished.code, unfinished.stdout, unfinished.stderr]).toEqual([
      2,
      expect.stringContaining('the run was cut off'),
      expect.stringContaining('note: This run was cut off'),
    ]);
  });

  it.each([
    ['nowhere.jsonl', 'there is no '],
    ['.', 'holds no history.jsonl'],
    ['stale.jsonl --model regster', '--model register'],
    ['stale.jsonl --format yaml', 'one of jsonl, edn, jepsen-log'],
    ['stale.jsonl --initial {', '--initial is "{"'],
    ['stale.jsonl --nil-reads none', 'one of any, value'],
    ['stale.jsonl --time-limit soon', '--time-limit is "soon"'],
    ['stale.jsonl --memory-limit lots', '512MB'],
    ['stale.jsonl --memory-limit 0GB', '512MB'],
    ['stale.jsonl --html no/such/page.html', 'a directory that exists'],
    ['stale.jsonl --model mutex', 'line 1: the model mutex has no function "write"'],
    ['type.jsonl', 'type.jsonl, line 2: got "okk"'],
    ['orphan.jsonl', 'orphan.jsonl, line 3'],
    ['prose.txt', 'line 1'],
  ])(
    '"harness check %s" exits with 64, says where the mistake is and what was expected, and shows no stack trace',
    async (line, said) => {
      write('stale.jsonl', staleRead);
      write('type.jsonl', [
        [0, 'invoke', 'read', null],
        [0, 'okk', 'read', null],
      ]);
      write('orphan.jsonl', [
        [0, 'invoke', 'read', null],
        [0, 'ok', 'read', null],
        [3, 'ok', 'read', null],
      ]);
      writeFileSync(path.join(directory.path, 'prose.txt'), 'Dear diary,\n');
      const { code, stdout, stderr } = await (/^(?:nowhere|type)|--html/.test(line) ? check : answer)(line);
      expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
      expect(stderr).toContain(said);
      expect(stderr).toMatch(/^harness: .* \[[a-z-]+\]$/m);
      expect(stderr).not.toMatch(/^\s+at /m);
    },
  );

  it('gives the verdict unknown if times go backwards and the verdict depends on them, unless --order chooses', async () => {
    // By the lines, the read began after the second write had ended. By the times, it ended before that write began.
    const events = [
      [0, 'invoke', 'write', 1, 10],
      [1, 'invoke', 'read', null, 500],
      [0, 'ok', 'write', 1, 20],
      [1, 'ok', 'read', 1, 510],
      [0, 'invoke', 'write', 2, 700],
      [0, 'ok', 'write', 2, 710],
      [1, 'invoke', 'read', null, 600],
      [1, 'ok', 'read', 1, 610],
    ] as const;
    const lines = events.map(([process, type, f, value, time]) => JSON.stringify({ process, type, f, value, time }));
    writeFileSync(path.join(directory.path, 'backwards.jsonl'), `${lines.join('\n')}\n`);
    const { code, stdout, stderr } = await answer('backwards.jsonl');
    expect([code, stdout]).toEqual([
      2,
      expect.stringContaining('invalid by the order of the lines, but valid by the times'),
    ]);
    expect(stderr).toContain('Times go backwards on line 3');
    expect(await answer('backwards.jsonl --order times')).toMatchObject({ code: 0 });
    expect(await answer('backwards.jsonl --order recorded')).toMatchObject({ code: 1 });
  });

  it('gives the verdict unknown at its time limit, and names the limit', async () => {
    writeUndecidable('hard.jsonl');
    const { code, stdout } = await check('hard.jsonl --model counter --time-limit 50ms');
    expect([code, stdout]).toEqual([2, expect.stringContaining('Undecided after 50 ms, the time limit.')]);
  });

  it('shows its progress, and can be interrupted', async () => {
    writeUndecidable('hard.jsonl');
    const running = startHarness(
      directory.path,
      'check hard.jsonl --model counter --time-limit 10m --memory-limit 4GB',
    );
    await running.seen(/checking 200 lines · .* of at most 600 s/);
    running.child.kill('SIGINT');
    expect(await running.finished).toMatchObject({ code: 130, stdout: '' });
  });
});

describe('the library', () => {
  it('does what the documentation shows', () => {
    const text = readFileSync(path.join(root, 'docs/guides/check-history.md'), 'utf8');
    const examples = [...text.matchAll(/```js\n(.*?)```/gs)].map(([, example = '']) => example);
    const outcomes = examples.map((example) => {
      const printed = execFileSync(process.execPath, ['--input-type=module', '-e', example], {
        cwd: root,
        encoding: 'utf8',
      });
      const promised = [...example.matchAll(/console\.log\(.*\/\/ (.*)$/gm)].map(([, line]) => line);
      expect(printed.trimEnd().split('\n')).toEqual(promised);
      return promised.length;
    });
    expect(outcomes).toEqual([2, 4]);
  });
});

describe.runIf(present)('real histories', () => {
  it.each([
    ['etcd/etcd_001.log', '', 1, 'It returned 4, but only 1 was possible.'],
    ['etcd/etcd_005.log', '', 0, 'Linearizable'],
    [
      'knossos/cas-register/bad-analysis.edn',
      '--initial 0 --nil-reads any',
      1,
      'It returned 2, but only 0 or 1 were possible.',
    ],
    ['knossos/cas-register/memstress3-0.edn', '--initial 0 --nil-reads any', 0, 'Linearizable'],
    ['knossos/mutex/etcd.edn', '--model mutex', 1, 'succeeded, which no order of the operations allows'],
    ['kv/c01-bad.txt', '--model key-value', 1, 'on key "7"'],
    ['kv/c10-ok.txt', '--model key-value', 0, 'on each of'],
  ])('%s %s gets the verdict that is known for it', async (file, flags, expected, said) => {
    copyFileSync(path.join(corpora, file), path.join(directory.path, path.basename(file)));
    const { code, stdout } = await answer(`${path.basename(file)} ${flags}`);
    expect(code).toBe(expected);
    expect(stdout).toContain(said);
  });
});
