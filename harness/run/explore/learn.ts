/**
 * Runs the journeys without faults: once to warm up; three times for their seams, masks and final state; and twice with
 * a pause before each step, for the states in between. A pause leaves no abandoned order behind, as a stop would.
 */
import { type Change, withNames } from '../../explore/endings/changes.ts';
import { differenceOf, type Reference, repeatsRead, stepInWords, withoutPolls } from '../../explore/endings/judge.ts';
import { linesOf, type Masks, minus } from '../../explore/endings/masks.ts';
import { type SeenSeam, seamName } from '../../explore/seams.ts';
import { isBrokenStep } from '../journeys/index.ts';
import type { ChangeLog } from './change-log.ts';
import type { Instance } from './instance.ts';
import type { Visit } from './sources/source.ts';
import { doubtTurns } from './turns.ts';

/** A journey fails or differs without faults, so no trial could be judged. */
export class NotRepeatable extends Error {}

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

const checkPollMs = 200;
/** No reference tells yet when the work is done. And a worker may pause in it, above all while it is cold. */
const calmMs = { cold: 1500, plain: 400, paced: 400 };

export async function runClean(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  name: string,
  manner: keyof typeof calmMs,
): Promise<CleanRun> {
  const { run, stage } = instance;
  const fail = (why: string): never => {
    throw new NotRepeatable(`${name} fails without faults: ${why}`);
  };
  const earlier: (readonly Change[])[] = [];
  let [lastStep, pausing] = ['', Promise.resolve()];
  const pause = async (): Promise<void> => {
    await stage.activity.untilQuiet(stage.horizonMs, run.signal, { clientsMayWait: true });
    earlier.push(await changeLog.read());
  };
  const beforeStep = (step: string): Promise<void> => {
    if (!repeatsRead(step, lastStep)) pausing = pausing.then(pause);
    lastStep = step;
    return pausing;
  };
  instance.seams.begin();
  const visit = await instance.visit(name, {
    retries: true,
    afterSpared: instance.settle,
    ...(manner === 'paced' && { beforeStep }),
  });
  const busy = await instance.settle();
  const broken = visit.steps.find(isBrokenStep);
  const problem = visit.mistake ?? stage.standIns.mistakes[0] ?? (broken && stepInWords(broken));
  if (problem !== undefined) fail(problem);
  if (busy !== undefined) fail(`the system never became quiet: ${busy}`);
  if (instance.died.size > 0) fail(`${[...instance.died].join(', ')} ended`);
  for (const until = run.clock.now() + stage.horizonMs * 1e6; ; await instance.settle()) {
    const outcome = await instance.seams.without(() => visit.check?.());
    if (outcome === undefined || outcome.is === 'held') break;
    if (outcome.is === 'error' || run.clock.now() > until) fail(`its check says: ${outcome.message}`);
    await run.clock.sleep(checkPollMs);
  }
  for (let [left, seen] = [5, -1]; left > 0 && seen !== stage.activity.changedAt; left -= 1) {
    seen = stage.activity.changedAt;
    await run.clock.sleep(calmMs[manner] - (run.clock.now() - seen) / 1e6);
    await instance.settle();
  }
  const changes = await changeLog.read(visit.ids);
  changeLog.close();
  return { visit, seams: instance.seams.seen, changes, earlier: earlier.map((state) => withNames(state, visit.ids)) };
}

export async function learn(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  names: readonly string[],
  masks: Masks,
): Promise<readonly Learned[]> {
  const repeat = async (times: number, name: string, manner: keyof typeof calmMs): Promise<CleanRun[]> => {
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
    throw new NotRepeatable(`${name} differs without faults: first ${toldIn(warmUp)}, then ${toldIn(odd)}; ${unique}`);
  const effects = masks.effectsOf(first.changes);
  // The first run may also create what the later ones change, or fill a cache.
  const once = masks
    .effectsOf(warmUp.changes)
    .filter(({ table, kind }) => kind === 'rows' && !effects.some((later) => later.table === table));
  if (once.length > 0)
    throw new NotRepeatable(
      `the second run of ${name} has other effects than its first: ${differenceOf(once, [])}; ${unique}. What is rightly made only once belongs in \`setup\`, or under \`ignore\` in the accept file`,
    );
  for (const other of others.map(({ changes }) => masks.effectsOf(changes))) {
    const [missing, extra] = [minus(effects, other), minus(other, effects)];
    if (missing.length + extra.length === 0) continue;
    const [one, another] = [linesOf(missing, extra), linesOf(extra, missing)].map(
      (lines) => lines.slice(0, 3).join(', ') || 'nothing more',
    );
    throw new NotRepeatable(
      `${name} differs without faults: one run left ${one}, and another ${another}; if its work comes late, let a \`check\` wait for it; if it rightly varies, put the table, or table.column, under \`ignore\` in the accept file`,
    );
  }
}
