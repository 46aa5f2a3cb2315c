/**
 * Runs the journeys without faults: once to warm up; three times for their seams, masks and final state; and twice with
 * a pause before each step, for the states in between. A pause leaves no abandoned order behind, as a stop would.
 */

import { msOf } from '../../../core/util/nanoseconds.ts';
import { type Change, tablesOfCalls, withNames } from '../../explore/endings/changes.ts';
import { type Reference, repeatsRead, stepInWords, withoutPolls } from '../../explore/endings/compare.ts';
import type { Masks } from '../../explore/endings/masks.ts';
import { type SeenSeam, seamName } from '../../explore/seams.ts';
import { isBrokenStep } from '../journeys/index.ts';
import { learningCalmMs } from '../stage/patience.ts';
import type { ChangeLog } from './change-log.ts';
import { Halt } from './halt.ts';
import type { Instance } from './instance.ts';
import type { Visit } from './sources/source.ts';
import { doubtTurns } from './turns.ts';
import { type CleanRun, type FaultFreeRuns, questionsAbout, whyUnrepeatable } from './variation.ts';

export interface Learned extends Reference {
  readonly name: string;
  readonly seams: readonly SeenSeam[];
  /** Those that only some runs had. */
  readonly unsteady: readonly SeenSeam[];
  readonly hasCheck: boolean;
}

/** `paced`: with a pause before each step. */
type Manner = 'cold' | 'plain' | 'paced';

export async function runClean(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  name: string,
  manner: Manner,
): Promise<CleanRun> {
  const { settler, signal, standIns } = instance.system;
  const earlier: (readonly Change[])[] = [];
  let [lastStep, pausing] = ['', Promise.resolve()];
  const pause = async (): Promise<void> => {
    await settler.activity.untilQuiet(settler.horizonMs, signal, { clientsMayWait: true });
    earlier.push(await changeLog.read());
  };
  const beforeStep = (step: string): Promise<void> => {
    if (!repeatsRead(step, lastStep)) pausing = pausing.then(pause);
    lastStep = step;
    return pausing;
  };
  instance.seams.begin();
  const visit = await instance.visit(name, { retries: true, ...(manner === 'paced' && { beforeStep }) });
  const busy = await instance.settle();
  const broken = visit.steps.find(isBrokenStep);
  const dead = instance.crashes.filter(({ how }) => how === 'died').map(({ node }) => node);
  const problem =
    visit.mistake ??
    standIns.mistakes[0] ??
    (broken && stepInWords(broken)) ??
    (busy && `the system never became quiet: ${busy.text}`) ??
    (dead.length > 0 ? `${dead.join(', ')} ended` : await awaitCheck(instance, visit));
  if (problem !== undefined) throw new Halt('not-repeatable', `${name} fails without faults: ${problem}`);
  await awaitCalm(instance, manner === 'cold' ? learningCalmMs.cold : learningCalmMs.warm);
  const changes = await changeLog.read(visit.ids);
  changeLog.close();
  return { visit, seams: instance.seams.seen, changes, earlier: earlier.map((state) => withNames(state, visit.ids)) };
}

/** Resolves with what is wrong if the journey's check doesn't come to hold. */
async function awaitCheck(instance: Instance, visit: Visit): Promise<string | undefined> {
  for (const wait = instance.system.settler.beginWait(); ; await instance.settle()) {
    const { seen, isHorizonOver, isOverdue } = await wait.look(() =>
      instance.seams.without(async () => visit.check?.()),
    );
    if (seen === undefined || seen.is === 'held') return undefined;
    if (seen.is === 'error' || isHorizonOver || isOverdue) return `its check says: ${seen.message}`;
    await wait.pause();
  }
}

async function awaitCalm(instance: Instance, calmMs: number): Promise<void> {
  const { clock, settler } = instance.system;
  for (let [left, seen] = [learningCalmMs.rounds, -1]; left > 0 && seen !== settler.activity.changedAt; left -= 1) {
    seen = settler.activity.changedAt;
    await clock.sleep(calmMs - msOf(clock.now() - seen));
    await instance.settle();
  }
}

export interface Learning {
  readonly journeys: readonly Learned[];
  /** Why journeys were dropped, and questions about what varies. */
  readonly doubts: readonly string[];
}

interface JourneyRuns extends FaultFreeRuns {
  readonly paced: readonly CleanRun[];
  withDoubt(seam: SeenSeam): SeenSeam;
}

/** A journey that fails or varies is dropped. Throws a `Halt` if none is left. */
export async function learn(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  names: readonly string[],
  masks: Masks,
): Promise<Learning> {
  const all: JourneyRuns[] = [];
  const doubts: string[] = [];
  for (const name of names) {
    try {
      all.push(await runWithoutFaults(instance, changeLog, name, masks));
    } catch (error) {
      if (!(error instanceof Halt) || error.kind !== 'not-repeatable') throw error;
      doubts.push(error.message);
      if (name !== names.at(-1) || all.length > 0) await forgetLastRun(instance, changeLog, doubts);
    }
  }
  // Masks are shared, so effects can be made only once all journeys have run.
  const outside = tablesOfCalls(instance.system.standIns.calls).map(({ name }) => name);
  const steady = all.filter((runs) => {
    const problem = whyUnrepeatable(runs, masks, outside);
    if (problem !== undefined) doubts.push(problem);
    return problem === undefined;
  });
  if (steady.length === 0) throw new Halt('not-repeatable', doubts.join('; '));
  doubts.push(...steady.flatMap((runs) => questionsAbout(runs, masks)));
  return { doubts, journeys: steady.map((runs) => learnedFrom(runs, masks)) };
}

/**
 * What a dropped journey has left must not count as the next one's. Throws if the others could not be judged either.
 */
async function forgetLastRun(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  doubts: readonly string[],
): Promise<void> {
  const isFit = instance.system.standIns.mistakes.length + instance.crashes.length === 0 && !(await instance.settle());
  if (!isFit) throw new Halt('not-repeatable', doubts.join('; '));
  await awaitCalm(instance, learningCalmMs.cold);
  await changeLog.read();
  changeLog.close();
}

async function runWithoutFaults(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  name: string,
  masks: Masks,
): Promise<JourneyRuns> {
  const repeat = async (times: number, manner: Manner): Promise<CleanRun[]> => {
    const runs: CleanRun[] = [];
    while (runs.length < times) runs.push(await runClean(instance, changeLog, name, manner));
    return runs;
  };
  const warmUp = await runClean(instance, changeLog, name, 'cold');
  const plain = (await repeat(3, 'plain')) as [CleanRun, ...CleanRun[]];
  const steps = withoutPolls(plain[0].visit.steps);
  const paced = steps.length > 1 && plain[0].changes.length > 0 ? await repeat(2, 'paced') : [];
  const withDoubt = await doubtTurns(
    instance,
    plain.map(({ seams }) => seams),
  );
  masks.learn(plain.map(({ changes }) => changes));
  for (const at of steps.keys())
    masks.learn(
      paced.map(({ earlier }) => earlier[at] ?? []),
      'only new columns',
    );
  return { name, warmUp, plain, paced, withDoubt };
}

function learnedFrom({ name, warmUp, plain, paced, withDoubt }: JourneyRuns, masks: Masks): Learned {
  const steps = withoutPolls(plain[0].visit.steps);
  const seams = [...new Map(plain.flatMap((run) => run.seams).map((seam) => [seamName(seam), seam])).values()];
  const isSteady = (seam: SeenSeam): boolean =>
    plain.every((run) => run.seams.some((one) => seamName(one) === seamName(seam)));
  const states = [...steps.map((_, at) => paced[0]?.earlier[at] ?? []), plain[0].changes];
  return {
    name,
    steps,
    states: states.map((state) => masks.effectsOf(state)),
    seams: seams.filter(isSteady).map(withDoubt),
    unsteady: seams.filter((seam) => !isSteady(seam)),
    hasCheck: warmUp.visit.check !== undefined,
  };
}
