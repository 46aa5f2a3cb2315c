/**
 * Starts the command of this process again, in another way, and stands in for it: same terminal, same signals, same
 * exit code.
 */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { lendPorts } from '../../drivers/networks/outer-ports.ts';
import type { CommandAgain } from './command.ts';

const passedOn = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** What a shell reports for a process that a signal ended. */
const signalExit = 128;

/** A corrected command. The process inside the namespaces sends it out, since it may need another driver. */
export interface Restart {
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

export async function runAgain(host: NodeJS.Process, how: CommandAgain): Promise<number> {
  const { exitCode, restart } = await standIn(host, how, host.argv.slice(2));
  if (restart === undefined) return exitCode;
  return (await standIn(host, { wrap: (argv) => argv, environment: restart.environment }, restart.words)).exitCode;
}

function standIn(
  host: NodeJS.Process,
  { wrap, environment }: CommandAgain,
  words: readonly string[],
): Promise<{ exitCode: number; restart: Restart | undefined }> {
  const [program = '', ...args] = wrap([host.execPath, ...host.execArgv, host.argv[1] ?? '', ...words]);
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      env: { ...host.env, ...environment },
    });
    lendPorts(child);
    let restart: Restart | undefined;
    let isInterrupted = false;
    child.on('message', (message) => {
      restart ??= (message as { restartHarness?: Restart } | null)?.restartHarness;
    });
    const listeners = passedOn.map((name) => {
      // From a terminal the other process gets the signal as well. It knows that one Ctrl-C can arrive twice.
      const listener = (): void => {
        isInterrupted = true;
        child.kill(name);
      };
      host.on(name, listener);
      return () => host.off(name, listener);
    });
    const settle = (then: () => void): void => {
      for (const stop of listeners) stop();
      then();
    };
    child.on('error', (error) => settle(() => reject(error)));
    child.on('exit', (code, signal) => {
      const exitCode = code ?? signalExit + (signal === null ? 0 : constants.signals[signal]);
      // Its last message may arrive in the same turn of the event loop.
      setImmediate(settle, () => resolve({ exitCode, restart: isInterrupted ? undefined : restart }));
    });
  });
}
