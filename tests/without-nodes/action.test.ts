/**
 * The action for GitHub and the recipe for GitLab: their scripts run here as a runner would run them, with a stand-in
 * for the command that prints its arguments.
 */
import { execFileSync, type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';

type Variables = Readonly<Record<string, string>>;

const root = path.resolve(import.meta.dirname, '../..');
const action = readFileSync(path.join(root, 'action.yml'), 'utf8');
const guide = readFileSync(path.join(root, 'docs/guides/ci.md'), 'utf8');
const steps: readonly { readonly id?: string; readonly run?: string }[] = parse(action).runs.steps;

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-action-'));
  writeFileSync(path.join(directory, 'npx'), '#!/bin/sh\nprintf "%s|" "$@"\nexit $EXIT\n', { mode: 0o755 });
});
afterEach(() => rmSync(directory, { recursive: true }));

const read = (file: string): string => readFileSync(path.join(directory, file), 'utf8');
function write(file: string, text = ''): void {
  mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
  writeFileSync(path.join(directory, file), text);
}

function bash(script: string, variables: Variables): SpawnSyncReturns<string> {
  const env = { PATH: `${directory}:${process.env['PATH'] ?? ''}`, GITHUB_ACTION_PATH: root, ...variables };
  return spawnSync('bash', ['-eo', 'pipefail', '-c', script], { cwd: directory, env, encoding: 'utf8' });
}

const run = (id: string, variables: Variables = {}): SpawnSyncReturns<string> =>
  bash(steps.find((one) => one.id === id)?.run ?? 'false', { NAME: 'my seams', GITHUB_OUTPUT: 'output', ...variables });
const step = (flags: string): SpawnSyncReturns<string> => run('run', { COMMAND: 'test', FLAGS: flags });

const around = (words: string): string =>
  `--no-install|harness|test|--name|my seams|--add-reporter|github,trend|${words}`;

it('keeps its own flags out of the command after --', () => {
  expect(step('--time 60 -- sh order.sh').stdout).toMatch(/trend\|--time\|60\|--\|sh\|order.sh\|$/);
});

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

it('puts no expression into a script, where its text would be run', () => {
  expect(steps.filter((one) => one.run?.includes('{{'))).toEqual([]);
});

it.each([
  [{ COMMANDS: 'test' }, 'command=test runs=runs key=explore-a kept=runs/.since/a/exploration.json artifact=a'],
  [
    { COMMANDS: 'explore', SHARD: '2/4', DIRECTORY: 'x/y/' },
    'command=explore runs=x/y/runs key=explore-a kept=x/y/runs/.since/a/exploration.json artifact=a-shard-2',
  ],
  [{ MERGE: 'true' }, 'command=merge runs=runs key=explore-a kept=runs/.since/a/exploration.json artifact=a'],
])('knows for %j what to run, to cache and to upload', (inputs, outputs) => {
  run('plan', { NAME: 'a', MERGE: 'false', ...inputs });
  expect(read('output').trim().split('\n')).toEqual(outputs.split(' '));
});

it.each<Variables>([
  {},
  { COMMANDS: 'testexplore' },
  { COMMANDS: 'explore', MERGE: 'true' },
  { MERGE: 'true', SHARD: '1/2' },
  { COMMANDS: 'explore', SHARD: '1' },
  { MERGE: 'true', CHANGED: 'main' },
])('refuses the inputs %j', (inputs) => {
  expect(run('plan', { MERGE: 'false', ...inputs })).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('input'),
  });
});

it('makes a test a gate or a shard, and gives it the newest whole run', () => {
  const start = '--no-install|harness|test|--name|my seams|';
  expect(run('run', { COMMAND: 'test', CHANGED: 'main' }).stdout).toBe(around('--changed=main|'));
  const kept = { RUNS: 'runs/my seams', KEPT: 'runs/.since/my seams/exploration.json' };
  for (const time of [2, 1]) write(`${kept.RUNS}/${time}/effects.json`, JSON.stringify({ judged: { time } }));
  run('keep', kept);
  expect(read(kept.KEPT)).toBe('{"time":2}');
  expect(run('run', { COMMAND: 'test', SHARD: '2/4' }).stdout).toBe(
    `${start}--shard|2/4|--since|runs/.since/my seams|`,
  );
});

describe('an exploration', () => {
  const explore = (variables: Variables): SpawnSyncReturns<string> => run('run', { COMMAND: 'explore', ...variables });
  const start = '--no-install|harness|explore|--name|my seams|';

  it('needs no cache, keeps its flags out of the command after --, and fails with the verdict', () => {
    expect(explore({ FLAGS: '-- ./order.sh $(id)', EXIT: '1' })).toMatchObject({
      stdout: `${start}--add-reporter|github|--|./order.sh|$(id)|`,
      status: 1,
    });
  });

  it('is a gate if it gets a revision', () => {
    expect(explore({ CHANGED: 'origin/$(id)' }).stdout).toBe(`${start}--add-reporter|github|--changed=origin/$(id)|`);
  });

  it('gives its newest run to the shards of the next', () => {
    const kept = { RUNS: 'runs/my seams', KEPT: 'runs/.since/my seams/exploration.json' };
    expect(run('keep', kept).status).toBe(0);
    for (const time of ['2', '1']) write(`${kept.RUNS}/${time}/exploration.json`, time);
    run('keep', kept);
    expect(read(kept.KEPT)).toBe('2');
    expect(explore({ SHARD: '2/4' }).stdout).toBe(`${start}--shard|2/4|--since|runs/.since/my seams|`);
  });

  it.each([
    ['a folder for each artifact', ['1/my seams/time/', '2/my seams/time/']],
    ['the only artifact, which gets no folder', ['my seams/time/']],
  ])('is merged from %s, and fails with the verdict', (_, folders) => {
    const runs = folders.map((folder) => `runs/.shards/my seams/${folder}`);
    expect(run('merge')).toMatchObject({ status: 64, stdout: '' });
    for (const one of runs) write(`${one}run.json`);
    expect(run('merge', { EXIT: '2' })).toMatchObject({
      stdout: `--no-install|harness|report|${runs.join('|')}|--reporter|list,junit,html,github|`,
      status: 2,
    });
  });

  it('goes the same way on GitLab', () => {
    const jobs = parse(/## GitLab\n\n```yaml\n(.*?)```/s.exec(guide)?.[1] ?? '');
    const job = (name: string): SpawnSyncReturns<string> =>
      bash(['npm() { :; }', ...jobs[name].script].join('\n'), { CI_NODE_INDEX: '2', CI_NODE_TOTAL: '3' });
    const shard = '--no-install|harness|explore|--target|./target.ts|--shard|2/3|';
    expect(job('shards').stdout).toBe(shard);
    write(jobs.seams.cache.paths[0]);
    expect(job('shards').stdout).toBe(`${shard}--since|runs/whole|`);
    write('runs/explore/1/run.json');
    write('runs/explore/2/run.json');
    expect(job('seams').stdout).toBe('--no-install|harness|report|runs/explore/1|runs/explore/2|');
  });
});

it('is part of the package, and keeps what the reporters write, without the data and the logs of the nodes, at any depth', () => {
  const { files } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  expect(files).toEqual(expect.arrayContaining(['action.yml', 'scripts/shell-words.mjs']));
  expect(action).toContain('outputs.runs }}/trend.jsonl');
  for (const pattern of ['**/data/**', '**/logs/**', '**/*.log']) {
    expect(action).toContain(`inputs.name }}/${pattern}\n`);
    expect(guide).toContain(`- runs/${pattern}${pattern.endsWith('**') ? '/*' : ''}\n`);
  }
});

it("gives each job of the guide's workflows Node.js 26 before it installs", () => {
  type Job = { readonly steps: readonly { readonly run?: string; readonly with?: object }[] };
  const jobs = [...guide.matchAll(/```yaml\n(on:.*?)```/gs)].flatMap(([, text = '']) =>
    Object.values<Job>(parse(text).jobs),
  );
  expect(jobs).toHaveLength(3);
  for (const { steps: all } of jobs) {
    const install = all.findIndex((one) => one.run === 'npm ci');
    expect(all.slice(0, install).map((one) => one.with)).toContainEqual({ 'node-version': 26 });
  }
});
