/** Runs the built command `harness check` on input that breaks off, stalls, or comes through a pipe. */
import { execFileSync } from 'node:child_process';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { runHarness, startHarness, temporaryDirectory } from '../test-support/whole-run.ts';

let directory: ReturnType<typeof temporaryDirectory>;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => directory.remove());

const history = (read: number): string =>
  [
    ['invoke', 'write', 1],
    ['ok', 'write', 1],
    ['invoke', 'read', null],
    ['ok', 'read', read],
  ]
    .map(([type, f, value]) => `${JSON.stringify({ process: 0, type, f, value })}\n`)
    .join('');

function makePipe(): string {
  const pipe = path.join(directory.path, 'pipe');
  execFileSync('mkfifo', [pipe]);
  return pipe;
}

it('begins its verdict with a line that was left out', async () => {
  writeFileSync(path.join(directory.path, 'torn.jsonl'), `${history(1)}{"process":0,"ty`);
  const { code, stdout } = await runHarness(directory.path, 'check torn.jsonl --quiet');
  expect([code, stdout]).toEqual([
    0,
    expect.stringContaining('VALID  Line 5 breaks off and was left out. Linearizable'),
  ]);
});

it('begins its verdict on transactions with a line that was left out', async () => {
  const transaction = (process: number, value: unknown): string =>
    ['invoke', 'ok'].map((type) => `${JSON.stringify({ process, type, f: 'txn', value })}\n`).join('');
  const whole = transaction(0, [['append', 1, 7]]) + transaction(1, [['r', 1, [7]]]);
  writeFileSync(path.join(directory.path, 'torn.jsonl'), `${whole}{"process":0,"ty`);
  const { code, stdout } = await runHarness(directory.path, 'check torn.jsonl --quiet');
  expect([code, stdout]).toEqual([0, expect.stringContaining('VALID  Line 5 breaks off and was left out.')]);
});

it.each(['', '--checker linearizable', '--model list-append'])(
  'says what to do with a gzip file that breaks off %s',
  async (flags) => {
    writeFileSync(path.join(directory.path, 'torn.gz'), gzipSync(history(1)).subarray(0, -12));
    const { code, stderr } = await runHarness(directory.path, `check torn.gz ${flags}`);
    expect([code, stderr]).toEqual([64, expect.stringContaining('gzip -dc')]);
  },
);

it.each(['-', 'pipe', '- --model list-append', '- --checker bank'])(
  'keeps its time limit while its input stalls: %s',
  async (input) => {
    // A pipe that is also open for writing never ends.
    const stalled = openSync(makePipe(), 'r+');
    onTestFinished(() => closeSync(stalled));
    const running = startHarness(directory.path, `check ${input} --time-limit 100ms`, {}, stalled);
    onTestFinished(() => void running.child.kill('SIGKILL'));
    const { code, stdout } = await running.finished;
    expect([code, stdout]).toEqual([2, expect.stringContaining('the time limit of 100 ms ran out while reading')]);
  },
);

it('reads a named pipe from its beginning', async () => {
  const written = writeFile(makePipe(), history(2));
  const running = startHarness(directory.path, 'check pipe');
  onTestFinished(() => void running.child.kill('SIGKILL'));
  await written;
  expect(await running.finished).toMatchObject({ code: 1 });
});
