/**
 * Carries out a command when the harness has ended without dismissing its guardian, for example because it was killed.
 *
 * The guardian is a shell that waits until a pipe from the harness closes, so it needs no CPU time meanwhile. It has a
 * session of its own, and so survives Ctrl-C and a signal to the harness's process group. It holds nothing of the
 * caller open but its working directory.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { startTimeOf } from './process-table.ts';

export interface ProcessIdentity {
  readonly pid: number;
  readonly startTime: string;
}

export interface Guardian {
  /**
   * The command will have the same process id, because it replaces the shell. Absent if the guardian could not be
   * started.
   */
  readonly process?: ProcessIdentity;
  /** Ends the guardian. Resolves once it is gone. */
  dismiss(): Promise<void>;
}

const shell = '/bin/sh';
/** `read` returns when the pipe has closed, because the harness never writes to it. */
const waitThenRun = 'read -r nothing; exec "$@" </dev/null';
/** `ps` shows this name. */
const shownName = 'seamproof-guardian';

export function startGuardian(command: readonly string[], onFailure: (reason: Error) => void): Guardian {
  const child = spawn(shell, ['-c', waitThenRun, shownName, ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  child.on('error', onFailure);
  child.unref();
  const { pid } = child;
  const startTime = pid === undefined ? undefined : startTimeOf(pid);
  return {
    ...(pid === undefined || startTime === undefined ? {} : { process: { pid, startTime } }),
    async dismiss() {
      if (pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
      child.ref();
      const exited = once(child, 'exit');
      // SIGKILL, since a guardian that is stopped would not notice a message.
      child.kill('SIGKILL');
      await exited;
    },
  };
}
