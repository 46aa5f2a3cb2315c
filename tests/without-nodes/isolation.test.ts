/** Runs the built command `harness check` on histories of transactions. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { type FinishedRun, runHarness, temporaryDirectory } from '../test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const check = (line: string): Promise<FinishedRun> => runHarness(directory.path, `check ${line}`);

const writeSkew = `{:index 0, :process 0, :type :invoke, :f :txn, :value [[:r :alice nil] [:append :bob 1]]}
{:index 1, :process 1, :type :invoke, :f :txn, :value [[:r :bob nil] [:append :alice 2]]}
{:index 2, :process 0, :type :ok, :f :txn, :value [[:r :alice []] [:append :bob 1]]}
{:index 3, :process 1, :type :ok, :f :txn, :value [[:r :bob []] [:append :alice 2]]}
`;
mkdirSync(path.join(directory.path, 'store/latest'), { recursive: true });
writeFileSync(path.join(directory.path, 'store/latest/history.edn'), writeSkew);
writeFileSync(path.join(directory.path, 'skew.edn'), writeSkew);
writeFileSync(
  path.join(directory.path, 'odd.edn'),
  `${writeSkew}{:index 4, :process 3, :type :ok, :f :txn, :value [[:r :bob []]]}\n`,
);

describe('harness check on transactions', () => {
  it('names the levels that hold, and tells step by step why the promised one does not', async () => {
    const { code, stdout, stderr } = await check('skew.edn');
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(stdout).toContain('✗ INVALID  The transactions break strict-serializable: write skew (G2-item).');
    expect(stdout).toMatch(/The strongest levels that this history keeps\n\s+strong-snapshot-isolation/);
    expect(stdout).toContain('(1) T1 must come before T2: T1 read alice and got [], without the 2 that T2 appended.');
    expect(stdout).toContain('(phantoms)');
  });

  it('judges the promised level, also in the directory that Jepsen stored', async () => {
    expect(await check('store/latest --isolation snapshot-isolation --quiet')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^✓ VALID {2}The transactions keep snapshot-isolation/) as string,
    });
  });

  it('prints one JSON object, and draws the anomaly on a page', async () => {
    const { code, stdout } = await check('skew.edn --json --html anomaly.html');
    const report = JSON.parse(stdout);
    expect({ code, ...report }).toMatchObject({
      code: 1,
      schemaVersion: 1,
      verdict: 'invalid',
      exitCode: 1,
      format: 'elle-edn',
      model: 'list-append',
    });
    expect(report.anomalies[0]).toMatchObject({ name: 'G2-item', transactions: 2 });
    const page = readFileSync(path.join(directory.path, 'anomaly.html'), 'utf8');
    expect(page).toContain('Write skew (G2-item)');
    expect(page.match(/<g class="transaction">/g)).toHaveLength(2);
    expect(page.match(/<g class="before/g)).toHaveLength(2);
  });

  it('refuses a file that makes no sense, with its line', async () => {
    const { code, stderr, stdout } = await check('odd.edn');
    expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
    expect(stderr).toMatch(/odd\.edn, line 5: got a second "ok"/);
  });
});

it('with --fail-fast, the thread that follows a run tells of the anomaly', async () => {
  const historyFile = path.join(directory.path, 'history.jsonl');
  const txn = (index: number, process: number, type: string, value: unknown): string =>
    `${JSON.stringify({ index, time: index, process, type, f: 'txn', value })}\n`;
  const lines = [
    txn(0, 0, 'invoke', [
      ['r', 'x', null],
      ['append', 'x', 1],
    ]),
    txn(1, 1, 'invoke', [
      ['r', 'x', null],
      ['append', 'x', 2],
    ]),
    txn(2, 0, 'ok', [
      ['r', 'x', []],
      ['append', 'x', 1],
    ]),
    txn(3, 1, 'ok', [
      ['r', 'x', []],
      ['append', 'x', 2],
    ]),
  ];
  writeFileSync(historyFile, lines.join(''));
  // It finds its worker thread in `dist/`.
  const root = path.resolve(import.meta.dirname, '../..');
  execFileSync(process.execPath, [
    path.join(root, 'scripts/build-module.mjs'),
    'harness/commands/test/drive/fail-fast.ts',
  ]);
  const built = pathToFileURL(path.join(root, 'dist/harness/commands/test/drive/fail-fast.js'));
  const { watchForViolation } = (await import(
    built.href
  )) as typeof import('../../harness/commands/test/drive/fail-fast.ts');
  // Checks are further apart the longer they take, so a later transaction may be the one that brings it up.
  let index = 4;
  const load = setInterval(() => {
    const value = [['append', 'y', index]];
    appendFileSync(historyFile, txn(index++, 2, 'invoke', value) + txn(index++, 2, 'ok', value));
  }, 50);
  let stop: (() => Promise<void>) | undefined;
  try {
    const summary = await new Promise((onViolation, onBlind) => {
      stop = watchForViolation({ historyFile, promised: 'serializable', onViolation, onBlind });
    });
    expect(summary).toContain('lost update');
  } finally {
    clearInterval(load);
    await stop?.();
  }
});
