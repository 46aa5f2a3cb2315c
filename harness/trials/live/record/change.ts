/** What `--changed` and `--resume` ask git. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, fstatSync, lstatSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { isWithin, real } from '../../../../core/util/paths.ts';
import { UsageError } from '../../../config/index.ts';
import type { CodeChange } from '../../../plan/index.ts';
import { importersAmong } from './importers.ts';

const gitMs = 30_000;
/** The text only decides the order of trials, so a lock file needn't be read. */
const textBytesMax = 100_000;
const textFilesMax = 200;
/** A larger script is a bundle. */
const sourceBytesMax = 2e6;

const gitIn =
  (cwd: string) =>
  async (...words: readonly string[]): Promise<string> =>
    (await promisify(execFile)('git', words, { cwd, timeout: gitMs, maxBuffer: 256e6 })).stdout;

/** The commit that is checked out in the working directory. `undefined`: there is no git, or no repository. */
export const currentCommit = (): Promise<string | undefined> =>
  gitIn('.')('rev-parse', '--verify', 'HEAD').then(
    (text) => text.trim(),
    () => undefined,
  );

/**
 * Differs once a file differs that git tracks, unless it is named like one of `except`. `undefined`: git can't tell, as
 * outside a repository.
 */
export async function digestOfCode(except: readonly string[], directory = '.'): Promise<string | undefined> {
  const git = gitIn(directory);
  // By name, since git refuses a path outside the repository.
  const files = ['--', ':/', ...except.map((file) => `:(top,exclude,glob)**/${path.basename(file)}`)];
  try {
    const staged = await git('ls-files', '--stage', ...files);
    const edits = await git('diff', '--no-ext-diff', '--no-color', ...files);
    return createHash('sha256').update(staged).update(edits).digest('hex').slice(0, 16);
  } catch {
    return undefined;
  }
}

/** What the working tree has changed since it has branched from `ref`, with the files that git doesn't track yet. */
export async function changeSince(ref: string, runsDirectory: string, directory = '.'): Promise<CodeChange> {
  const git = gitIn(directory);
  const base = await baseOf(ref, git);
  const root = realpathSync((await git('rev-parse', '--show-toplevel')).trim());
  const list = async (...words: readonly string[]): Promise<readonly string[]> =>
    (await git('-C', root, ...words)).split('\0').flatMap((file) => (file === '' ? [] : path.join(root, file)));
  const tracked = await list('diff', '--name-only', '--no-renames', '-z', base, '--');
  const runs = real(path.resolve(directory, runsDirectory));
  const untracked = (await list('ls-files', '--others', '--exclude-standard', '--exclude=node_modules', '-z')).filter(
    (file) => !isWithin(file, runs) && !isOwnOutput(file),
  );
  const small = (files: readonly string[]): readonly string[] => files.filter(isSmall).slice(0, textFilesMax);
  const texts = [
    small(tracked).length === 0
      ? ''
      : await git('--literal-pathspecs', 'diff', '--no-ext-diff', base, '--', ...small(tracked)),
    ...small(untracked).map((file) => readFileSync(file, 'utf8')),
  ];
  const here = realpathSync(directory);
  const named = (file: string): string => path.relative(here, file);
  const all = new Set([...(await list('ls-files', '-z')), ...tracked, ...untracked]);
  const importers = [...importersAmong([...all], sourceOf)];
  return {
    files: [...tracked, ...untracked].map(named).sort(),
    deleted: tracked.filter((file) => !existsSync(file)).map(named),
    importers: new Map(importers.map(([file, some]) => [named(file), some.map(named)])),
    text: texts.join('\n').toLowerCase(),
  };
}

async function baseOf(ref: string, git: ReturnType<typeof gitIn>): Promise<string> {
  const refuse = (happened: string, advice: string) => (cause: unknown) => {
    throw new UsageError({ code: 'invalid-value', happened, advice }, { cause });
  };
  const fetch = 'in CI, fetch the history first, as with `fetch-depth: 0`';
  await git('rev-parse', '--verify', 'HEAD').catch(
    refuse('--changed needs git, and a repository with a commit', 'run it in the checkout of your project'),
  );
  const commit = await git('rev-parse', '--verify', '--end-of-options', `${ref}^{commit}`).catch(
    refuse(
      `--changed is ${JSON.stringify(ref)}, but git knows no such commit`,
      `name one such as origin/main; ${fetch}`,
    ),
  );
  const base = await git('merge-base', commit.trim(), 'HEAD').catch(
    refuse(`git finds no commit that ${ref} and HEAD share`, fetch),
  );
  return base.trim();
}

function sourceOf(file: string): string {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  return stats?.isFile() && stats.size <= sourceBytesMax ? readFileSync(file, 'utf8') : '';
}

function isSmall(file: string): boolean {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  return stats === undefined || (stats.isFile() && stats.size <= textBytesMax);
}

/** As with `harness explore > log.txt`. */
function isOwnOutput(file: string): boolean {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  return [1, 2]
    .map((descriptor) => fstatSync(descriptor))
    .some(({ dev, ino }) => dev === stats?.dev && ino === stats.ino);
}
