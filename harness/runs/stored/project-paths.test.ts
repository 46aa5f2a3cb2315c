import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { resolveForTest } from '../../config/test-support/index.ts';
import { locatedConfig, storedConfig } from './project-paths.ts';

const top = realpathSync(mkdtempSync(path.join(tmpdir(), 'seamproof-paths-')));
afterAll(() => rmSync(top, { recursive: true }));
const at = (name: string): string => path.join(top, name);
for (const checkout of ['ci', 'laptop']) {
  for (const folder of ['.git', 'shop/src']) mkdirSync(at(`${checkout}/${folder}`), { recursive: true });
  for (const file of ['shop/target.ts', 'checkers.ts']) writeFileSync(at(`${checkout}/${file}`), '');
}
const filesOf = (checkout: string) => ({
  target: at(`${checkout}/shop/target.ts`),
  use: [at(`${checkout}/checkers.ts`), '/opt/faults.ts'],
});
const config = { ...resolveForTest({ flags: {} }), ...filesOf('ci'), schedule: at('ci/shop/schedule.json') };
const stored = storedConfig(config, at('ci/shop/runs/seams/1'), at('ci/shop'));

it('stores the files of the project relative to it, and others as they are', () => {
  expect(stored.config).toMatchObject({
    target: './target.ts',
    use: ['../checkers.ts', '/opt/faults.ts'],
    schedule: './schedule.json',
  });
  expect(JSON.stringify(stored)).not.toContain(top);
});

it('finds them in the project that the run lies in, wherever the command is given', () => {
  expect(locatedConfig(stored, at('laptop/shop/runs/seams/1'), at('ci/shop'))).toMatchObject(filesOf('laptop'));
});

it.each(['laptop/shop', 'laptop/shop/src'])('finds those of a downloaded run from %s', (here) => {
  expect(locatedConfig(stored, at('downloads/seams/1'), at(here))).toMatchObject(filesOf('laptop'));
});

it('leaves the name of a built-in target', () => {
  const builtIn = resolveForTest({ flags: {} });
  expect(locatedConfig(storedConfig(builtIn, at('ci/runs/a/1'), at('ci')), top, top)).toEqual(builtIn);
});
