/** Runs a user's program in a process group of its own. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

export interface Execution {
  /** The file for its output. */
  readonly log: string;
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  readonly variables?: Readonly<Record<string, string>>;
}

export interface Executed {
  readonly isSuccess: boolean;
  /** Such as `ended with 3`. */
  readonly how: string;
}

/** Nothing of its process group is left when this resolves. */
export function execute(
  [program = '', ...args]: readonly string[],
  { log: file, signal, deadlineMs, variables }: Execution,
): Promise<Executed> {
  const log = openSync(file, 'a');
  const env = { ...process.env, ...variables };
  const child = spawn(program, args, { stdio: ['ignore', log, log], detached: true, env });
  closeSync(log);
  const kill = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The group is empty already.
    }
  };
  const timer = setTimeout(kill, deadlineMs);
  signal.addEventListener('abort', kill);
  return new Promise<Executed>((resolve) => {
    child.on('error', ({ message }) =>
      resolve({ isSuccess: false, how: `could not start (${message}), and so ended` }),
    );
    child.on('exit', (code) =>
      resolve({
        isSuccess: code === 0,
        how: code === null ? `was ended after ${deadlineMs / 1000} s` : `ended with ${code}`,
      }),
    );
  }).finally(() => {
    clearTimeout(timer);
    signal.removeEventListener('abort', kill);
    kill();
  });
}
