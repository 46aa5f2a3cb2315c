/** Writes the trials of a load into the log, with the groups that they may form. */

import type { Learned } from '../../../../learn/index.ts';
import {
  changedSince,
  endsNode,
  gating,
  type PlannedTrial,
  type SeamFinder,
  seamFinder,
} from '../../../../plan/index.ts';
import { entriesOf, estimateIn, type Sort } from '../../../verdict/index.ts';
import { type AttemptContext, groupKeyOf } from '../../attempt/index.ts';
import type { Lane } from '../lane.ts';
import { limitsOf, spareLeastMs } from '../limits.ts';
import type { Load, Rehearsal } from '../load.ts';
import { obstacleToLanes } from '../scope.ts';
import { questionsOnUnsteadyWrites } from '../unsteady-seams.ts';

function sortOf({ load, planned }: PlannedTrial): Sort {
  const last = planned.at(-1);
  // A race has no failure of its own. Like a loss, it ends no node.
  if (load !== undefined || last === undefined) return load ?? 'loss';
  return last.kind.failure.name === 'pause-leader' ? 'pause' : endsNode(last.kind) ? 'kill' : 'loss';
}

export function planLoad(lane: Lane, load: Load, context: AttemptContext, rehearsed: Rehearsal): void {
  const { instances, recorder, planner, options } = lane;
  const { owners, writes, size } = rehearsed;
  const journeyOf = (name: string): Learned => instances.journeys.find((one) => one.name === name) as Learned;
  planner.sortOf = sortOf;
  planner.groupOf = (trial) => {
    // A trial with a known finding would only spoil its group.
    if (!owners || !writes || load.intervalMs || options.isKnownAt?.(trial.name)) return undefined;
    const key = groupKeyOf(context, trial, journeyOf(trial.journey), owners);
    return key === undefined ? undefined : { key, size };
  };
  if (load.stormLanes) recorder.add({ is: 'storm lanes', lanes: load.stormLanes });
  const trials = load.plan(context, rehearsed);
  // Each copy may have seen other periodic jobs.
  lane.commonTrials = trials.flatMap(({ name, job }) => (job ? [] : name));
  // A load can aim at an unsteady write only by its customer's id.
  const isUntried = ({ planned: [first], ...trial }: PlannedTrial): boolean =>
    first !== undefined &&
    (first.seam.occurrence > 1 || !owners?.haveIds(first.seam)) &&
    load.isChosen(trial, first.kind.name);
  for (const learned of instances.journeys) recorder.ask(questionsOnUnsteadyWrites(learned, context, isUntried));
  const { earlier, others } = options;
  if (entriesOf(recorder.log, 'learned')[0]?.change === undefined)
    planner.add(trials, earlier && changedSince(earlier, (journey) => journeyOf(journey).seams));
  else {
    planner.spareUntilMs = Math.max(limitsOf(options).spareMs, options.lane ? 0 : recorder.nowMs + spareLeastMs);
    planner.add(gated(trials, instances.journeys), ({ isOfChange }) => isOfChange === true);
  }
  others?.offer({
    isGuess: false,
    leftMs() {
      const { leftMs, stormsMs, soakMs, stormLanes } = estimateIn(recorder.log);
      const ofFirstLaneMs = soakMs + (stormLanes.includes(others.count + 1) ? 0 : stormsMs);
      return Math.min(leftMs - ofFirstLaneMs, others.count * context.timeLeftMs());
    },
    // A lane rehearses too.
    runsMs: 4 * instances.journeys.reduce((sum, { runMs }) => sum + runMs, 0),
    obstacle: obstacleToLanes(context.instance.system),
  });
}

/** A storm is touched by a change if a request to its callee is. */
function gated(trials: readonly PlannedTrial[], journeys: readonly Learned[]): readonly PlannedTrial[] {
  const ofTrial = seamFinder(journeys.map(({ name, seams, unsteady }) => ({ name, seams: [...seams, ...unsteady] })));
  const find: SeamFinder = (journey, seam) => {
    if (seam.request !== '') return ofTrial(journey, seam);
    const calls = journeys.flatMap(({ seams }) => seams).filter(({ to }) => to === seam.to);
    return calls.find(({ change }) => change === 'touched') ?? calls[0];
  };
  return gating(trials, find);
}
