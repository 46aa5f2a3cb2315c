/** A trial ends once its state looks right. After the last one, this waits for what changes later. */
import { brokenInWords } from '../../../../core/evidence/explored/invariants.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { formatDuration } from '../../../config/index.ts';
import type { Breakage } from '../../../learn/index.ts';
import { lookPauseMs } from '../../../runs/index.ts';
import { entriesOf, horizonMsIn, servedAfterFaultsMs, standingIn, watchMsIn } from '../../verdict/index.ts';
import {
  type AttemptContext,
  allBrokenSince,
  readLateChanges,
  recordLateEnds,
  seePeriod,
  type Task,
} from '../attempt/index.ts';
import { claimAfter } from '../record/index.ts';
import { controlled } from './controls.ts';
import type { Lane } from './lane.ts';
import { makeAndProbe, probeSuspects } from './suspects.ts';

/** Each journey runs once more without faults, to show that its fault-free state is final too. */
export async function* awaitHorizon(lane: Lane): Task {
  const { instances, recorder } = lane;
  const journeys = instances.journeys.filter(({ race }) => race === undefined);
  yield* probeSuspects(lane, journeys);
  const context = await instances.open();
  const { settler, signal } = context.instance.system;
  const sinceMs =
    servedAfterFaultsMs(
      recorder.log,
      journeys.map(({ name }) => name),
      (trial) => lane.options.isTaken?.(claimAfter(trial, true)) === true,
    ) ?? recorder.nowMs;
  await recorder.timesheet.during('horizon', () => settler.outlastTimers(nsOf(sinceMs), signal));
  await outlastPeriod(context, sinceMs);
  const busy = await context.instance.settle();
  if (busy?.kind === 'node-down') recorder.doubt(`in the end, a service was down: ${busy.text}`, 'any trial');
  await readLateChanges(context);
  await lane.unserved.afterWatch(lane);
  await recordLateEnds(context);
  const broken = await allBrokenSince(context, context.changeLog.first);
  yield* checkAgain(lane, context);
  for (const one of broken) doubtUnlessFound(lane, one);
  const [learned] = journeys;
  if (learned === undefined || !context.source.checksEverything) return;
  // Built-in checkers and `checkAll` look at every earlier trial too, also where no store can be read.
  const { finding } = yield* controlled(lane, { purpose: 'control', learned, retries: true });
  if (finding?.hasFailedCheck !== true) return;
  recorder.doubt(`a late change that no trial explains: ${finding.summary}`, 'any trial');
  yield 'reset';
}

/** A row may have come between two trials, or have no id that leads to one. */
function doubtUnlessFound({ recorder }: Lane, { failedCheck, brokenRows: [row] }: Breakage): void {
  const harms = entriesOf(recorder.log, 'crowded').flatMap((crowd) => crowd.harms);
  const isFound = [...standingIn(recorder.log), ...harms].some(({ ending }) =>
    ending.invariants?.map(brokenInWords).includes(failedCheck),
  );
  if (!isFound) recorder.doubt(`in the end, ${failedCheck} by ${row}, which no trial explains`, 'any trial');
}

/** The wait itself may show a slower job, or that a period was guessed wrong. */
async function outlastPeriod(context: AttemptContext, sinceMs: number): Promise<void> {
  const { instance, recorder } = context;
  const { clock, signal } = instance.system;
  for (;;) {
    seePeriod(context);
    const watchMs = watchMsIn(recorder.log);
    const leftMs = sinceMs + watchMs - recorder.nowMs;
    if (leftMs <= 0 || watchMs === horizonMsIn(recorder.log)) return;
    const text = `waiting ${formatDuration(1000 * Math.ceil(leftMs / 1000))} more for the next run of a slow background job, which may still repeat an effect`;
    recorder.announce({ name: 'slow background job', text });
    await recorder.timesheet.during('horizon', () => clock.sleep(Math.min(leftMs, lookPauseMs.whenCalm), signal));
  }
}

/** Repeats the first attempt whose check held, and does no longer. Only a check sees state that is not read. */
async function* checkAgain(lane: Lane, { heldChecks }: AttemptContext): Task {
  for (const [attempt, ask] of heldChecks) {
    const check = await ask();
    if (check.is === 'held') continue;
    const { trial } = attempt;
    const again = trial && (yield* makeAndProbe(lane, { ...attempt, trial, mode: 'watched' }));
    if (again?.finding?.hasFailedCheck !== true)
      lane.recorder.doubt(
        `the check of ${trial?.name ?? attempt.learned.name} passed at first, but not in the end: ${check.message}`,
        trial ? [trial.name] : 'any trial',
      );
    return;
  }
}
