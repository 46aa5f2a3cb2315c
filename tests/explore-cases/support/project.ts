/** Makes a user's project of a folder of `services/`, and explores it with the built command. */
import { createHash } from 'node:crypto';
import { chmodSync, cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { recordingOf } from '../../scoreboard/record.ts';
import { writeRecording } from '../../scoreboard/recording.ts';
import { type FinishedRun, type JsonReport, startHarness, temporaryDirectory } from '../../test-support/whole-run.ts';
import { linkPinnedPackages } from './packages.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const services = path.resolve(import.meta.dirname, '../services');

/** For `describe`: the whole plan of a job queue takes minutes. */
export const patient = { timeout: 900_000 } as const;

export interface Flags {
  /** Default: `target.ts`, or none if there is a command. */
  readonly target?: string;
  /** The journey, with spaces between its words. */
  readonly command?: string;
  /** The variables of the compose file. */
  readonly options?: Readonly<Record<string, string>>;
  readonly horizon?: string;
  readonly only?: readonly string[];
  readonly failFast?: true;
  readonly more?: readonly string[];
}

export interface Report extends JsonReport {
  readonly exploration: Exploration;
  readonly remarks: readonly { readonly text: string }[];
}

export interface Project {
  file(name: string): string;
  /** With `--json`. Throws if the run comes to no verdict. */
  explore(flags?: Flags): Promise<Report>;
  /** `harness test`, with the output for people. */
  test(flags?: Flags): Promise<FinishedRun>;
  /** With the output for people. */
  run(flags?: Flags): Promise<FinishedRun>;
}

function wordsOf({ command, options = {}, horizon, only = [], failFast, more = [], ...flags }: Flags): string[] {
  const target = flags.target ?? (command === undefined ? 'target.ts' : undefined);
  return [
    ...(target === undefined ? [] : ['--target', target]),
    ...Object.entries(options).flatMap(([name, value]) => ['--target-option', `${name}=${value}`]),
    ...(horizon === undefined ? [] : ['--horizon', horizon]),
    ...only.flatMap((text) => ['--only', text]),
    ...(failFast ? ['--fail-fast'] : []),
    ...more,
    ...(command === undefined ? [] : ['--', ...command.split(' ')]),
  ];
}

/** Otherwise the number of lanes, and so the order of the trials, would depend on what else the machine does. */
const exploring = ['explore', '--lanes', '1'];

function runIn(folder: string, words: readonly string[], command = exploring): Promise<FinishedRun> {
  const { child, finished } = startHarness(folder, [...command, ...words]);
  // A test that has failed or timed out must not leave its run behind.
  onTestFinished(async () => {
    child.kill();
    await finished;
  });
  return finished;
}

/** For the scoreboard. A verdict counts as right if its test passes. */
function recordIfRight(service: string, folder: string, flags: Flags, report: Report): void {
  if (!report.exploration?.trials.some(({ status }) => status === 'made')) return;
  const { verdict, runDirectory } = report;
  const recording = { ...recordingOf(path.resolve(folder, runDirectory)), right: [verdict] };
  const variant = Object.entries(flags.options ?? {}).map(([name, value]) =>
    name === 'FIX' && value === 'on' ? 'fix' : value,
  );
  onTestFinished(({ task }) => {
    const digest = createHash('sha256')
      .update(JSON.stringify([task.name, flags, verdict]))
      .digest('hex')
      .slice(0, 4);
    const name = [service, ...variant, digest].join('--').replace(/[^\w.-]/g, '');
    if (task.result?.state === 'pass') writeRecording('cases', name, recording);
  });
}

/** Files that the service lacks come from `base/`. The project is deleted when the test ends. */
export async function projectOf(service: string): Promise<Project> {
  const parent = temporaryDirectory();
  onTestFinished(parent.remove);
  // Under root, nodes run as nobody.
  chmodSync(parent.path, 0o755);
  // All of them, because a service may import from its neighbours.
  cpSync(services, parent.path, { recursive: true });
  writeFileSync(path.join(parent.path, 'package.json'), '{ "type": "module" }');
  const modules = path.join(parent.path, 'node_modules');
  mkdirSync(modules);
  symlinkSync(root, path.join(modules, 'seamproof'));
  for (const name of ['ioredis', 'mysql2', 'pg', 'resend', 'stripe'])
    symlinkSync(path.join(root, 'node_modules', name), path.join(modules, name));

  const folder = path.join(parent.path, service);
  if (!existsSync(folder)) throw new Error(`There is no folder ${service} in ${services}.`);
  cpSync(path.join(services, 'base'), folder, { recursive: true, force: false });
  await linkPinnedPackages(folder);
  return {
    file: (name) => path.join(folder, name),
    run: (flags = {}) => runIn(folder, wordsOf(flags)),
    test: (flags = {}) =>
      runIn(folder, wordsOf(flags), flags.more?.includes('--lanes') ? ['test'] : ['test', '--lanes', '1']),
    async explore(flags = {}) {
      const run = await runIn(folder, ['--json', ...wordsOf(flags)]);
      const report = run.report() as Report;
      expect(run.code, run.stderr).toBe(report.exitCode);
      if (process.env['TEST_RECORD']) recordIfRight(service, folder, flags, report);
      return report;
    },
  };
}

export async function explore(service: string, flags: Flags = {}): Promise<Report> {
  return (await projectOf(service)).explore(flags);
}
