/** `harness test --live`: shows the run in a browser while it is under way, and its report when it has ended. */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { createRunsDirectory } from '../../runs/index.ts';
import type { CommandContext } from '../command.ts';
import { startServer } from './start.ts';

/** A page that asked this recently is still open. */
const openMs = 5_000;
/** It gets this much time to fetch the report before the command ends. */
const patienceMs = 10_000;
const pollMs = 100;

/** Resolves with what `run` resolves with, once an open page has the report. */
export async function withLivePage(
  runsDirectory: string,
  { io, registry }: CommandContext,
  run: () => Promise<number>,
): Promise<number> {
  createRunsDirectory(runsDirectory);
  const server = await startServer(runsDirectory, undefined, registry);
  io.stderr(`live: ${server.url}\n`);
  if (io.isTty) openBrowser(server.url);
  try {
    const exitCode = await run();
    const untilMs = Date.now() + patienceMs;
    const isOpen = (): boolean => Date.now() - (server.askedAtMs() ?? 0) < openMs;
    while (isOpen() && !server.hasServedReport() && !io.signal.aborted && Date.now() < untilMs) await sleep(pollMs);
    return exitCode;
  } finally {
    await server.close();
  }
}

/** On a machine without a browser nothing happens. The address is printed anyway. */
function openBrowser(url: string): void {
  const program = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(program, [url], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
