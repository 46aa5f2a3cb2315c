/** `--recheck` of an exploration, whose log tells which doubts are older than its trials. */
import type { Exploration, Rechecked } from '../../../core/evidence/exploration.ts';
import { type Recheck, resultsOfRecheck } from '../earlier/index.ts';
import { entriesOf, type Log } from './log.ts';

export { type Recheck, widening } from '../earlier/index.ts';

/** Those that a lane has had before its trials, and not in them. */
function doubtsOfLearning(lane: Log): readonly string[] {
  const at = lane.findIndex(({ is }) => is === 'planned');
  const textsIn = (log: Log): readonly string[] => entriesOf(log, 'doubt').map(({ text }) => text);
  return textsIn(lane.slice(0, at)).filter((text) => !textsIn(lane.slice(at)).includes(text));
}

/** `lane`: the log of the first lane of `now`. */
export const recheckedIn = (now: Exploration, recheck: Recheck, lane: Log = []): readonly Rechecked[] =>
  resultsOfRecheck(now, recheck, doubtsOfLearning(lane));
