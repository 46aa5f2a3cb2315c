import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { changeSince, digestOfCode } from './change.ts';

const root = mkdtempSync(path.join(tmpdir(), 'seamproof-change-'));
const shop = path.join(root, 'shop');
const git = (...words: string[]) =>
  execFileSync('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@team.example', ...words], {
    cwd: root,
    stdio: 'pipe',
  });
const write = (file: string, text = file) => {
  mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
  writeFileSync(path.join(root, file), text);
};
const commit = (...files: string[]) => {
  for (const file of files) write(file);
  git('add', '.');
  git('commit', '-m', 'Change');
};

beforeAll(() => {
  git('init', '-b', 'main');
  commit('shop/same.js', 'shop/edited.js', 'shop/gone.js');
  git('branch', 'feature');
  commit('shop/of-main.js');
  git('switch', 'feature');
  commit('lib/größe [1].js');
  write('shop/edited.js', "import './gone.js'; // DROP INDEX Orders_Key");
  write('shop/new.sql', 'alter table refunds');
  write('shop/runs/explore/report.html');
  rmSync(path.join(shop, 'gone.js'));
});
afterAll(() => rmSync(root, { recursive: true }));

it('lists what the branch has changed, committed or not, as seen from the working directory', async () => {
  const { files, text, deleted, importers } = await changeSince('main', 'runs', shop);
  expect(files).toEqual(['../lib/größe [1].js', 'edited.js', 'gone.js', 'new.sql']);
  expect([deleted, importers?.get('gone.js')]).toEqual([['gone.js'], ['edited.js']]);
  expect(text).toMatch(/orders_key.*refunds/s);
});

it.each(['develop', '--output=file', ''])('refuses %j', async (ref) => {
  await expect(changeSince(ref, 'runs', shop)).rejects.toThrow('git knows no such commit');
});

it('has another digest after an edit anywhere in the repository, but not after one of the accept file', async () => {
  commit('shop/explore.accepted.yaml');
  const digest = () => digestOfCode(['/elsewhere/explore.accepted.yaml'], shop);
  const first = await digest();
  write('shop/explore.accepted.yaml', 'ignore: [audit]');
  expect([first, await digest()]).toEqual([expect.any(String), first]);
  write('lib/größe [1].js', 'edited');
  expect(await digest()).not.toBe(first);
});
