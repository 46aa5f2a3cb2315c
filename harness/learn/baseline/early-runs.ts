/**
 * Makes the baseline runs of a single journey during the watch for background jobs, and not after it. Those runs must
 * all send the same requests and change the same columns. Then no slow job and no late work has come among them, so
 * their time counts as watched. Otherwise the watch takes a whole horizon, and the runs are made again after it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Change } from '../../../checkers/effects/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import { carriesId, rowOf, Unrepeatable } from '../instance/index.ts';
import { baselineRuns, makeBaselineRuns, onlyReads } from './baseline.ts';
import type { CleanRun, FaultFreeRuns, LearningContext, RunMode } from './clean-run.ts';
import { recoverFrom } from './recovery.ts';
import type { Surveyed } from './survey.ts';
import { isUnknown, mayHaveLateWork, type Watched, watchHorizon } from './watch.ts';

interface Early {
  readonly made: readonly { readonly run: CleanRun; readonly mode: RunMode }[];
  /** Absent: they have failed, or differ. */
  readonly runs?: FaultFreeRuns;
  /** What has changed since the last whole run, and before the watch. It has the rows of a failed run too. */
  readonly forgotten: readonly Change[];
}

/** `early`: the runs of the only journey, if they count. */
export async function watchBesideRuns(
  context: LearningContext,
  warm: readonly Surveyed[],
): Promise<{ readonly watched: Watched; readonly early?: FaultFreeRuns }> {
  const { instance, changeLog, masks, scope } = context;
  const { activity, horizonMs } = instance.system.settler;
  const [only, second] = warm;
  const beganAt = activity.changedAt;
  const { made, runs, forgotten }: Early =
    only && !second && isWorthTrying(context, only.warmUp)
      ? await runEarly(context, only)
      : { made: [], forgotten: [] };
  // Work that comes sooner than the runs took may have hidden in each of them. That of the last one must show.
  const runsMs = msOf(activity.changedAt - beganAt);
  const watchedMs = runs === undefined ? 0 : Math.max(0, Math.min(runsMs, horizonMs - runsMs));
  scope?.onSurveyed?.(warm, false, watchedMs);
  // Late work belongs to the warm-up.
  instance.names.run = 'warm-up';
  const all = made.map(({ run }) => run);
  const watched = await watchHorizon(context, [...warm.map(({ warmUp }) => warmUp), ...all], { runsMs, watchedMs });
  instance.names.run = undefined;
  // A job that is as quick as a run is in each of them, and only the watch has shown what it is.
  const hasNoise = ({ seams, changes }: CleanRun): boolean =>
    seams.some(({ record, isPoll }) => !isPoll && record !== undefined && activity.background.mayInclude(record)) ||
    !isDeepStrictEqual(changeLog.noise.without(changes), changes);
  if (runs === undefined || watched.hasLateWork || all.some(hasNoise)) {
    if (made.length > 0) instance.system.lines?.forget();
    // Late work makes runs differ, and all of it may have come before the watch began.
    const hasLateWork =
      watched.hasLateWork ||
      masks.effectsOf(changeLog.noise.without(forgotten)).length > 0 ||
      (only !== undefined && all.some((run, at) => hasWorkOf([only.warmUp, ...all.slice(0, at)], run)));
    return { watched: { ...watched, hasLateWork } };
  }
  for (const { run, mode } of made) context.onRun?.(runs.name, run, mode);
  return { watched, early: runs };
}

/** Has something happened during `run` to a row of an earlier customer, or in the name of one? */
function hasWorkOf(earlier: readonly CleanRun[], run: CleanRun): boolean {
  const ids = earlier.flatMap(({ visit }) => [...visit.ids.values()]);
  const added = earlier.flatMap(({ changes }) => changes.filter((one) => one.is === 'added' && carriesId(one)));
  const rows = new Set(added.map(rowOf));
  return run.changes.some((change) =>
    change.is === 'added'
      ? change.cells.values().some((value) => ids.some((id) => value.includes(id)))
      : rows.has(rowOf(change)),
  );
}

/**
 * Runs that are made in vain cost their time, and those that outlast the horizon save none. Where no request shows it,
 * the late work of several customers could pass for a heartbeat.
 */
const isWorthTrying = (context: LearningContext, warmUp: CleanRun): boolean =>
  baselineRuns * warmUp.ms < context.instance.system.settler.horizonMs &&
  !context.instance.system.state.sqlite?.names().length &&
  warmUp.seams.every(({ view }) => view !== undefined) &&
  !(warmUp.visit.actors || warmUp.visit.failedExit || warmUp.wentOn) &&
  !(onlyReads(warmUp, context.masks) || mayHaveLateWork(context, warmUp));

async function runEarly(context: LearningContext, journey: Surveyed): Promise<Early> {
  const { plane, settler } = context.instance.system;
  const { background } = settler.activity;
  const made: Early['made'][number][] = [];
  /** Of each run, what it has sent and changed. */
  const outlines = [new Set<string>()];
  const stop = plane.onTraffic((record) => {
    if (record.from === clients || !isUnknown(record, background)) return;
    // A connection's heartbeat or an empty fetch is background by its protocol, and leaves nothing in a run.
    if (record.purpose === 'idle') background.addRare([record]);
    else outlines.at(-1)?.add(background.keyOf(record));
  });
  const onRun: LearningContext['onRun'] = (_name, run, mode) => {
    made.push({ run, mode });
    for (const { table, is, cells } of run.changes) outlines.at(-1)?.add([table, is, ...cells.keys()].join());
    if (run.visit.failedExit || !isDeepStrictEqual(outlines.at(-1), outlines[0]))
      throw new Unrepeatable(`the early runs of ${journey.name} differ`);
    outlines.push(new Set());
  };
  const forgotten: Change[] = [];
  const { onVisit: _, ...unheard } = context;
  const own: LearningContext = { ...unheard, onRun, onForgotten: (changes) => void forgotten.push(...changes) };
  try {
    const runs = await makeBaselineRuns(own, journey, false);
    return {
      made,
      forgotten,
      ...(outlines.length === made.length + 1 && outlines.at(-1)?.size === 0 && runs && { runs }),
    };
  } catch (error) {
    // If the journey is to blame, it fails again after the watch.
    await recoverFrom(own, error);
    return { made, forgotten };
  } finally {
    stop();
  }
}
