/** One run of a journey without faults, until its work is done. */

import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { ToldStep } from '../../../load/index.ts';
import { compileMs, isBrokenStep, learningCalmMs } from '../../../run/index.ts';
import {
  type Change,
  type Masks,
  type Rulings,
  repeatsRead,
  type SeenSeam,
  stepInWords,
  withNames,
} from '../../logic/index.ts';
import type { JourneySource, Reads, Visit } from '../sources/index.ts';
import { type ChangeLog, type Instance, isUnrepeatable, Unrepeatable } from '../system/index.ts';
import type { Lateness } from './lateness.ts';
import { lookAfterEachWrite } from './path.ts';
import type { Scope } from './scope.ts';

export interface LearningContext {
  readonly instance: Instance;
  readonly changeLog: ChangeLog<unknown>;
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly source?: Pick<JourneySource, 'checksEverything'>;
  readonly scope?: Scope | undefined;
  /** Gets each visit, as soon as that has ended. */
  onVisit?(visit: Visit, mode: RunMode): void;
  /** Gets each whole run. It may throw `Unrepeatable`. */
  onRun?(name: string, run: CleanRun, mode: RunMode): void;
  /** No card will be declined, so that needs no baseline. */
  readonly isForLoad?: true;
}

/**
 * `paced`: with a pause before each step, which leaves no abandoned order behind, as a stop would. `traced`: paced, and
 * with a look after each write.
 */
export type RunMode = 'cold' | 'plain' | 'paced' | 'traced';

export interface CleanRun {
  readonly visit: Visit;
  readonly ms: number;
  /** Something changed after the system had become quiet. */
  readonly wentOn: boolean;
  readonly seams: readonly SeenSeam[];
  /** Those that a declined payment has caused. Absent: none was declined. */
  readonly ofDecline?: readonly SeenSeam[];
  readonly changes: readonly Change[];
  /** Before each step, if it was paced. */
  readonly earlier: readonly (readonly Change[])[];
  readonly readsBefore: readonly (Reads | undefined)[];
  /** After each write, if it was traced. */
  readonly path: readonly {
    readonly changes: readonly Change[];
    readonly isOfOneTransaction: boolean;
    readonly step: number;
  }[];
}

/** Is awaited before the step with this position, once the system is quiet. `changes`: of the run so far. */
export type Pause = (at: number, reads: Reads, changes: readonly Change[]) => Promise<void>;

interface Extras {
  readonly onPause?: Pause | undefined;
  /** While this holds of the seams so far, the run goes on, for a horizon at most. */
  readonly awaits?: (seams: readonly SeenSeam[]) => boolean;
  /** Other warm-ups have shown that the system stays quiet. */
  readonly isHurried?: boolean;
  /** The next run sends nothing for so long, and its caller would notice work of this one in that time. */
  readonly watchedAfterMs?: number;
}

const coldTriesMax = 4;

export const adviceOnOverlap = ({ hasOverlap }: Visit): string =>
  hasOverlap
    ? '; its steps overlap by chance, so put them into t.race({ ann: …, bob: … }), which schedules and judges them'
    : '';

const isTimedOut = ({ outcome, status }: ToldStep): boolean => outcome === 'no answer' && status === undefined;

export async function runClean(
  context: LearningContext,
  name: string,
  mode: RunMode,
  lateness?: Lateness,
  extras?: Extras,
): Promise<CleanRun> {
  const { instance } = context;
  const run = await runUntilCleanUp(context, name, mode, lateness, extras).catch(async (error: unknown) => {
    await instance.cleanUp();
    throw error;
  });
  run.visit.onDone?.();
  const ended = await instance.cleanUp();
  const visit = ended ?? run.visit;
  if (visit.isSurvey) return runClean(context, name, mode, lateness, extras);
  if (ended !== undefined) context.onVisit?.(ended, mode);
  if (ended?.mistake !== undefined) throw new Unrepeatable(`${name} fails without faults: ${ended.mistake}`);
  context.onRun?.(name, { ...run, visit }, mode);
  return { ...run, visit };
}

async function runUntilCleanUp(
  context: LearningContext,
  name: string,
  mode: RunMode,
  lateness?: Lateness,
  { onPause, awaits = () => false, isHurried = false, watchedAfterMs = 0 }: Extras = {},
): Promise<CleanRun> {
  const { instance, changeLog, masks } = context;
  const { settler, signal, clock } = instance.system;
  const beganAt = clock.now();
  const earlier: (readonly Change[])[] = [];
  const path: CleanRun['path'][number][] = [];
  let lastStep = '';
  let pausing = Promise.resolve();
  const readsBefore: (Reads | undefined)[] = [];
  const pause = async (readsSoFar?: () => Promise<Reads>): Promise<void> => {
    await settler.activity.untilQuiet(settler.horizonMs, signal, { clientsMayWait: true });
    const changes = await changeLog.read();
    const reads = await readsSoFar?.();
    if (reads !== undefined) await onPause?.(earlier.length, reads, changes);
    const by = instance.sent.author(true);
    earlier.push(changes.map((change) => ({ ...change, by })));
    readsBefore.push(reads);
  };
  const beforeStep = (step: string, readsSoFar?: () => Promise<Reads>): Promise<void> => {
    if (!repeatsRead(step, lastStep)) pausing = pausing.then(() => pause(readsSoFar));
    lastStep = step;
    return pausing;
  };
  const isPaced = mode === 'paced' || mode === 'traced';
  const { sqlite } = instance.system.state;
  let sqliteVersion = sqlite?.version();
  const look = async (isAloneOnLinks: boolean): Promise<void> => {
    const changes = await changeLog.read();
    const step = earlier.length - 1;
    path.push({ changes, step, isOfOneTransaction: isAloneOnLinks && sqlite?.version() === sqliteVersion });
    sqliteVersion = sqlite?.version();
  };
  const stopLooking = mode === 'traced' ? lookAfterEachWrite(instance, changeLog, look) : undefined;
  instance.seams.begin();
  instance.names.run = mode === 'cold' ? 'warm-up' : 'without faults';
  let visit: Visit;
  let wentOn: boolean;
  try {
    visit = await instance.visit(name, { retries: true, isFaultFree: true, ...(isPaced && { beforeStep }) });
    // A server may listen long before it has loaded the application.
    const hasPatience = (left: number): boolean =>
      left > 0 || (instance.system.mayCompile === true && msOf(clock.now() - beganAt) < compileMs.withRetries);
    for (let left = coldTriesMax - 1; mode === 'cold' && hasPatience(left) && visit.steps.some(isTimedOut); left -= 1) {
      await instance.settle();
      await instance.cleanUp();
      visit = await instance.visit(name, { retries: true, isFaultFree: true });
    }
    if (!visit.isSurvey && visit.cleanUp === undefined) context.onVisit?.(visit, mode);
    const problem = visit.isSurvey ? undefined : await problemOf(instance, visit, mode);
    if (problem !== undefined)
      throw new Unrepeatable(`${name} fails without faults: ${problem}${adviceOnOverlap(visit)}`);
    if (!visit.isSurvey) await lateness?.untilComplete(settler, async () => masks.compared(await changeLog.read()));
    await settler.waitWhile(() => awaits(instance.seams.seen), settler.horizonMs, signal);
    const { changedAt } = settler.activity;
    const mayPause = mode === 'cold' || (lateness !== undefined && lateness.goesOnAfterQuiet !== false);
    const calmMs = mayPause && !isHurried ? learningCalmMs.cold : learningCalmMs.warm;
    // A clean-up would remove what late work needs.
    await awaitCalm(instance, visit.cleanUp === undefined ? calmMs - watchedAfterMs : calmMs);
    wentOn = settler.activity.changedAt !== changedAt;
    if (lateness !== undefined && mode !== 'cold') lateness.goesOnAfterQuiet ||= wentOn;
  } finally {
    instance.names.run = undefined;
    await stopLooking?.();
  }
  if (!isPaced) sqlite?.searchAgain();
  const changes = await changeLog.take(visit.ids);
  const renumbered = changeLog.serials.renumbering(changes);
  const named = (state: readonly Change[]): readonly Change[] => withNames(state, visit.ids).map(renumbered);
  const { window } = instance.declines;
  const { seen } = instance.seams;
  return {
    visit,
    wentOn,
    ms: msOf(clock.now() - beganAt),
    seams: seen,
    ...(window && {
      ofDecline: seen.filter(({ view }) => view && view.receivedAt > window[0] && view.receivedAt < window[1]),
    }),
    changes: changes.map(renumbered),
    earlier: earlier.map(named),
    readsBefore,
    path: path.map((one) => ({ ...one, changes: named(one.changes) })),
  };
}

export async function problemOf(instance: Instance, visit: Visit, mode: RunMode): Promise<string | undefined> {
  const unsettled = await instance.settle();
  // A heartbeat or a long poll may begin with the first customer. The horizon after the warm-ups learns it.
  const busy = mode === 'cold' && unsettled?.kind !== 'node-down' ? undefined : unsettled;
  const hasFailed = visit.mistake !== undefined || visit.steps.some(isBrokenStep);
  // What follows a step that was not ok often fails only for that reason.
  const odd = hasFailed ? visit.steps.find(({ outcome }) => outcome !== 'ok') : undefined;
  const broken = visit.steps.find(isBrokenStep);
  const later = broken === undefined || broken === odd ? '' : `, and later ${stepInWords(broken)}`;
  const advice = odd && isTimedOut(odd) ? '; if it is only slow, raise --op-deadline' : '';
  const why = [visit.firstError, visit.mistake && `then ${visit.mistake}`].filter(Boolean).join('; ');
  const dead = instance.crashes.filter(({ how }) => how === 'died').map(({ node }) => node);
  return (
    instance.system.standIns.mistakes[0] ??
    (odd && `${stepInWords(odd)}${later}${why && `: ${why}`}${advice}`) ??
    visit.mistake ??
    (busy && `the system never became quiet: ${busy.text}`) ??
    (dead.length > 0 ? `${dead.join(', ')} ended` : undefined) ??
    // The warm-up of a journey with a race ends before that.
    (mode === 'cold' && visit.actors ? undefined : await awaitCheck(instance, visit))
  );
}

/** Resolves with what is wrong if the journey's check doesn't come to hold. */
export async function awaitCheck(instance: Instance, visit: Visit): Promise<string | undefined> {
  for (const wait = instance.system.settler.beginWait(); ; await instance.settle()) {
    const { seen, isHorizonOver, isOverdue } = await wait.look(() =>
      instance.seams.without(async () => visit.check?.()),
    );
    if (seen === undefined || seen.is === 'held') return undefined;
    if (seen.is === 'error' || isHorizonOver || isOverdue) return `its check says: ${seen.message}`;
    await wait.pause();
  }
}

export async function awaitCalm(instance: Instance, calmMs: number): Promise<void> {
  const { clock, settler } = instance.system;
  let seen = -1;
  for (let left = learningCalmMs.rounds; left > 0 && seen !== settler.activity.changedAt; left -= 1) {
    seen = settler.activity.changedAt;
    await clock.sleep(calmMs - msOf(clock.now() - seen));
    if ((await instance.settle()) !== undefined) return;
  }
}

/** What a failed run has left must not count as the next one's. Resolves with whether the system is fit to go on. */
export async function forgetLastRun({ instance, changeLog }: LearningContext): Promise<boolean> {
  if (instance.system.standIns.mistakes.length + instance.crashes.length > 0 || (await instance.settle())) return false;
  await awaitCalm(instance, learningCalmMs.cold);
  await changeLog.take();
  return true;
}

/** Leaves out those that fail, and adds why to `doubts`. Throws if the rest could not be judged. */
export async function withEach<Given, Made>(
  context: LearningContext,
  journeys: Iterable<Given>,
  doubts: string[],
  make: (journey: Given) => Promise<Made>,
): Promise<readonly Made[]> {
  const made: Made[] = [];
  for (const journey of journeys) {
    try {
      made.push(await make(journey));
    } catch (error) {
      if (!isUnrepeatable(error)) throw error;
      doubts.push(error.message);
      if (!(await forgetLastRun(context))) throw new Unrepeatable(doubts.join('; '));
    }
  }
  return made;
}
