import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { hasProgram } from '../../../tests/test-support/needs.ts';
import { createRunDirectory } from './run-directory.ts';

let runs = '';
beforeEach(() => {
  runs = realpathSync(mkdtempSync(path.join(tmpdir(), 'seamproof-runs-')));
});
afterEach(() => {
  rmSync(runs, { recursive: true });
});
const startedAt = '2026-01-02T03:04:05.678Z';

describe('the directory of a run', () => {
  it('is named after the run and the moment it began', () => {
    expect(createRunDirectory(runs, 'orders-none', startedAt)).toBe(
      path.join(runs, 'orders-none', '2026-01-02T03-04-05-678Z'),
    );
  });

  it('is never shared, even when runs begin in the same millisecond', () => {
    const directories = [1, 2, 3].map(() => createRunDirectory(runs, 'orders-none', startedAt));
    expect(new Set(directories).size).toBe(3);
  });

  it('is what `latest` leads to, without leftover temporary links', () => {
    createRunDirectory(runs, 'orders-none', startedAt);
    const newest = createRunDirectory(runs, 'registers-none', startedAt);
    expect(realpathSync(path.join(runs, 'latest'))).toBe(newest);
    expect(readdirSync(runs).toSorted()).toEqual(['.gitignore', 'latest', 'orders-none', 'registers-none']);
  });

  it.runIf(hasProgram('git')).each([
    ['is new', {}, []],
    ["has files of the user's", { 'orders-none/notes.txt': '' }, ['orders-none/notes.txt']],
    ['has a .gitignore of the user', { '.gitignore': 'latest\n' }, ['.gitignore']],
  ])('is hidden from git, and nothing else is, if the runs directory %s', (_, files, seen) => {
    const folder = path.join(runs, 'runs');
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), text);
    }
    for (const _ of [1, 2])
      writeFileSync(path.join(createRunDirectory(folder, 'orders-none', startedAt), 'run.json'), '');
    const git = (...words: string[]) => execFileSync('git', words, { cwd: runs, encoding: 'utf8' });
    git('init', '--quiet');
    expect(git('ls-files', '--others', '--exclude-standard')).toBe(seen.map((name) => `runs/${name}\n`).join(''));
    expect(readdirSync(folder)).toContain('.gitignore');
  });

  it('says which folder can not be written, and what to do', () => {
    const file = path.join(runs, 'notes.txt');
    writeFileSync(file, 'keep');
    expect(() => createRunDirectory(file, 'orders-none', startedAt)).toThrow(
      expect.objectContaining({
        failure: 'machine',
        message: expect.stringContaining(`no run can be stored in ${file}`),
      }),
    );
  });

  it('does not replace a directory that a user has named `latest`', () => {
    mkdirSync(path.join(runs, 'latest'));
    writeFileSync(path.join(runs, 'latest', 'notes.txt'), 'keep');
    createRunDirectory(runs, 'orders-none', startedAt);
    expect(readdirSync(runs).toSorted()).toEqual(['.gitignore', 'latest', 'orders-none']);
    expect(readdirSync(path.join(runs, 'latest'))).toEqual(['notes.txt']);
  });
});
