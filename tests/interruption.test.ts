/** Runs that end early: by Ctrl-C (SIGINT), by a CI system (SIGTERM), or because the harness was killed (SIGKILL). */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RunVerdict } from '../core/history/index.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { beginningOf } from './test-support/whole-run.ts';

const main = path.resolve(import.meta.dirname, '../dist/harness/cli/main.js');

let directory = '';
let started: ChildProcess | undefined;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-interruption-'));
});
afterEach(() => {
  started?.kill('SIGKILL');
  recover();
  rmSync(directory, { recursive: true });
});

interface Run {
  readonly child: ChildProcess;
  /** Everything printed so far. */
  readonly printed: { stdout: string; stderr: string };
  /** Resolves once stderr contains the text. */
  untilPrinted(text: string): Promise<void>;
  readonly ended: Promise<number | NodeJS.Signals>;
}

/** A run that would go on for ten minutes. */
function startRun(...flags: readonly string[]): Run {
  const child = spawn(process.execPath, [main, 'test', '--time', '10m', '--name', 'cut-short', ...flags], {
    cwd: directory,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  started = child;
  const printed = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    printed.stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    printed.stderr += text;
  });
  const untilPrinted = async (text: string): Promise<void> => {
    while (!printed.stderr.includes(text)) {
      if (child.exitCode !== null) throw new Error(`the run ended with ${child.exitCode} before it printed "${text}":\n${printed.stderr}`);
      await Promise.race([once(child.stderr, 'data'), once(child, 'exit')]);
    }
  };
  const ended = once(child, 'close').then(([code, signal]) => (code ?? signal) as number | NodeJS.Signals);
  return { child, printed, untilPrinted, ended };
}

function recover(): { readonly status: number | null; readonly stdout: string } {
  return spawnSync(process.execPath, [main, 'recover'], { cwd: directory, encoding: 'utf8' });
}

const latest = (file: string) => path.join(directory, 'runs/latest', file);

describe('a run that is interrupted', () => {
  it.each([
    ['SIGINT', 130, []],
    ['SIGTERM', 143, []],
    // The run is then in another process than the one that gets the signal.
    ...(hasOwnNetworksAnd() ? [['SIGTERM', 143, ['--network', 'own']] as const] : []),
  ] as const)('by %s heals, writes a verdict and a report, exits with %d, and leaves no node running %j', async (signal, code, flags) => {
    const run = startRun('--json', ...flags);
    await run.untilPrinted('clean-before');
    run.child.kill(signal);
    // On Ctrl-C, the harness gets the signal twice: from the terminal, and from npx, which passes it on.
    run.child.kill(signal);
    expect(await run.ended).toBe(code);
    expect(run.printed.stderr).toContain(`${signal}: healing, collecting and reporting`);
    expect(existsSync(latest('report.html'))).toBe(true);
    const verdict = JSON.parse(readFileSync(latest('verdict.json'), 'utf8')) as RunVerdict;
    expect(verdict.checkers).toHaveProperty('saga');
    expect(JSON.parse(run.printed.stdout)).toMatchObject({ schemaVersion: 1, name: 'cut-short' });
    expect(recover()).toMatchObject({ status: 0, stdout: 'nothing to recover\n' });
  });
});

describe('a run whose harness is killed together with its guardian', () => {
  it('has its nodes ended by `harness recover`, but only after the harness is dead, and only once', async () => {
    const run = startRun();
    await run.untilPrinted('warm-up');
    expect(recover().stdout).toMatch(/still going, left alone\n$/);
    process.kill(beginningOf(latest('')).guardian.pid, 'SIGKILL');
    run.child.kill('SIGKILL');
    expect(await run.ended).toBe('SIGKILL');
    const recovery = recover();
    expect(recovery.status).toBe(0);
    expect(recovery.stdout).toMatch(/ended .*replica-1 \(process \d+\)/);
    expect(recover()).toMatchObject({ status: 0, stdout: 'nothing to recover\n' });
  });
});
