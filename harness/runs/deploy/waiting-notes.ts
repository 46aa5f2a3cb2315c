/** A node may need a minute to start. Meanwhile the user learns which one it is, and what it printed last. */
import type { Driver } from '../../../drivers/index.ts';
import { collectLog, lastLogLines } from './logs.ts';

/** Most nodes are ready before the first note. */
const firstAfterMs = 3000;
const everyMs = 10_000;
const longestLine = 200;

export interface WaitingNotes {
  readonly driver: Pick<Driver, 'collectLog'>;
  readonly runDirectory: string;
  readonly note: (message: string) => void;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** Until `signal` aborts. `waiting`: the nodes that are not ready, each with the reason. */
export async function noteWaiting(
  waiting: () => ReadonlyMap<string, string>,
  { driver, runDirectory, note, sleep }: WaitingNotes,
  signal: AbortSignal,
): Promise<void> {
  for (let pauseMs = firstAfterMs; ; pauseMs = everyMs) {
    await sleep(pauseMs, signal).catch(() => undefined);
    if (!signal.aborted) await Promise.all([...waiting().keys()].map((node) => collectLog(driver, node)));
    if (signal.aborted) return;
    for (const [node, reason] of waiting()) {
      const line = lastLogLines(runDirectory, node).at(-1)?.line.slice(0, longestLine);
      note(
        `waiting for ${node} to start (${reason}); ${line === undefined ? 'it has printed nothing' : `its last line: ${line}`}`,
      );
    }
  }
}
