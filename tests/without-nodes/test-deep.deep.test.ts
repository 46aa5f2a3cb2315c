/** `npm run test:deep` leaves out no test file, and says when it has skipped tests. */
import { readdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '../..');

function testDeep(line: string, env: Readonly<Record<string, string>> = {}) {
  return execa(process.execPath, ['scripts/test-deep.mjs', ...line.split(' ')], {
    cwd: root,
    env: { TESTS_ARE_BUILT: 'yes', CI_REQUIRE_ALL: '', TEST_SEED: '7', ...env },
    reject: false,
    lines: true,
  });
}

function testFilesIn(folder: string): readonly string[] {
  return readdirSync(path.join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    if (!entry.isDirectory()) return file.endsWith('.test.ts') ? [file] : [];
    return /^(\..*|(.*\/)?node_modules|dist|runs)$/.test(file) ? [] : testFilesIn(file);
  });
}

it('has each test file in exactly one part', async () => {
  const { stdout } = await testDeep('--list tests');
  expect(stdout.flatMap((line) => line.split(' ').slice(1)).sort()).toEqual([...testFilesIn('.')].sort());
});

it('takes a name for all parts that begin with it, and refuses an unknown one', async () => {
  const { stdout } = await testDeep('--list explore');
  const names = stdout.map((line) => line.split(':')[0]);
  expect(names).toEqual(expect.arrayContaining(['explore/tests', 'explore/cases/queues']));
  expect(names.filter((name) => !name?.startsWith('explore/'))).toEqual([]);
  expect(await testDeep('--list explore stors')).toMatchObject({
    exitCode: 64,
    stderr: [expect.stringContaining('There is no part "stors"')],
  });
});

it.each([
  ['says that it skipped tests', '', 0, 'Tests were skipped in: tests tests/etcd.deep.test.ts.'],
  ['fails with CI_REQUIRE_ALL=1', '1', 1, 'FAILED: tests tests/etcd.deep.test.ts.'],
])('without a program, %s', async (_, required, exitCode, lastLine) => {
  const programs = temporaryDirectory();
  onTestFinished(programs.remove);
  symlinkSync('/bin/sh', path.join(programs.path, 'sh'));
  const run = await testDeep('tests tests/etcd.deep.test.ts', { PATH: programs.path, CI_REQUIRE_ALL: required });
  expect([run.exitCode, run.stdout.at(-1)]).toEqual([exitCode, `${lastLine} TEST_SEED=7 draws the same cases.`]);
});

it('says that it skipped shared cases that are absent', async () => {
  const { stdout } = await testDeep('cases late-drop', { SEAMPROOF_CASES: 'absent' });
  expect(stdout.at(-1)).toMatch(/^Tests were skipped in: cases late-drop\./);
});
