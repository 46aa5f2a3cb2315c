/**
 * The action for GitHub: its step runs here as GitHub would run it, with a stand-in for the command that prints its
 * arguments.
 */
import { execFileSync, type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = path.resolve(import.meta.dirname, '../..');
const action = readFileSync(path.join(root, 'action.yml'), 'utf8');
const [, indented = ''] = /run: \|\n((?: {8}.*\n)+)/.exec(action) ?? [];
const script = indented.replaceAll(/^ {8}/gm, '');

function step(flags: string): SpawnSyncReturns<string> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-action-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const npx = path.join(directory, 'npx');
  writeFileSync(npx, '#!/bin/sh\nprintf "%s|" "$@"\n');
  chmodSync(npx, 0o755);
  const env = {
    PATH: `${directory}:${process.env['PATH'] ?? ''}`,
    GITHUB_ACTION_PATH: root,
    FLAGS: flags,
    NAME: 'my seams',
  };
  return spawnSync('bash', ['-eo', 'pipefail', '-c', script], { cwd: directory, env, encoding: 'utf8' });
}

const around = (words: string): string =>
  `--no-install|harness|test|${words}--name|my seams|--add-reporter|github,trend|`;

it('passes on the flags as words, and never runs or expands them', () => {
  expect(step('--time 60\n--target ./* $(id) "`id` $NAME";id\n').stdout).toBe(
    around('--time|60|--target|./*|$(id)|`id` $NAME;id|'),
  );
});

it.each([
  `--nemesis 'latency:from=order:to=payment' --thresholds "a:p(99)<0.2, b<1"`,
  String.raw`a\ b 'c\' "d\"\\\e\$" it"'"s '' ""x`,
  '--time \\\n  60 a\\\nb "c\\\nd" \'e\nf\'',
  `a#b '#c' ''#d # it's a comment`,
])('understands %j as a shell does', (flags) => {
  expect(step(flags).stdout).toBe(around(execFileSync('sh', ['-c', `printf '%s|' ${flags}`], { encoding: 'utf8' })));
});

it('refuses a quote that is never closed, and starts nothing', () => {
  expect(step("--nemesis 'kill")).toMatchObject({
    status: 64,
    stdout: '',
    stderr: expect.stringContaining('never closed'),
  });
});

it.each([
  ['', 'runs'],
  ['services/shop/', 'services/shop/runs'],
])('looks for the runs of the working directory %j in %s', (directory, runs) => {
  const [, line = ''] = /run: (echo "runs=.*") >>/.exec(action) ?? [];
  expect(execFileSync('bash', ['-c', line], { env: { ...process.env, DIRECTORY: directory }, encoding: 'utf8' })).toBe(
    `runs=${runs}\n`,
  );
});

it('is part of the package, and keeps what the reporters write, without the data and the logs of the nodes, at any depth', () => {
  const { files } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  expect(files).toEqual(expect.arrayContaining(['action.yml', 'scripts/shell-words.mjs']));
  expect(action.match(/outputs\.runs }}\/trend\.jsonl/g)).toHaveLength(3);
  const guide = readFileSync(path.join(root, 'docs/guides/ci.md'), 'utf8');
  for (const pattern of ['**/data/**', '**/logs/**', '**/*.log']) {
    expect(action).toContain(`inputs.name }}/${pattern}\n`);
    for (const line of [` !runs/${pattern}\n`, `- runs/${pattern}${pattern.endsWith('**') ? '/*' : ''}\n`])
      expect(guide).toContain(line);
  }
});
