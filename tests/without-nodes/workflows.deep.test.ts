/** Our workflows, and those that the manual tells users to copy. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { blocksIn } from '../manual/markdown.ts';
import { lacking } from '../test-support/needs.ts';
import { temporaryDirectory } from '../test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '../..');
const { failed } = await execa('actionlint', ['--version'], { reject: false });
const hasActionlint = !failed || lacking('tests of workflows', 'install actionlint');

it.runIf(hasActionlint)('actionlint accepts every workflow', async () => {
  const { path: cwd, remove } = temporaryDirectory();
  onTestFinished(remove);
  // In a repository, actionlint also checks the inputs of local actions.
  mkdirSync(path.join(cwd, '.git'));
  cpSync(path.join(root, '.github'), path.join(cwd, '.github'), { recursive: true });
  cpSync(path.join(root, 'action.yml'), path.join(cwd, 'node_modules/seamproof/action.yml'));
  const ofManual = ['guides/ci.md', 'get-started/under-load.md']
    .flatMap((page) => blocksIn(readFileSync(path.join(root, 'docs', page), 'utf8')))
    .filter(({ text }) => text.startsWith('on:'));
  expect(ofManual).toHaveLength(3);
  for (const [at, { text }] of ofManual.entries())
    writeFileSync(path.join(cwd, `.github/workflows/manual-${at}.yml`), text);

  const { exitCode, all } = await execa('actionlint', { cwd, reject: false, all: true });
  expect(exitCode, all).toBe(0);
});
