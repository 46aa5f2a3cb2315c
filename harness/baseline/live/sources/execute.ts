/** Runs a user's program in a process group of its own. */
import { spawn } from 'node:child_process';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';

export interface Execution {
  /** The file for its output. */
  readonly log: string;
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  /** What counts towards the deadline. Default: all time. */
  readonly elapsedMs?: () => number;
  /** It has nothing more to do, and is asked to end. */
  readonly mayBeEnded?: () => boolean;
  readonly variables?: Readonly<Record<string, string>>;
}

export interface Executed {
  readonly isSuccess: boolean;
  /** Its exit code, the name of a signal, or `deadline` if the harness has ended it. */
  readonly exit: string;
  /** Such as `ended with 3`. */
  readonly how: string;
  /** The end of what it printed, without empty lines. */
  readonly lastLines: readonly string[];
}

const tailBytes = 8000;
const pollMs = 100;
/** For a browser to remove its profile. */
const graceMs = 1500;

/** Nothing of its process group is left when this resolves. */
export function execute(
  [program = '', ...args]: readonly string[],
  { log: file, signal, deadlineMs, elapsedMs, mayBeEnded, variables }: Execution,
): Promise<Executed> {
  const log = openSync(file, 'a+');
  const earlierBytes = fstatSync(log).size;
  const env = { ...process.env, ...variables };
  const child = spawn(program, args, { stdio: ['ignore', log, log], detached: true, env });
  const send = (name: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, name);
    } catch {
      // The group is empty already.
    }
  };
  const kill = (): void => send('SIGKILL');
  const beganAt = performance.now();
  let askedAt: number | undefined;
  let isOverdue = false;
  const timer = setInterval(() => {
    const now = performance.now();
    isOverdue = (elapsedMs?.() ?? now - beganAt) >= deadlineMs;
    if (isOverdue || now - (askedAt ?? now) > graceMs) kill();
    else if (askedAt === undefined && mayBeEnded?.() === true) {
      askedAt = now;
      send('SIGTERM');
    }
  }, pollMs);
  signal.addEventListener('abort', kill);
  return new Promise<Executed>((resolve) => {
    const end = (exit: string, how: string): void =>
      resolve({
        isSuccess: exit === '0' && askedAt === undefined,
        exit,
        how,
        lastLines: linesBehind(log, earlierBytes),
      });
    child.on('error', ({ message }) => end('error', `could not start (${message}), and so ended`));
    child.on('exit', (code, killedBy) => {
      if (code === null && isOverdue) end('deadline', `was ended after ${deadlineMs / 1000} s`);
      else end(String(code ?? killedBy), `ended with ${code ?? killedBy}`);
    });
  }).finally(() => {
    clearInterval(timer);
    signal.removeEventListener('abort', kill);
    kill();
    closeSync(log);
  });
}

function linesBehind(descriptor: number, offset: number): readonly string[] {
  const { size } = fstatSync(descriptor);
  const tail = Buffer.alloc(Math.max(0, Math.min(tailBytes, size - offset)));
  readSync(descriptor, tail, 0, tail.length, size - tail.length);
  const lines = stripVTControlCharacters(tail.toString()).split(/[\r\n]/);
  // A line that is cut may begin within a secret, which could then not be masked.
  if (size - offset > tailBytes) lines.shift();
  return lines.map((line) => line.trim()).filter(Boolean);
}
