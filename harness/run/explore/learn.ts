/**
 * Runs the journeys without faults: once to warm up; three times for their seams, masks and final state; and twice with
 * a pause before each step, for the states in between. A pause leaves no abandoned order behind, as a stop would.
 */

import { msOf } from '../../../core/util/nanoseconds.ts';
import { type Change, withNames } from '../../explore/endings/changes.ts';
import { differenceOf, type Reference, repeatsRead, stepInWords, withoutPolls } from '../../explore/endings/compare.ts';
import { linesOf, type Masks, minus } from '../../explore/endings/masks.ts';
import { type SeenSeam, seamName } from '../../explore/seams.ts';
import { isBrokenStep } from '../journeys/index.ts';
import { learningCalmMs } from '../stage/patience.ts';
import type { ChangeLog } from './change-log.ts';
import { Halt } from './halt.ts';
import type { Instance } from './instance.ts';
import type { Visit } from './sources/source.ts';
import { doubtTurns } from './turns.ts';

export interface Learned extends Reference {
  readonly name: string;
  readonly seams: readonly SeenSeam[];
  /** Those that only some runs had. */
  readonly unsteady: readonly SeenSeam[];
  readonly hasCheck: boolean;
}

interface CleanRun {
  readonly visit: Visit;
  readonly seams: readonly SeenSeam[];
  readonly changes: readonly Change[];
  /** Before each step, if it was paced. */
  readonly earlier: readonly (readonly Change[])[];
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

export async function learn(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  names: readonly string[],
  masks: Masks,
): Promise<readonly Learned[]> {
  const repeat = async (times: number, name: string, manner: Manner): Promise<CleanRun[]> => {
    const runs: CleanRun[] = [];
    while (runs.length < times) runs.push(await runClean(instance, changeLog, name, manner));
    return runs;
  };
  const all: (() => Learned)[] = [];
  for (const name of names) {
    const warmUp = await runClean(instance, changeLog, name, 'cold');
    const plain = (await repeat(3, name, 'plain')) as [CleanRun, ...CleanRun[]];
    const steps = withoutPolls(plain[0].visit.steps);
    const paced = steps.length > 1 && plain[0].changes.length > 0 ? await repeat(2, name, 'paced') : [];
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
    // Masks are shared, so effects can be made only once all journeys have run.
    all.push(() => {
      refuseDifferences(name, warmUp, plain, masks);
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
    });
  }
  return all.map((finish) => finish());
}

function refuseDifferences(
  name: string,
  warmUp: CleanRun,
  [first, ...others]: readonly [CleanRun, ...CleanRun[]],
  masks: Masks,
): void {
  const toldIn = ({ visit }: CleanRun): string =>
    withoutPolls(visit.steps)
      .map(({ name: step, outcome }) => `${step} → ${outcome}`)
      .join(', ');
  const unique = 'whatever must be unique needs a fresh id: t.id(…), or $SEAMPROOF_ID in a command';
  const odd = [first, ...others].find((run) => toldIn(run) !== toldIn(warmUp));
  if (odd !== undefined)
    throw new Halt(
      'not-repeatable',
      `${name} differs without faults: first ${toldIn(warmUp)}, then ${toldIn(odd)}; ${unique}`,
    );
  const effects = masks.effectsOf(first.changes);
  // The first run may also create what the later ones change, or fill a cache.
  const once = masks
    .effectsOf(warmUp.changes)
    .filter(({ table, kind }) => kind === 'rows' && !effects.some((later) => later.table === table));
  if (once.length > 0)
    throw new Halt(
      'not-repeatable',
      `the second run of ${name} has other effects than its first: ${differenceOf(once, [])}; ${unique}. What is rightly made only once belongs in \`setup\`, or under \`ignore\` in the accept file`,
    );
  for (const other of others.map(({ changes }) => masks.effectsOf(changes))) {
    const [missing, extra] = [minus(effects, other), minus(other, effects)];
    if (missing.length + extra.length === 0) continue;
    const [one, another] = [linesOf(missing, extra), linesOf(extra, missing)].map(
      (lines) => lines.slice(0, 3).join(', ') || 'nothing more',
    );
    throw new Halt(
      'not-repeatable',
      `${name} differs without faults: one run left ${one}, and another ${another}; if its work comes late, let a \`check\` wait for it; if it rightly varies, put the table, or table.column, under \`ignore\` in the accept file`,
    );
  }
}
