/** Starts real nodes in a temporary run directory, and removes both after the test. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { defined } from '../../core/util/defined.ts';
import { type Journal, type NodeSpec, openJournal, type RunDriver } from '../index.ts';
import { createLocalDriver } from '../local-driver.ts';
import { becomes } from '../process-group.ts';
import { type ProcessView, systemProcessTable } from '../process-table.ts';

export interface TestRun {
  readonly runDirectory: string;
  readonly journal: Journal;
  readonly driver: RunDriver;
  log(node: string): string;
  /** Resolves once the node has printed this text `times` times. */
  printed(node: string, text: string, times?: number): Promise<void>;
}

export function temporaryDirectory(): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'drivers-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export function openRun(graceMs?: number): TestRun {
  const runDirectory = temporaryDirectory();
  const journal = openJournal(runDirectory);
  const driver = createLocalDriver({ runDirectory, journal, ...defined({ graceMs }) });
  onTestFinished(async () => void (await driver.dispose()));
  const log = (node: string): string => readLog(runDirectory, node);
  return {
    runDirectory,
    journal,
    driver,
    log,
    printed: (node, text, times = 1) =>
      eventually(() => log(node).split(text).length > times, `${node} to print ${text}`),
  };
}

export function readLog(runDirectory: string, node: string): string {
  const file = path.join(runDirectory, 'logs', `${node}.log`);
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** A node that runs this CommonJS script. */
export function scriptNode(name: string, script: string, env: Readonly<Record<string, string>> = {}): NodeSpec {
  return { name, role: 'test', argv: [process.execPath, '-e', script], env, port: 0 };
}

export const runsForever = `console.log('up'); setInterval(() => {}, 1000);`;

export async function processOf(pid: number | undefined): Promise<ProcessView | undefined> {
  const view = pid === undefined ? undefined : await systemProcessTable().view(pid);
  return view?.state === 'dead' ? undefined : view;
}

/**
 * The limit only ends a test that hangs. It is long, because a busy machine may need many seconds to start a process.
 */
export async function eventually(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
  if (!(await becomes(condition, 60_000))) throw new Error(`Waited 60 s for ${what}.`);
}
