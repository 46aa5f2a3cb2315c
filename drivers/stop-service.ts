/**
 * Stops a service as an engine stops its container: only the main process gets the signal. The workers of Celery or of
 * a Node.js cluster would die of it, while their parent means to let them finish.
 */
import { readdirSync } from 'node:fs';
import { constants } from 'node:os';
import type { StopPolicy } from '../core/contracts/driver.ts';
import { becomes, type ProcessGroup, send } from './process-group.ts';
import { readIfThere, statFieldsOf } from './process-table.ts';

/**
 * Resolves with whether all processes have ended within the grace period. Kills none.
 *
 * Where the image's shell would have replaced itself with the program, this machine's may stay in between, also below
 * `npm start`, and it passes no signal on. So the children of such a shell get the signal too, and so does a process
 * whose parent has ended.
 */
export async function askToStop(group: ProcessGroup, { signal, graceMs }: StopPolicy): Promise<boolean> {
  const name = signal as NodeJS.Signals;
  const signalled = new Set<number>();
  const signalMain = async (): Promise<void> => {
    const parents = new Map((await group.ofGroup()).map(({ pid, parent }) => [pid, parent]));
    const isMain = (pid: number): boolean => {
      const parent = parents.get(pid) ?? 0;
      return !parents.has(parent) || (isDeafShell(parent, name) && isMain(parent));
    };
    for (const pid of [...parents.keys()].filter((one) => !signalled.has(one) && isMain(one))) {
      signalled.add(pid);
      send(pid, name);
    }
  };
  await signalMain();
  // A paused process handles the signal before it does any more work.
  await group.signal('SIGCONT');
  return becomes(async () => {
    if ((await group.leader()) !== undefined) return false;
    await signalMain();
    return group.isGone();
  }, graceMs);
}

/** Do processes of the node live, and is none of their threads running, ready to run, or waiting for a disk? */
export async function isIdle(group: ProcessGroup): Promise<boolean> {
  const members = await group.members();
  const states = members.flatMap(({ pid }) => threadsOf(pid).map((thread) => statFieldsOf(thread)?.[0]));
  return members.length > 0 && !states.includes('R') && !states.includes('D');
}

function threadsOf(pid: number): readonly number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    // The process has just ended, or the machine has no /proc.
    return [];
  }
}

/** A launcher such as npm passes the signal on, and then ends as its child did. As PID 1 it would do the same. */
export async function isOneProgram(group: ProcessGroup): Promise<boolean> {
  return (await group.ofGroup()).filter(({ pid }) => !isDeafShell(pid, 'SIGTERM')).length === 1;
}

/**
 * The kernel gives PID 1 only the signals that it has a handler for. Processes can't imitate that, since runtimes such
 * as Node.js catch the signal and raise it again. But the kill after the grace period may come at any moment, so a
 * container can end just as this process did.
 */
export const remarkOnPid1 = (node: string, { signal, graceMs }: StopPolicy): string =>
  `${node} has no handler for ${signal}, so it ended at once; as PID 1 of a container it would ignore the signal, and be killed ${graceMs / 1000} s later in whatever it does then; add a handler, or \`init: true\``;

/** A shell without a `trap` for the signal. Shells catch SIGINT by themselves, so a trap for that can't be seen. */
function isDeafShell(pid: number, signal: NodeJS.Signals): boolean {
  if (!/^(?:ba|da|a)?sh\n$/.test(readIfThere(`/proc/${pid}/comm`) ?? '')) return false;
  // proc(5): field 34 has a bit for each signal that the process catches.
  const caught = BigInt(statFieldsOf(pid)?.[31] ?? 0);
  return signal === 'SIGINT' || (caught & (1n << BigInt(constants.signals[signal] - 1))) === 0n;
}
