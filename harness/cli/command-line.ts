/** Runs a command line, from its arguments to its exit code, and handles signals and crashes. */

import { exitCodes } from '../config/index.ts';
import type { RunIo } from '../runs/index.ts';
import type { CommandAgain } from './command.ts';
import { watchForCrashes } from './crash.ts';
import { dispatch } from './dispatch.ts';
import { describeFailure } from './failure.ts';
import { watchForInterruption } from './interruption.ts';
import { createObserver } from './observer.ts';
import type { SecondTry } from './system/second-try.ts';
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
  let isDiscovered = false;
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

  const secondTry = async (error: unknown): Promise<SecondTry> => {
    if (!isDiscovered || interruption.signal.aborted) return { text: '' };
    return (
      import('./system/second-try.ts')
        .then(({ secondTryAfter }) => secondTryAfter(error, words, host.env, host.cwd()))
        // Advice that can't be worked out must not hide the error.
        .catch(() => ({ text: '' }))
    );
  };
  const endAfter = async (error: unknown): Promise<number> => {
    const { text, restart } = await secondTry(error);
    const exitCode = restart === undefined ? reportError(error) : exitCodes.deploy.code;
    terminal.stderr(text);
    if (restart !== undefined)
      await new Promise((sent) => host.send?.({ restartHarness: restart }, undefined, {}, sent) ?? sent(undefined));
    return exitCode;
  };

  const io: RunIo = {
    ...terminal,
    restartsAfter: async (error) => (await secondTry(error)).restart !== undefined,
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
    onDiscovery: () => {
      isDiscovered = true;
    },
    runAgain: async (how: CommandAgain) => {
      const { runAgain } = await import('./run-again.ts');
      crashes.stop();
      interruption.stop();
      return runAgain(host, how);
    },
  };
  const exitCode = await dispatch(words, context).catch(endAfter);
  crashes.stop();
  interruption.stop();
  await terminal.drain();
  return crashes.exitCode() ?? exitCode;
}
