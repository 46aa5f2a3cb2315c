import { mkdirSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

const { buildUnlessCurrent } = (await import(new URL('../../scripts/build-stamp.mjs', import.meta.url).href)) as {
  buildUnlessCurrent: (root: string, build: () => Promise<string[]>) => Promise<void>;
};

let root: string;
const source = 'core/util/a.ts';
const output = 'dist/main.js';
const at = (file: string): string => path.join(root, file);

function write(file: string, text: string): void {
  mkdirSync(path.dirname(at(file)), { recursive: true });
  writeFileSync(at(file), text);
}

async function builds(meanwhile?: () => void): Promise<boolean> {
  let hasBuilt = false;
  await buildUnlessCurrent(root, () => {
    hasBuilt = true;
    write(output, 'built');
    meanwhile?.();
    return Promise.resolve([output]);
  });
  return hasBuilt;
}

beforeEach(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'build-stamp-'));
  write(source, 'old');
  write('package-lock.json', 'old');
  await builds();
});
afterEach(() => rmSync(root, { recursive: true }));

it.each<[string, () => void]>([
  ['a changed source', () => write(source, 'new')],
  ['an added source', () => write('harness/worker.ts', '')],
  ['a deleted source', () => rmSync(at(source))],
  ['a renamed source', () => renameSync(at(source), at('core/util/b.ts'))],
  ['a changed lock file', () => write('package-lock.json', 'new')],
  ['a changed build script', () => write('scripts/build.mjs', 'new')],
  ['a missing output', () => rmSync(at(output))],
  ['a changed output', () => write(output, 'other')],
  ['half a stamp', () => write('dist/stamp.json', '{"inp')],
])('builds once more after %s', async (_, change) => {
  change();
  expect([await builds(), await builds()]).toEqual([true, false]);
});

it('does not build for a new time of a source, or for a test', async () => {
  utimesSync(at(source), 1, 1);
  write('core/util/a.test.ts', 'new');
  expect(await builds()).toBe(false);
});

it('does not trust a build during which a source changed, even if the change is undone', async () => {
  write(source, 'new');
  await builds(() => write(source, 'newer'));
  write(source, 'new');
  expect(await builds()).toBe(true);
});
