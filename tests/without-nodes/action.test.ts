/**
 * The action for GitHub: its step runs here as GitHub would run it, with a stand-in for the command that prints its
 * arguments.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = path.resolve(import.meta.dirname, '../..');
const action = readFileSync(path.join(root, 'action.yml'), 'utf8');
const [, indented = ''] = /run: \|\n((?: {8}.*\n)+)/.exec(action) ?? [];
const script = indented.replaceAll(/^ {8}/gm, '');

it('passes on the flags as words, and never runs or expands them', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-action-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const npx = path.join(directory, 'npx');
  writeFileSync(npx, '#!/bin/sh\nfor word in "$@"; do printf "%s\\n" "$word"; done\n');
  chmodSync(npx, 0o755);
  const env = {
    PATH: `${directory}:${process.env['PATH'] ?? ''}`,
    FLAGS: '--time 60 --target ./* $(id) `id`;id',
    NAME: 'my seams',
  };
  const words = execFileSync('bash', ['-e', '-c', script], { cwd: root, env, encoding: 'utf8' }).trimEnd().split('\n');
  expect(words.join('|')).toBe(
    '--no-install|harness|test|--time|60|--target|./*|$(id)|`id`;id|--name|my seams|--add-reporter|github,trend',
  );
});

it('is part of the package, and keeps what the reporters write', () => {
  expect(JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')).files).toContain('action.yml');
  expect(action.match(/runs\/trend\.jsonl/g)).toHaveLength(3);
});
