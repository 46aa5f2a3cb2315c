/** Brings an exploration that an earlier version has stored up to date. The file stays as it is. */
import type { Exploration, Trial } from '../../../core/evidence/exploration.ts';

/** Before there was `leftOutBy`, only these words told it. They are part of the format, and never change. */
const earlierWords: ReadonlyMap<unknown, NonNullable<Trial['leftOutBy']>> = new Map([
  ['it belongs to another shard', 'shard'],
  ['left out by --only', 'flag'],
  ['left out by --skip', 'flag'],
  ['left out without --crash-points', 'flag'],
]);

export function migratedExploration(stored: Exploration): Exploration {
  const trials = stored.trials.map((trial) => {
    const leftOutBy = trial.leftOutBy ?? earlierWords.get(trial.why);
    return leftOutBy === undefined ? trial : { ...trial, leftOutBy };
  });
  return { ...stored, trials };
}
