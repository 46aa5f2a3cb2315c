/** Whole runs of the built command, each in a process and a directory of its own. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFailed, TestRunner } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { CheckResult, Operation, Verdict } from '../../core/history/index.ts';
import { procIds, readIfThere, systemProcessTable } from '../../drivers/process-table.ts';
import { note } from './notes.ts';

const root = path.resolve(import.meta.dirname, '../..');
const main = path.join(root, 'dist/harness/cli/main.js');

/** The fields that tests read from the object that `--json` prints. */
export interface JsonReport {
  readonly schemaVersion: number;
  readonly verdict: Verdict;
  readonly summary: string;
  readonly exitCode: number;
  readonly checkers: Readonly<Record<string, CheckResult>>;
  readonly seed: number;
  readonly runDirectory: string;
  readonly stats: {
    readonly ops: Readonly<Record<string, { readonly ok: number; readonly fail: number; readonly info: number }>>;
    readonly opsPerSecond: number;
  };
}

export interface FinishedRun {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Throws when stdout isn't exactly one JSON object. */
  report(): JsonReport;
}

export interface RunningHarness {
  readonly child: ChildProcess;
  /** Resolves once stderr has shown this; rejects when the run ends first. */
  seen(pattern: RegExp): Promise<void>;
  readonly finished: Promise<FinishedRun>;
}

/** Creates a directory for runs. `remove` deletes it. */
export function temporaryDirectory(): { readonly path: string; remove(): void } {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-run-'));
  return { path: directory, remove: () => rmSync(directory, { recursive: true, force: true }) };
}

/** Tests delete their runs, so the failure's message must carry the reason for an unexpected exit code. */
function explainFailure(line: string, output: { readonly stdout: string; readonly stderr: string }): void {
  if (TestRunner.getCurrentTest() === undefined) return;
  onTestFailed(({ task }) => {
    const [error] = task.result?.errors ?? [];
    const said =
      /"summary": ?"(?:[^"\\]|\\.)*"/.exec(output.stdout)?.[0] ?? (output.stdout || output.stderr).slice(-800);
    if (error !== undefined) error.message += `\nharness ${line}\n${said}`;
  });
}

/** The terminal's signals don't reach a process in another session. */
function forwardEndingSignals(child: ChildProcess): void {
  const forward = (signal: NodeJS.Signals): void => {
    child.kill('SIGTERM');
    // The last listener to go restores the default action, which ends this process.
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.once(signal, forward);
    child.once('exit', () => process.off(signal, forward));
  }
}

/** `line` is a list if a word has spaces. `stdin`: a file descriptor to read from. */
export function startHarness(
  directory: string,
  line: string | readonly string[],
  environment: Readonly<Record<string, string>> = {},
  stdin: 'ignore' | number = 'ignore',
): RunningHarness {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(SEAMPROOF_|NO_COLOR$|FORCE_COLOR$|CI$)/.test(name),
  );
  const words = typeof line === 'string' ? line.split(' ').filter(Boolean) : line;
  const child = spawn(process.execPath, [main, ...words], {
    cwd: directory,
    env: { ...Object.fromEntries(inherited), ...environment },
    stdio: [stdin, 'pipe', 'pipe'],
    // Linux may share the CPU between sessions first (autogroup), and each node has its own. In ours, the harness would
    // divide one share with all tests. Every request passes through it, so its target would time out without a fault.
    detached: true,
  });
  forwardEndingSignals(child);
  const output = { stdout: '', stderr: '' };
  explainFailure(words.join(' '), output);
  const watchers = new Set<() => void>();
  if (child.stdout === null || child.stderr === null) throw new Error('the output is piped');
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output.stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output.stderr += text;
    for (const watch of watchers) watch();
  });
  const finished = once(child, 'close').then(
    ([code]): FinishedRun => ({
      code: code as number | null,
      ...output,
      report: () => {
        // A run that never came to its verdict says why on the other output.
        if (output.stdout === '') throw new Error(`the run ended with ${code} and without a report:\n${output.stderr}`);
        return JSON.parse(output.stdout) as JsonReport;
      },
    }),
  );
  return {
    child,
    finished,
    seen: (pattern) =>
      new Promise((resolve, reject) => {
        const look = (): void => {
          if (pattern.test(output.stderr)) resolve();
        };
        watchers.add(look);
        look();
        void finished.then(({ code }) =>
          reject(new Error(`the run ended with ${code} before it printed ${pattern}:\n${output.stderr}`)),
        );
      }),
  };
}

/** The first entry of a run's journal. It names the processes of the harness and of its guardian. */
export function beginningOf(runDirectory: string): {
  readonly runId: string;
  readonly guardian: { readonly pid: number };
} {
  const [first = ''] = readFileSync(path.join(runDirectory, 'journal.jsonl'), 'utf8').split('\n');
  return JSON.parse(first);
}

/** Kills the guardian of the latest run, and then the harness, so that everything that the run started is left. */
export async function killWithGuardian(directory: string, { child, finished }: RunningHarness): Promise<void> {
  process.kill(beginningOf(path.join(directory, 'runs/latest')).guardian.pid, 'SIGKILL');
  child.kill('SIGKILL');
  await finished;
}

export function runHarness(
  directory: string,
  line: string,
  environment: Readonly<Record<string, string>> = {},
): Promise<FinishedRun> {
  return startHarness(directory, line, environment).finished;
}

/**
 * Runs a line that should end with `expected`. On a starved machine, a run that should be valid is rightly unknown, and
 * says that the harness stalled or was starved. Such a run is repeated once, and the summary counts it. Nothing else is
 * ever repeated.
 */
export async function runExpecting(expected: string, directory: string, line: string): Promise<FinishedRun> {
  const run = await runHarness(directory, line);
  if (
    expected !== 'valid' ||
    run.code !== 2 ||
    !/the harness itself was stalled|the machine starved the run/.test(`${run.stdout}${run.stderr}`)
  )
    return run;
  note('Repeated', `because the harness stalled: harness ${line}`);
  return runHarness(directory, line);
}

const store = `--target ${path.join(import.meta.dirname, 'store-on-hosts-target.ts')} --workload registers`;

/**
 * Flags for a store of three nodes that needs only Node.js. It starts much faster than the reference pipeline's ten.
 */
export const threeNodes = {
  idle: `${store} --nemesis none --rate 5`,
  /** Pauses a node early, and for most of the run. */
  pausing: `${store} --nemesis pause:durationMs=20000 --rate 20 --time 30 --seed 53`,
} as const;

/** The living processes of a run's nodes, and its guardian. */
export async function processesOf(runDirectory: string): Promise<readonly number[]> {
  const { runId, guardian } = beginningOf(runDirectory);
  const living = (await systemProcessTable().all()).filter(({ state }) => state !== 'dead');
  return living.filter((view) => view.belongsTo(runId) || view.pid === guardian.pid).map(({ pid }) => pid);
}

/** Processes of nodes whose run lies below `directory`; empty when nothing was left behind. */
export function nodesLeft(directory: string): readonly string[] {
  return commandsWithVariables().filter((line) => line.includes(`DATA_DIR=${directory}`));
}

/** A minimal Linux has no `ps`, and macOS has no `/proc`. */
function commandsWithVariables(): readonly string[] {
  const ids = procIds();
  const wordsOf = (pid: number, file: string) => readIfThere(`/proc/${pid}/${file}`)?.replaceAll('\0', ' ') ?? '';
  if (ids.length > 0) return ids.map((pid) => `${pid} ${wordsOf(pid, 'cmdline')}${wordsOf(pid, 'environ')}`);
  const options = { encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 } as const;
  return execFileSync('ps', ['-eww', '-o', 'pid=,state=,args=', 'e'], options).split('\n');
}

function readLines<Line>(file: string): readonly Line[] {
  const text = readFileSync(file, 'utf8');
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Line]));
}

export const readTrafficOf = (runDirectory: string): readonly TrafficRecord[] =>
  readLines(path.join(runDirectory, 'traffic.jsonl'));

export const readHistoryOf = (runDirectory: string): readonly Operation[] =>
  readLines(path.join(runDirectory, 'history.jsonl'));
