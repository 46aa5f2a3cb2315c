/** Hands the fault-free runs of a journey to the sight test. */
import { type Sight, testSight } from '../sight/index.ts';
import { type Learned, looksOf } from './baseline.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';

export function sightOf(
  { instance, changeLog, masks, rulings }: LearningContext,
  learned: Learned,
  [run, ...others]: readonly CleanRun[],
): Sight {
  const { state } = instance.system;
  const { tables, unread } = changeLog.latest;
  const leftOut = state.notCompared?.() ?? [];
  const trace = {
    journey: learned.name,
    baseline: learned,
    seams: learned.seams,
    looks: run === undefined ? [] : looksOf(run),
    invalidations: learned.invalidations ?? [],
    others: others.map((other) => [...other.path.flatMap((look) => look.changes), ...other.changes]),
    stores: {
      roles: state.stores.filter((role) => !unread.some(({ name }) => name === role)),
      tables: [...tables, ...unread].map(({ name }) => name),
      idle: [...changeLog.noise.reasons.keys(), ...leftOut.flatMap(({ name, isCache }) => (isCache ? [] : name))],
    },
  };
  return testSight(trace, masks, rulings);
}
