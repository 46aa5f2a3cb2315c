/** Hands the fault-free runs of a journey to the sight test. */
import { type Baseline, type SeenSeam, type Sight, testSight } from '../../logic/index.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';

export function sightOf(
  { instance, changeLog, masks, rulings }: LearningContext,
  learned: Baseline & { readonly name: string; readonly seams: readonly SeenSeam[] },
  [run, ...others]: readonly CleanRun[],
): Sight {
  const { state } = instance.system;
  const { path = [], earlier = [], changes = [] } = run ?? {};
  const atStepEnds = [...earlier.slice(1), changes].map((ended, step) => ({ changes: ended, step }));
  const { tables, unread } = changeLog.latest;
  const leftOut = state.notCompared?.() ?? [];
  const trace = {
    journey: learned.name,
    baseline: learned,
    seams: learned.seams,
    looks: [...path, ...atStepEnds].sort((a, b) => a.step - b.step),
    others: others.map((other) => [...other.path.flatMap((look) => look.changes), ...other.changes]),
    stores: {
      roles: state.stores.filter((role) => !unread.some(({ name }) => name === role)),
      tables: [...tables, ...unread].map(({ name }) => name),
      idle: [...changeLog.idle.reasons.keys(), ...leftOut.flatMap(({ name, isCache }) => (isCache ? [] : name))],
    },
  };
  return testSight(trace, masks, rulings);
}
