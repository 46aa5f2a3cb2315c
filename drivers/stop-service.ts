/**
 * Stops a service as an engine stops its container: only the main process gets the signal. The workers of Celery or of
 * a Node.js cluster would die of it, while their parent means to let them finish.
 */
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

/** A shell without a `trap` for the signal. Shells catch SIGINT by themselves, so a trap for that can't be seen. */
function isDeafShell(pid: number, signal: NodeJS.Signals): boolean {
  if (!/^(?:ba|da|a)?sh\n$/.test(readIfThere(`/proc/${pid}/comm`) ?? '')) return false;
  // proc(5): field 34 has a bit for each signal that the process catches.
  const caught = BigInt(statFieldsOf(pid)?.[31] ?? 0);
  return signal === 'SIGINT' || (caught & (1n << BigInt(constants.signals[signal] - 1))) === 0n;
}
