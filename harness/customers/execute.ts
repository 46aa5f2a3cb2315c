/** Runs a user's program in a process group of its own. */
import { spawn } from 'node:child_process';
import { lowerPriority } from '../../drivers/index.ts';
import { logMebibytesMax, Output } from './output.ts';
import { LatePoller } from './polls.ts';

export interface Execution {
  /** The file that gets its output when it has ended. */
  readonly log: string;
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  /** What counts towards the deadline. Default: all time. */
  readonly elapsedMs?: () => number;
  /** It goes on beyond its deadline for now. `elapsedMs`: see above. */
  readonly isSpared?: (elapsedMs: number) => boolean;
  /** From then on it is late, and polls more slowly among many others, as long as it `isSpared`. */
  readonly lateFromMs?: number;
  /** Such time doesn't count, and it polls more slowly even if it is alone, so that it doesn't use up its tries. */
  readonly pollsInVain?: () => boolean;
  /** It has nothing more to do, and is asked to end. */
  readonly mayBeEnded?: () => boolean;
  readonly variables?: Readonly<Record<string, string>>;
}

export interface Executed {
  readonly isSuccess: boolean;
  /** Its exit code, the name of a signal, or `deadline` or `output` if the harness has ended it. */
  readonly exit: string;
  /** Such as `ended with 3`. */
  readonly how: string;
  /** The end of what it printed, without empty lines. */
  readonly lastLines: readonly string[];
}

const pollMs = 100;
/** For a browser to remove its profile. */
const graceMs = 1500;
/** Dozens of customers would starve the harness, so each has a lower priority than the one before, down to a node's. */
const nicenessMax = 5;
let running = 0;

/** Nothing of its process group is left when this resolves. */
export function execute(
  [program = '', ...args]: readonly string[],
  {
    log,
    signal,
    deadlineMs,
    elapsedMs,
    isSpared,
    lateFromMs = Number.POSITIVE_INFINITY,
    pollsInVain,
    mayBeEnded,
    variables,
  }: Execution,
): Promise<Executed> {
  const output = new Output(log);
  const env = { ...process.env, ...variables };
  const child = spawn(program, args, { stdio: ['ignore', output.descriptor, output.descriptor], detached: true, env });
  if (running > 0 && child.pid !== undefined) void lowerPriority(child.pid, Math.min(running, nicenessMax));
  running += 1;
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
  let limitMs = deadlineMs;
  let [lookedAt, inVainMs] = [beganAt, 0];
  const poller = child.pid === undefined ? undefined : new LatePoller(child.pid);
  const timer = setInterval(() => {
    const now = performance.now();
    const isInVain = pollsInVain?.() === true;
    inVainMs += isInVain ? now - lookedAt : 0;
    lookedAt = now;
    const ms = (elapsedMs?.() ?? now - beganAt) - inVainMs;
    if (ms >= limitMs && isSpared?.(ms) === true) limitMs = 1000 * (Math.floor(ms / 1000) + 1);
    isOverdue = ms >= limitMs;
    if ((isInVain || ms >= lateFromMs) && isSpared?.(ms) === true) poller?.slowDown(now, isInVain);
    else poller?.end();
    if (isOverdue || output.isTooLong || now - (askedAt ?? now) > graceMs) kill();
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
        lastLines: output.lastLines,
      });
    child.on('error', ({ message }) => end('error', `could not start (${message}), and so ended`));
    child.on('exit', (code, killedBy) => {
      if (output.isTooLong) end('output', `printed more than the limit of ${logMebibytesMax} MiB, and was ended`);
      else if (code === null && isOverdue) end('deadline', `was ended after ${limitMs / 1000} s`);
      else end(String(code ?? killedBy), `ended with ${code ?? killedBy}`);
    });
  }).finally(() => {
    running -= 1;
    poller?.end();
    clearInterval(timer);
    signal.removeEventListener('abort', kill);
    kill();
    output.close();
  });
}
