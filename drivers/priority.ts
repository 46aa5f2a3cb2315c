/**
 * Gives nodes a lower priority than the harness. The harness forwards every request and measures every duration. On a
 * busy machine it would otherwise wait for the CPU behind all nodes, and its own delay would look like slowness of the
 * nodes.
 */
import { readFile, writeFile } from 'node:fs/promises';
import os from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Nodes get the harness's niceness plus this. When both are busy, a node gets about a third of the harness's CPU time.
 */
const addedNiceness = 5;
const highestNiceness = 19;
/** The weight that the kernel gives a process of niceness 5. At niceness 0 the weight is 1024. */
export const weightOfNodes = 335;

/** Linux lets ordinary users change the niceness of one session every tenth of a second. */
const retryAfterMs = 110;
const attemptsMax = 50;

/** Never rejects. It changes nothing if the process is gone or the system has no priorities. */
export async function lowerPriority(pid: number, by = addedNiceness): Promise<void> {
  try {
    os.setPriority(pid, Math.min(highestNiceness, os.getPriority() + by));
  } catch {
    return;
  }
  // Linux may share the CPU between sessions first (autogroup). A process's niceness then counts only within its
  // session, so the niceness of the session itself must be raised, too.
  const session = await readFile('/proc/self/autogroup', 'utf8').catch(() => undefined);
  if (session === undefined) return;
  const niceness = String(Math.min(highestNiceness, sessionNiceness(session, os.getPriority()) + by));
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const errorCode = await writeFile(`/proc/${pid}/autogroup`, niceness).then(
      () => undefined,
      (error: NodeJS.ErrnoException) => error.code,
    );
    if (errorCode !== 'EAGAIN') return;
    await sleep(retryAfterMs);
  }
}

/**
 * The niceness that counts between a process and other sessions. `session` is the text of the process's `autogroup`
 * file. The file is empty for the session that was there from boot, as in some containers and build machines. Then the
 * process's own niceness counts.
 */
export function sessionNiceness(session: string, ownNiceness: number): number {
  return Number(/ nice (-?\d+)/.exec(session)?.[1] ?? ownNiceness);
}
