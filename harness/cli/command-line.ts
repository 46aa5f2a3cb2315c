/** Runs a command line, from its arguments to its exit code, and handles signals and crashes. */
import { exitCodes } from '../config/index.ts';
import type { RunIo } from '../run/index.ts';
import type { CommandAgain } from './command.ts';
import { watchForCrashes } from './crash.ts';
import { dispatch } from './dispatch.ts';
import { describeFailure } from './failure.ts';
import { watchForInterruption } from './interruption.ts';
import { createObserver } from './observer.ts';
import { openTerminal } from './terminal.ts';

/** How long a run may take to heal its faults after an uncaught exception. */
const healDeadlineMs = 30_000;

const recoverHint = 'nodes end a few seconds later; if any are left, end them with: harness recover';

/** Runs the command in `host.argv`. Never rejects. Resolves with the exit code when all output has been written. */
export async function runCommandLine(host: NodeJS.Process): Promise<number> {
  const words = host.argv.slice(2);
  const terminal = openTerminal(host.stdout, host.stderr, host.env);
  const verbose = words.includes('--verbose') || ['1', 'true'].includes(host.env['SEAMPROOF_VERBOSE'] ?? '');
  let ownsNodes = false;
  let runDirectory: string | undefined;

  const reportError = (error: unknown): number => {
    const { text, exitCode } = describeFailure(error, { verbose, runDirectory });
    terminal.stderr(text);
    return exitCode;
  };
  const interruption = watchForInterruption({
    source: host,
    nowMs: () => performance.now(),
    onFirst: ({ signalName, exitCode }) => {
      if (!ownsNodes) host.exit(exitCode);
      terminal.stderr(
        `\n${signalName}: healing, collecting and reporting before the run ends; send the signal again to end it at once\n`,
      );
    },
    onSecond: ({ signalName, exitCode }) => {
      terminal.stderr(`\n${signalName} again: ending at once; ${recoverHint}\n`);
      host.exit(exitCode);
    },
  });
  const crashes = watchForCrashes({
    source: host,
    reportError,
    ownsNodes: () => ownsNodes,
    heal: (error) => interruption.abort(error),
    healDeadlineMs,
    onHealingTooSlow: () => terminal.stderr(`harness: healing the faults took too long; ${recoverHint}\n`),
    exit: (exitCode) => host.exit(exitCode),
  });

  const io: RunIo = {
    ...terminal,
    signal: interruption.signal,
    announceRunDirectory: (directory) => {
      runDirectory = directory;
    },
    observe: (settings, nowNs) => createObserver(terminal, settings, nowNs),
  };
  const context = {
    io,
    environment: host.env,
    workingDirectory: host.cwd(),
    onCommand: (command: { readonly ownsNodes?: true }) => {
      ownsNodes = command.ownsNodes === true;
    },
    runAgain: async (how: CommandAgain) => {
      const { runAgain } = await import('./run-again.ts');
      crashes.stop();
      interruption.stop();
      return runAgain(host, how);
    },
  };
  const exitCode = await dispatch(words, context).catch(reportError);
  crashes.stop();
  interruption.stop();
  await terminal.drain();
  return crashes.crashed() ? exitCodes.internal.code : exitCode;
}
