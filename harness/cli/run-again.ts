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

export function runAgain(host: NodeJS.Process, { wrap, environment }: CommandAgain): Promise<number> {
  const [program = '', ...args] = wrap([host.execPath, ...host.execArgv, ...host.argv.slice(1)]);
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      env: { ...host.env, ...environment },
    });
    lendPorts(child);
    const listeners = passedOn.map((name) => {
      // From a terminal the other process gets the signal as well. It knows that one Ctrl-C can arrive twice.
      const listener = (): void => void child.kill(name);
      host.on(name, listener);
      return () => host.off(name, listener);
    });
    const settle = (then: () => void): void => {
      for (const stop of listeners) stop();
      then();
    };
    child.on('error', (error) => settle(() => reject(error)));
    child.on('exit', (code, signal) =>
      settle(() => resolve(code ?? signalExit + (signal === null ? 0 : constants.signals[signal]))),
    );
  });
}
