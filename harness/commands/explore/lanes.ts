/** The logs of the further lanes of an exploration, as its first lane joins them. */
import { type Log, type OtherLane, readJournal, seenFrom, type WiredExploration } from '../../trials/index.ts';

type Recorder = WiredExploration['recorder'];

async function logOf({ run, beganAfterMs }: OtherLane, first: Log): Promise<Log> {
  const journal = await readJournal(run).catch(() => undefined);
  return seenFrom(first, journal?.log ?? [], beganAfterMs);
}

export async function logsSoFar(lanes: readonly OtherLane[], first: Log): Promise<Log> {
  const logs = await Promise.all(lanes.map((lane) => logOf(lane, first)));
  return logs.filter((log) => log.some(({ is }) => is === 'planned')).flat();
}

/** A lane that broke off may have found something, also in a trial that is not required. */
export async function finalLogs(lanes: readonly OtherLane[], recorder: Recorder): Promise<Log> {
  const logs: Log[] = [];
  for (const lane of lanes) {
    const log = await logOf(lane, recorder.log);
    if (!log.some(({ is }) => is === 'ended'))
      recorder.doubt(`lane ${lane.index} ended without a verdict: ${lane.lastLine()}`);
    logs.push(log);
  }
  return logs.flat();
}
