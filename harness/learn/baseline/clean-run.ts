/** One run of a journey without faults, until its work is done: cold, plain, paced or traced. */

import { areSameState, type Change, type Rulings, repeatsRead, stepInWords } from '../../../checkers/effects/index.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { JourneySource, Reads, Visit } from '../../customers/index.ts';
import type { SeenSeam } from '../../plan/index.ts';
import { compileMs, isBrokenStep, learningCalmMs } from '../../runs/index.ts';
import { type Masks, withNames } from '../effects/index.ts';
import { type ChangeLog, carriesId, type Instance, Unrepeatable } from '../instance/index.ts';
import type { Lateness } from './lateness.ts';
import { type LookAfterWrite, lookAfterEachWrite } from './path.ts';
import type { LearningProgress } from './progress.ts';
import type { Scope } from './scope.ts';
import { awaitCalm, awaitCheck } from './waits.ts';

export interface LearningContext {
  readonly instance: Instance;
  readonly changeLog: ChangeLog<unknown>;
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly source?: Pick<JourneySource, 'checksEverything'>;
  readonly scope?: Scope | undefined;
  readonly progress?: LearningProgress;
  /** Gets each visit, as soon as that has ended. */
  onVisit?(visit: Visit, mode: RunMode): void;
  /** Gets each whole run. It may throw `Unrepeatable`. */
  onRun?(name: string, run: CleanRun, mode: RunMode): void;
  /** Gets what has changed since the last whole run, if that is dropped after a failure. */
  onForgotten?(changes: readonly Change[]): void;
  /** No card will be declined, so that needs no baseline. */
  readonly isForLoad?: true;
}

export type RunMode = 'cold' | 'plain' | 'paced' | 'traced';

export interface CleanRun {
  readonly visit: Visit;
  readonly ms: number;
  /** Something changed after the system had become quiet. */
  readonly wentOn: boolean;
  /** Of a warm-up: only the stores show that, as when a worker's writes get the responses of its idle polls. */
  readonly wentOnUnseen?: boolean;
  readonly seams: readonly SeenSeam[];
  /** Those that a declined payment has caused. Absent: none was declined. */
  readonly ofDecline?: readonly SeenSeam[];
  readonly changes: readonly Change[];
  /** Before each step, if it was paced to its end. */
  readonly earlier: readonly (readonly Change[])[];
  readonly readsBefore: readonly (Reads | undefined)[];
  /** After each write, if it was traced. */
  readonly path: readonly LookAfterWrite[];
}

export interface FaultFreeRuns {
  readonly name: string;
  readonly warmUp: CleanRun;
  readonly plain: readonly [CleanRun, ...CleanRun[]];
  readonly paced: readonly CleanRun[];
  readonly lateness: Lateness;
  /** Then the warm-up may have met the late work of another journey's. */
  readonly hasLateWork: boolean;
  readonly reads?: { readonly late?: readonly string[] } | undefined;
}

/** The last pause of a run, which then goes on at the customer's own pace. */
interface LastPause {
  /** The position of the step that follows it. */
  readonly at: number;
  /** Is awaited once the system is quiet. `changes`: of the run so far. */
  read(reads: Reads, changes: readonly Change[]): Promise<void>;
}

interface Run extends LearningContext {
  readonly name: string;
  readonly mode: RunMode;
  readonly lateness: Lateness | undefined;
}

/** What a mode has seen. `record` adds the rest. */
type Seen = Pick<CleanRun, 'visit' | 'wentOn' | 'wentOnUnseen'> &
  Partial<Pick<CleanRun, 'earlier' | 'readsBefore' | 'path'>>;

const faultFree = (mayAbandon: 'browser' | 'any') => ({ retries: true, isFaultFree: true, mayAbandon }) as const;
const coldTriesMax = 4;

export const adviceOnOverlap = ({ hasOverlap }: Visit): string =>
  hasOverlap
    ? '; its steps overlap by chance, so put them into t.race({ ann: …, bob: … }), which schedules and judges them'
    : '';

const isTimedOut = ({ outcome, status }: ToldStep): boolean => outcome === 'no answer' && status === undefined;

interface WarmUp {
  /** Others have shown that the system stays quiet. */
  readonly isHurried?: boolean;
  /** The next run sends nothing for so long, and the caller would notice work of this one in that time. */
  readonly watchedAfterMs?: number;
  /** Of `visitCold`. */
  readonly early?: Visit | undefined;
}

/** The customer of a warm-up, whose work `runCold` awaits later. */
export function visitCold(context: LearningContext, name: string): Promise<Visit> {
  context.instance.names.run = 'warm-up';
  return visitUntilAnswered({ ...context, name, mode: 'cold', lateness: undefined });
}

/** The warm-up. */
export async function runCold(
  context: LearningContext,
  name: string,
  lateness?: Lateness,
  { isHurried = false, watchedAfterMs = 0, early: first }: WarmUp = {},
): Promise<CleanRun> {
  // After a survey, the journey runs again.
  const made = first ? [first] : [];
  const warmUp = await runAndCleanUp({ ...context, name, mode: 'cold', lateness }, async (run) => {
    const visit = made.pop() ?? (await visitUntilAnswered(run));
    await awaitWork(run, visit);
    const calmMs = isHurried ? learningCalmMs.warm : learningCalmMs.cold;
    const ownRows = async (): Promise<readonly Change[]> =>
      run.isForLoad ? (await run.changeLog.read()).filter(carriesId) : [];
    const early = await ownRows();
    // A clean-up would remove what late work needs.
    const wentOn = await awaitCalm(run.instance, visit.cleanUp === undefined ? calmMs - watchedAfterMs : calmMs);
    run.instance.system.state.sqlite?.searchAgain();
    return { visit, wentOn, wentOnUnseen: !areSameState(early, await ownRows()) && !wentOn };
  });
  context.changeLog.noise.learnCached(warmUp.changes);
  return warmUp;
}

/** At the customer's own pace. While `awaits` holds, the run goes on, for a horizon at most. */
export function runPlain(
  context: LearningContext,
  name: string,
  lateness?: Lateness,
  awaits?: () => boolean,
): Promise<CleanRun> {
  const { settler, signal, state } = context.instance.system;
  return runAndCleanUp({ ...context, name, mode: 'plain', lateness }, async (run) => {
    const visit = await run.instance.visit(name, faultFree('any'));
    await awaitWork(run, visit);
    if (awaits !== undefined) await settler.waitWhile(awaits, settler.horizonMs, signal);
    const wentOn = await awaitLateWork(run);
    state.sqlite?.searchAgain();
    return { visit, wentOn };
  });
}

/** With a look before each step. A pause leaves no abandoned order behind, as a stop would. */
export function runPaced(
  context: LearningContext,
  name: string,
  lateness: Lateness,
  last?: LastPause,
): Promise<CleanRun> {
  return runAndCleanUp({ ...context, name, mode: 'paced', lateness }, (run) => visitWithPauses(run, [], last));
}

/** Paced, and with a look after each write. */
export function runTraced(context: LearningContext, name: string, lateness: Lateness): Promise<CleanRun> {
  return runAndCleanUp({ ...context, name, mode: 'traced', lateness }, async (run) => {
    const earlier: Change[][] = [];
    const { path, stop } = lookAfterEachWrite(run.instance, run.changeLog, () => earlier.length - 1);
    return { ...(await visitWithPauses(run, earlier).finally(stop)), path };
  });
}

/** A server may listen long before it has loaded the application. */
async function visitUntilAnswered(run: Run): Promise<Visit> {
  const { instance, name } = run;
  const { clock } = instance.system;
  const beganAt = clock.now();
  for (let tries = 1; ; tries += 1) {
    const mayBeCompiling = instance.system.mayCompile && msOf(clock.now() - beganAt) < compileMs.withRetries;
    const isLast = tries >= coldTriesMax && !mayBeCompiling;
    const visit = await instance.visit(name, faultFree(isLast ? 'any' : 'browser'));
    if (!visit.steps.some(isTimedOut) || isLast) return visit;
    await instance.settle();
    await instance.cleanUp();
  }
}

/** Adds the state before each step to `earlier`. */
async function visitWithPauses(run: Run, earlier: Change[][], last?: LastPause): Promise<Seen> {
  const { instance, changeLog } = run;
  const { settler, signal } = instance.system;
  let lastStep = '';
  let pausing = Promise.resolve();
  const readsBefore: (Reads | undefined)[] = [];
  const pause = async (readsSoFar?: () => Promise<Reads>): Promise<void> => {
    if (last !== undefined && earlier.length > last.at) return;
    await settler.activity.untilQuiet(settler.horizonMs, signal, { clientsMayWait: true, mayBeReadOnly: true });
    const changes = await changeLog.read();
    const reads = await readsSoFar?.();
    if (reads !== undefined && earlier.length === last?.at) await last.read(reads, changes);
    const by = instance.sent.author(true);
    earlier.push(changes.map((change) => ({ ...change, by })));
    readsBefore.push(reads);
  };
  const beforeStep = (step: string, readsSoFar?: () => Promise<Reads>): Promise<void> => {
    if (!repeatsRead(step, lastStep)) pausing = pausing.then(() => pause(readsSoFar));
    lastStep = step;
    return pausing;
  };
  const visit = await instance.visit(run.name, { ...faultFree('browser'), beforeStep });
  await awaitWork(run, visit);
  return { visit, wentOn: await awaitLateWork(run), ...(last === undefined && { earlier, readsBefore }) };
}

/** Until the state resembles a final one. Throws `Unrepeatable` if the visit has failed. */
async function awaitWork(run: Run, visit: Visit): Promise<void> {
  if (visit.isSurvey) return;
  const { instance, changeLog, masks, name, mode, lateness } = run;
  if (visit.cleanUp === undefined) run.onVisit?.(visit, mode);
  const problem = await problemOf(instance, visit, mode);
  if (problem !== undefined)
    throw new Unrepeatable(`${name} fails without faults: ${problem}${adviceOnOverlap(visit)}`);
  await lateness?.untilComplete(instance.system.settler, async () => masks.compared(await changeLog.read()));
}

/** Resolves with whether any came. The wait is short once a run has shown that none does. */
async function awaitLateWork({ instance, lateness }: Run): Promise<boolean> {
  const writes = (): number => instance.seams.seen.filter(({ record }) => record?.effect !== 'none').length;
  // On a busy machine, a delayed job may have come in time for the first run, and still be late for this one.
  const mayGoOn = lateness !== undefined && (lateness.goesOnAfterQuiet !== false || writes() < lateness.writesOfFirst);
  const wentOn = await awaitCalm(instance, mayGoOn ? learningCalmMs.cold : learningCalmMs.warm);
  if (lateness !== undefined) {
    lateness.goesOnAfterQuiet ||= wentOn;
    lateness.writesOfFirst ||= writes();
  }
  return wentOn;
}

async function runAndCleanUp(run: Run, play: (run: Run) => Promise<Seen>): Promise<CleanRun> {
  const { instance, name, mode } = run;
  run.progress?.beginRun(name);
  const made = await record(run, play).catch(async (error: unknown) => {
    await instance.cleanUp();
    throw error;
  });
  made.visit.onDone?.();
  const ended = await instance.cleanUp();
  const visit = ended ?? made.visit;
  if (visit.isSurvey) return runAndCleanUp(run, play);
  if (ended !== undefined) run.onVisit?.(ended, mode);
  if (ended?.mistake !== undefined) throw new Unrepeatable(`${name} fails without faults: ${ended.mistake}`);
  run.onRun?.(name, { ...made, visit }, mode);
  return { ...made, visit };
}

/** Notes the requests and changes that `play` causes. */
async function record(run: Run, play: (run: Run) => Promise<Seen>): Promise<CleanRun> {
  const { instance, changeLog } = run;
  const { clock } = instance.system;
  const beganAt = clock.now();
  instance.seams.begin();
  instance.names.run = run.mode === 'cold' ? 'warm-up' : 'without faults';
  const played = await play(run).finally(() => {
    instance.names.run = undefined;
  });
  const { visit, wentOn, earlier = [], readsBefore = [], path = [] } = played;
  const changes = await changeLog.take(visit.ids);
  const renumbered = changeLog.serials.renumbering(changes);
  const named = (state: readonly Change[]): readonly Change[] => withNames(state, visit.ids).map(renumbered);
  const { window } = instance.declines;
  const { seen } = instance.seams;
  return {
    visit,
    wentOn,
    ...(played.wentOnUnseen && { wentOnUnseen: true }),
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
  const isBroken = (step: ToldStep): boolean => isBrokenStep(step) && !(visit.hasPassed && step.outcome === 'refused');
  const hasFailed = visit.mistake !== undefined || visit.steps.some(isBroken);
  // What follows a step that was not ok often fails only for that reason.
  const odd = hasFailed ? visit.steps.find(({ outcome }) => outcome !== 'ok') : undefined;
  const broken = visit.steps.find(isBroken);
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
