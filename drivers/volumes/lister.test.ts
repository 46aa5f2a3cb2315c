import { appendFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Lister } from './lister.ts';

function volumeWith(...files: readonly string[]): { readonly root: string; write(file: string): void } {
  const root = mkdtempSync(path.join(tmpdir(), 'volume-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (file: string): void => {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), 'abc');
  };
  for (const file of files) write(file);
  return { root, write };
}

test('lists what has been written since the first listing, also in folders that had long been at rest', () => {
  const { root, write } = volumeWith('seed/old.txt', 'app.db');
  const later = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
  onTestFinished(() => later.mockRestore());
  const lister = new Lister(root);
  expect(lister.list().files).toEqual([]);
  write('uploads/new.txt');
  appendFileSync(path.join(root, 'app.db'), 'd');
  return expect
    .poll(() => {
      // The time of a folder moves only with the ticks of the kernel's clock.
      rmSync(path.join(root, 'tick'), { force: true, recursive: true });
      mkdirSync(path.join(root, 'tick'));
      return lister.list().files;
    })
    .toMatchObject([
      { path: 'app.db', size: 4, isRewritten: true },
      { path: 'uploads/new.txt', size: 3, isRewritten: false },
    ]);
});

test('follows no link, and enters no cache, no folder of a tool and none that is left out', () => {
  const { root, write } = volumeWith();
  const lister = new Lister(root, ['runs']);
  lister.list();
  for (const file of ['var/cache/a', 'node_modules/a', 'runs/a']) write(file);
  symlinkSync('runs', path.join(root, 'link'));
  expect(lister.list()).toEqual({ files: [], skipped: ['var/cache'] });
});

test('gives up on a volume with too many files', () => {
  const { root } = volumeWith('a', 'b', 'c');
  expect(new Lister(root, [], { first: 3, later: 3 }).list().exceeds).toBe(3);
});
