/** What the flags mean for learning, and what its first runs mean for further lanes. */

import { withoutPart } from '../../../../checkers/effects/index.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { RunningSystem, Scope } from '../../../learn/index.ts';
import { isNamed, type SeenSeam, trialsAt } from '../../../plan/index.ts';
import type { AttemptContext } from '../attempt/index.ts';
import { expectedMsOf, type Pace } from './expected-time.ts';
import type { Lane } from './lane.ts';
import { limitsOf } from './limits.ts';

/** After its last request, a run waits for quiet and reads the stores. */
const settlingMs = 500;

const runMsOf = (seams: readonly SeenSeam[]): number => maxOf([0, ...seams.map(({ atMs }) => atMs)]) + settlingMs;

export function scopeOf({ options, planner }: Lane, { source, instance }: AttemptContext, pace: Pace): Scope {
  const { only, skip, shard, change, earlier, others } = options;
  const speaksOf = (journey: string) => (pattern: string) =>
    isNamed({ name: `${journey}: ` }, pattern) || pattern.includes(`${withoutPart(journey)}:`);
  // Shards that share trials must all have learned the same tests.
  const sharesTrials = shard !== undefined && !source.isOfShard;
  return {
    ...limitsOf(options),
    isSuite: source.areTests === true,
    preferred: source.ruled,
    isAskedFor: (journey) => only.some(speaksOf(journey)),
    isSkipped: (journey) => skip.some(speaksOf(journey)),
    learnsAll: sharesTrials,
    mayBeEmpty: source.isOfShard,
    change,
    earlier,
    onSurveyed(journeys, isEarly = false, watchedMs = 0) {
      if (options.offersGuess === false) return;
      const times = journeys.flatMap(({ name, seams }) => {
        const runMs = runMsOf(seams);
        return trialsAt(name, seams, instance.nodesOf).flatMap((trial) =>
          trial.tier === 'reduced' && planner.isLeftIn(trial)
            ? [[trial.name.slice(name.length), expectedMsOf(trial, { runMs, repeatable: [] }, pace)] as const]
            : [],
        );
      });
      const leftMs = [...new Map(times).values()].reduce((sum, ms) => sum + ms, 0);
      const { clock } = instance.system;
      const watchedFrom = clock.now();
      others?.offer({
        isGuess: true,
        isEarly,
        leftMs: () => Math.min(leftMs, options.budgetMs ?? leftMs),
        watchMs: () => (isEarly ? 0 : pace.horizonMs - watchedMs - msOf(clock.now() - watchedFrom)),
        runsMs: 2 * maxOf(journeys.map(({ seams }) => runMsOf(seams))),
        obstacle: obstacleToLanes(instance.system),
      });
    },
  };
}

export function obstacleToLanes({ state }: RunningSystem): string | undefined {
  if (state.sqlite?.isShared()) return 'all copies would write to one SQLite file';
  const [foreign] = state.foreign.keys();
  return foreign && `${foreign} may not be the run's own, and all copies would write to it`;
}
