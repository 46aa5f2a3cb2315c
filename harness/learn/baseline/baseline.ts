/**
 * The baseline of one journey. Three plain runs give the seams, the masks and the final state, and two traced ones the
 * states in between.
 */

import {
  type Baseline,
  type Change,
  isOutside,
  isRecord,
  minus,
  pathOf,
  steadySteps,
  stepInWords,
  suspectsIn,
  withoutPolls,
} from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { clients } from '../../../nemesis/index.ts';
import { type Race, type SeenSeam, seamName, writesAfterAnswers } from '../../plan/index.ts';
import { hasNoRoute } from '../../runs/index.ts';
import { type Masks, tablesOfCalls } from '../effects/index.ts';
import { carriesId, Unrepeatable } from '../instance/index.ts';
import type { LineFinder } from '../lines/index.ts';
import { type Invalidation, invalidationsIn, type Look, type Sight } from '../sight/index.ts';
import { type CleanRun, type FaultFreeRuns, type LearningContext, runPaced, runPlain, runTraced } from './clean-run.ts';
import { Lateness } from './lateness.ts';
import type { LearnedReads } from './reads.ts';
import { recoverFrom } from './recovery.ts';
import type { Repeats } from './repeats.ts';
import { meetsStepByChance, overlapsByChance } from './seam-context.ts';
import { doubtTurns } from './turns.ts';
import { toldIn, whyOdd } from './variation.ts';
import type { Watched } from './watch.ts';

export interface Learned extends Baseline {
  readonly name: string;
  readonly seams: readonly SeenSeam[];
  /** Those that only some runs had. */
  readonly unsteady: readonly SeenSeam[];
  readonly hasCheck: boolean;
  /** The names of the steps that the customer may repeat. */
  readonly repeatable: readonly string[];
  /** Of a command that has failed in a plain run. */
  readonly failedExit?: Question | undefined;
  /** For so long its work may pause without any fault. */
  readonly pauseMs: number;
  /** How long a run takes until the system is quiet. */
  readonly runMs: number;
  readonly reads?: LearnedReads | undefined;
  /** The reads that have another constant here than on the instance where it was learned. */
  readonly readsOfCopy?: readonly string[];
  readonly sight?: Sight;
  /** The shared tables that only the first customer has filled. */
  readonly filledOnce?: readonly string[];
  readonly invalidations?: readonly Invalidation[];
  /** If its card is declined once: the names of the seams that this causes. Only they get trials. */
  readonly ofDecline?: readonly string[];
  /** Of its `t.race`. Such a journey gets no other trials. */
  readonly race?: Race;
  /** What its runs have repeated, which `states` have only once. */
  readonly repeats?: Repeats;
}

export interface JourneyRuns extends FaultFreeRuns {
  readonly invalidations: readonly Invalidation[];
  readonly reads?: LearnedReads | undefined;
  readonly repeats?: Repeats;
  withDoubt(seam: SeenSeam): SeenSeam;
}

/** A run that begins just after a slow poller has come waits longest, and those of `learn` begin a little later. */
export const pauseMsOf = ({ pauseMs }: Lateness): number => (pauseMs === 0 ? 0 : 1.25 * pauseMs + 1000);

/** After the warm-up: three plain runs and two traced ones. */
export const baselineRuns = 5;

type WarmJourney = Pick<FaultFreeRuns, 'name' | 'warmUp'>;

/** It learns nothing from them yet. `undefined`: the journey only reads. */
export async function makeBaselineRuns(
  context: LearningContext,
  { name, warmUp }: WarmJourney,
  hasLateWork: boolean,
): Promise<FaultFreeRuns | undefined> {
  const { instance, masks } = context;
  const called = tablesOfCalls(instance.system.standIns.calls).map((table) => table.name);
  // A timer in memory shows in no traffic, and may have come early by chance. So outside effects are always awaited.
  // So are a customer's own rows before a load, whose plan would lack every seam that a stalled run has not reached.
  const isAwaited = (change: Change): boolean =>
    called.includes(change.table) || (context.isForLoad === true && change.is === 'added' && carriesId(change));
  const awaited = masks.compared(warmUp.changes).flatMap((change) => (isAwaited(change) ? change.table : []));
  const lateness = new Lateness(hasLateWork ? undefined : awaited, masks);
  if (warmUp.wentOn) lateness.goesOnAfterQuiet = true;
  const runAlike = async (first?: CleanRun): Promise<CleanRun> => {
    const run = await runPlain(context, name, lateness);
    const problem = whyOdd(name, run, warmUp, first ?? run);
    if (problem !== undefined) throw new Unrepeatable(problem);
    return run;
  };
  context.progress?.expect(name, baselineRuns);
  const first = await runAlike();
  if (onlyReads(first, masks)) return undefined;
  refuseTurnedAway(name, first, masks);
  const plain = [first, await runAlike(first), await runAlike(first)] as const;
  const trace = (): Promise<CleanRun> => traceIfPossible(context, name, plain[0], lateness, instance.system.lines);
  const paced = plain[0].changes.length > 0 ? [await trace(), await trace()] : [];
  return { name, warmUp, plain, paced, lateness, hasLateWork };
}

/** `early`: its runs, if they were made during the watch. */
export async function runWithoutFaults(
  context: LearningContext,
  journey: WarmJourney,
  { hasLateWork }: Watched,
  early?: FaultFreeRuns,
): Promise<JourneyRuns | undefined> {
  const { instance, masks } = context;
  const runs = early ?? (await makeBaselineRuns(context, journey, hasLateWork));
  if (runs === undefined) return undefined;
  const { warmUp, plain, paced } = runs;
  const withDoubt = await doubtTurns(
    instance,
    plain.map(({ seams }) => seams),
  );
  const identities = await instance.system.identities?.();
  if (identities !== undefined) masks.nodes.know(identities);
  masks.learn(plain.map(({ changes }) => changes));
  masks.learnPassing(paced.map(({ earlier, path }) => [...earlier, ...path.map(({ changes }) => changes)].flat()));
  const traced = paced.map((run) => ({ looks: looksOf(run), seams: run.seams }));
  const paths = traced.map(({ looks }) => looks.flatMap(({ changes }) => changes));
  masks.learnValues(
    [...plain, ...paced].map(({ changes }) => changes),
    paths,
    warmUp.changes,
    paced.flatMap(({ earlier }) => earlier),
  );
  const invalidations = invalidationsIn(traced, withoutPolls(plain[0].visit.steps), context.changeLog.latest).filter(
    ({ table }) => !masks.isOfLibrary(table),
  );
  return { ...runs, reads: undefined, withDoubt, invalidations };
}

/** After each write and each step, in their order. */
export function looksOf({ path, earlier, changes }: CleanRun): readonly Look[] {
  const atStepEnds = [...earlier.slice(1), changes].map((ended, step) => ({ changes: ended, step }));
  return [...path, ...atStepEnds].sort((a, b) => a.step - b.step);
}

/** Its trials would only try how a login fails. */
function refuseTurnedAway(
  name: string,
  { visit: { steps, failedExit, firstError }, changes }: CleanRun,
  masks: Masks,
): void {
  const [first] = steps;
  if (failedExit === undefined || first === undefined || masks.effectsOf(changes).length > 0) return;
  if (steps.every(({ outcome }) => outcome === 'refused'))
    throw new Unrepeatable(
      `${name} is refused at every step without faults, first at ${stepInWords(first)}: ${firstError}`,
    );
}

/** A link may place an order, and a test that fails may never have come to its write. */
export function onlyReads({ visit, changes, seams }: CleanRun, masks: Masks): boolean {
  // Its write may have gone to a wrong route, and the question about that must not be dropped with it.
  const isInDoubt = visit.steps.some((step) => hasNoRoute(step) || step.isAbandoned);
  if (isInDoubt && visit.questions?.some(({ name }) => !masks.isIgnored(name))) return false;
  const effects = masks.effectsOf(changes);
  // As a login between two fixtures.
  const isIdle =
    changes.length === 0 && seams.every(({ from, record }) => from === clients || record?.effect === 'none');
  if (visit.laterParts !== undefined && !visit.failedExit && isIdle) return true;
  const suspects = suspectsIn(effects);
  const hasWritten = effects.some((one) => isOutside(one) || (isRecord(one) && !suspects.includes(one.table)));
  return visit.isOfSuite === true && !visit.failedExit && !hasWritten && visit.steps.every(({ name }) => isRead(name));
}

/**
 * Slow hooks and looks can make a caller give up. Such a run is repeated without the hooks, and then without the looks,
 * so that its passing states stay unknown.
 */
async function traceIfPossible(
  context: LearningContext,
  name: string,
  usual: CleanRun,
  lateness: Lateness,
  lines?: LineFinder,
): Promise<CleanRun> {
  const trace = (): Promise<CleanRun> => runTraced(context, name, lateness);
  try {
    const run = await (lines?.watch(context.instance, name, trace) ?? trace());
    const { length } = withoutPolls(run.visit.steps);
    // Without the pause before one step, each later state would be taken for that of its neighbour.
    const hasAllPauses = length === 1 || run.earlier.length >= length;
    if (hasAllPauses && toldIn(run) === toldIn(usual) && run.visit.steps.every(({ attempts }) => attempts <= 1))
      return run;
  } catch (error) {
    await recoverFrom(context, error);
  }
  return lines?.hasNoted ? traceIfPossible(context, name, usual, lateness) : runPaced(context, name, lateness);
}

/** The first of these states. Its run may have repeated a message. */
function withFewestMessages([first = [], ...others]: readonly (readonly Change[])[]): readonly Change[] {
  return first.map((change) => {
    if (change.messages === undefined) return change;
    const counts = others.map(
      (state) => state.find(({ table, kind }) => table === change.table && kind === 'topic')?.messages ?? 1,
    );
    return { ...change, messages: Math.min(change.messages, ...counts) };
  });
}

export function learnedFrom(
  { name, warmUp, plain, paced, lateness, withDoubt, reads, invalidations, repeats }: JourneyRuns,
  masks: Masks,
  payments: readonly string[],
): Learned {
  const seams = [...new Map(plain.flatMap((run) => run.seams).map((seam) => [seamName(seam), seam])).values()];
  const isSteady = (seam: SeenSeam): boolean =>
    plain.every((run) => run.seams.some((one) => seamName(one) === seamName(seam)));
  const afterAnswers = new Set(
    [...plain.slice(-1), ...paced].flatMap((run) => writesAfterAnswers(run.seams)).map(seamName),
  );
  const ofRuns = [...plain, ...paced].map((run) => run.seams);
  const alike = paced.filter(({ changes }) => !masks.differ([plain[0].changes, changes]));
  const steps = steadySteps([...plain, ...alike].map(({ visit }) => visit.steps));
  const finalState = masks.effectsOf(plain[0].changes);
  const lackOf = (state: readonly Change[]): number => minus(finalState, masks.effectsOf(state)).length;
  // On a busy machine, a run may look before a poller has come. The run that has got furthest shows the step's work.
  const before = (at: number): readonly (readonly Change[])[] =>
    (alike.length > 0 ? alike : paced).map(({ earlier }) => earlier[at] ?? []).sort((a, b) => lackOf(a) - lackOf(b));
  const states = [...steps.map((_, at) => before(at)), [...plain, ...alike].map(({ changes }) => changes)].map(
    withFewestMessages,
  );
  return {
    name,
    steps,
    states: states.map((state) => masks.effectsOf(state)),
    path: pathOf(
      alike.map(({ path, changes }) =>
        [...path, { changes, isOfOneTransaction: false }].map((look) => ({
          effects: masks.keyedEffectsOf(look.changes),
          // A write on a link that can't be read gets no look of its own.
          isOfOneTransaction: look.isOfOneTransaction && seams.every(({ view }) => view !== undefined),
        })),
      ),
    ),
    seams: seams
      .filter(isSteady)
      .map((seam): SeenSeam => (payments.includes(seamName(seam)) ? { ...seam, pays: true } : seam))
      .map((seam): SeenSeam => (overlapsByChance(seam, seams, ofRuns) ? { ...seam, isBesideRequest: true } : seam))
      .map((seam): SeenSeam => (meetsStepByChance(seam, seams, ofRuns) ? { ...seam, isBesideStep: true } : seam))
      .map((seam) => withDoubt(afterAnswers.has(seamName(seam)) ? { ...seam, isAfterAnswer: true } : seam)),
    unsteady: seams.filter((seam) => !isSteady(seam)),
    ...(plain[0].ofDecline && { ofDecline: plain[0].ofDecline.map(seamName) }),
    repeatable: plain[0].visit.repeatable ?? [],
    hasCheck: warmUp.visit.check !== undefined,
    failedExit: plain.find(({ visit }) => visit.failedExit)?.visit.failedExit,
    pauseMs: pauseMsOf(lateness),
    runMs: plain[0].ms,
    invalidations,
    reads,
    ...(repeats && { repeats }),
  };
}
