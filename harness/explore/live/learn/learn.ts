/**
 * Describes the application by runs without faults. Each journey runs once to warm up. The system is then watched for
 * a horizon. Three plain runs give the seams, the masks and the final state, and two traced ones the states in between.
 * Last come the customers whose reads are sent again.
 */
import type { Question } from '../../../../core/evidence/exploration.ts';
import { clients } from '../../../../nemesis/index.ts';
import { type BackgroundLessons, isRead } from '../../../load/index.ts';
import {
  type Baseline,
  type Change,
  type Invalidation,
  invalidationsIn,
  isOutside,
  isRecord,
  type Masks,
  nameOfDeclined,
  pathOf,
  type Race,
  type RequestNames,
  type SeenSeam,
  type Sight,
  seamName,
  steadySteps,
  stepInWords,
  suspectsIn,
  tablesOfCalls,
  withoutPolls,
  writesAfterAnswers,
} from '../../logic/index.ts';
import type { LineFinder } from '../lines/index.ts';
import { type IdleChanges, isUnrepeatable, Unrepeatable } from '../system/index.ts';
import { type CleanRun, forgetLastRun, type LearningContext, runClean } from './clean-run.ts';
import { learnDeclined, paymentsIn, questionsOnDeclined } from './declined.ts';
import { watchFlushes } from './flushes.ts';
import { Lateness, type LatenessLesson } from './lateness.ts';
import { type LearnedReads, learnReads } from './reads.ts';
import { looksOf, sightOf } from './sight.ts';
import { doubtTurns } from './turns.ts';
import type { ReadsLesson } from './usual-reads.ts';
import { type FaultFreeRuns, filledOnFirstUse, questionsAbout, toldIn, whyOdd, whyUnrepeatable } from './variation.ts';
import { type Watched, watchHorizon } from './watch.ts';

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
  readonly sight?: Sight;
  /** The shared tables that only the first customer has filled. */
  readonly filledOnce?: readonly string[];
  readonly invalidations?: readonly Invalidation[];
  /** If its card is declined once: the names of the seams that this causes. Only they get trials. */
  readonly ofDecline?: readonly string[];
  /** Of its `t.race`. Such a journey gets no other trials. */
  readonly race?: Race;
}

export interface Learning {
  readonly journeys: readonly Learned[];
  /** The actors of the journeys with `t.race`, which are not learned yet. */
  readonly racing: ReadonlyMap<string, Race['actors']>;
  /** Why journeys were dropped. */
  readonly doubts: readonly string[];
  readonly questions: readonly Question[];
  readonly lessons: Lessons;
  /** Brings a later instance as far as the first was after learning. */
  warmUp(context: LearningContext): Promise<void>;
}

/** All that was learned, as plain data. */
export interface Lessons extends Pick<Learning, 'racing' | 'doubts' | 'questions'> {
  readonly journeys: readonly Lesson[];
  readonly masks: Masks['lessons'];
  readonly idle: IdleChanges['lessons'];
  readonly background: BackgroundLessons;
  readonly names: RequestNames['lessons'];
  /** The tests of a suite that were left out, since they write nothing. */
  readonly reading: readonly string[];
  /** See `Declines`. And why other journeys that pay are not tried with a declined card. */
  readonly payments: ReadonlyMap<string, string>;
  readonly undeclined: readonly string[];
}

export interface Lesson {
  readonly learned: Omit<Learned, 'reads'>;
  readonly reads: (Omit<LearnedReads, 'usual'> & { readonly usual: ReadsLesson }) | undefined;
  readonly told: string;
  readonly lateness: LatenessLesson;
}

interface JourneyRuns extends FaultFreeRuns {
  readonly paced: readonly CleanRun[];
  readonly lateness: Lateness;
  readonly invalidations: readonly Invalidation[];
  readonly reads?: LearnedReads | undefined;
  withDoubt(seam: SeenSeam): SeenSeam;
}

/** A run that begins just after a slow poller has come waits longest, and those of `learn` begin a little later. */
export const pauseMsOf = ({ pauseMs }: Lateness): number => (pauseMs === 0 ? 0 : 1.25 * pauseMs + 1000);

/** A journey that fails or varies is dropped. Throws `Unrepeatable` if none is left. */
export async function learn(context: LearningContext, names: readonly string[]): Promise<Learning> {
  const { instance, masks } = context;
  const doubts: string[] = [];
  const leaveOutFlushes = watchFlushes(context);
  const warmUpEach = (some: readonly string[]): Promise<readonly Pick<FaultFreeRuns, 'name' | 'warmUp'>[]> =>
    withEach(context, some, doubts, async (name) => ({ name, warmUp: await runClean(context, name, 'cold') }));
  const firstParts = await warmUpEach(names);
  const warm = [
    ...firstParts,
    ...(await warmUpEach(firstParts.flatMap(({ warmUp }) => warmUp.visit.laterParts ?? []))),
  ];
  if (warm.length === 0) throw new Unrepeatable(doubts.join('; '));
  // Late work belongs to the warm-up.
  instance.names.run = 'warm-up';
  const watched = await watchHorizon(
    context,
    warm.map(({ warmUp }) => warmUp),
  );
  instance.names.run = undefined;
  const racing = new Map(
    warm.flatMap(({ name, warmUp: { visit } }) => (visit.actors ? [[name, visit.actors] as const] : [])),
  );
  const others = warm.filter(({ name }) => !racing.has(name));
  const made = await withEach(context, others, doubts, async (one) => ({
    name: one.name,
    runs: onlyReads(one.warmUp, masks) ? undefined : await runWithoutFaults(context, one, watched),
  }));
  const all = made.flatMap(({ runs }) => runs ?? []);
  const reading = made.flatMap(({ name, runs }) => (runs === undefined ? name : []));
  const undeclined: string[] = [];
  // A test that fails here is no sign that the suite builds on earlier tests.
  const { onVisit: _, ...unheard } = context;
  for (const runs of context.source?.checksEverything ? [] : [...all]) {
    const declined = await learnDeclined(unheard, runs, (first) => runWithoutFaults(unheard, first, watched));
    if (typeof declined === 'string') undeclined.push(declined);
    else if (declined !== undefined) all.push(declined);
  }
  const flushes = leaveOutFlushes(all.flatMap(({ plain, paced }) => [...plain, ...paced]));
  // Masks are shared, so effects can be made only once all journeys have run.
  const outside = tablesOfCalls(instance.system.standIns.calls).map(({ name }) => name);
  const repeatable = all.filter((runs) => {
    const problem = whyUnrepeatable(runs, masks, outside);
    if (problem !== undefined) doubts.push(problem);
    return problem === undefined;
  });
  const steady = await withEach(context, repeatable, doubts, async (runs) => ({
    ...runs,
    reads: runs.warmUp.ofDecline ? undefined : await learnReads(context, runs),
  }));
  if (steady.length + racing.size === 0)
    throw new Unrepeatable(doubts.join('; ') || `no test writes anything: ${reading.join(', ')}`);
  const questions = [...watched.questions, ...flushes, ...steady.flatMap((runs) => questionsAbout(runs, masks))];
  const unlocated = steady.map((runs): Learned => {
    const filledOnce = filledOnFirstUse(runs, masks);
    const learned = { ...learnedFrom(runs, masks, paymentsIn(context, runs.plain[0])), filledOnce };
    if (learned.ofDecline !== undefined) return learned;
    return { ...learned, sight: sightOf(context, learned, [...runs.paced, ...runs.plain]) };
  });
  const journeys = (await instance.system.lines?.locate(unlocated)) ?? unlocated;
  questions.push(...journeys.flatMap(({ sight }) => sight?.questions ?? []));
  for (const { name, states, ofDecline } of journeys) {
    const usual = journeys.find((one) => nameOfDeclined(one.name) === name)?.states.at(-1) ?? [];
    if (ofDecline && !masks.isIgnored(name)) questions.push(...questionsOnDeclined(name, states.at(-1) ?? [], usual));
  }
  const ofJourneys = steady.map(({ plain, lateness }, at): Lesson => {
    const { reads, ...learned } = journeys[at] as Learned;
    const ofReads = reads && { ...reads, usual: reads.usual.lesson };
    return { learned, reads: ofReads, told: toldIn(plain[0]), lateness: lateness.lesson };
  });
  const shared = {
    masks: masks.lessons,
    idle: context.changeLog.idle.lessons,
    background: instance.system.settler.activity.background.lessons,
    names: new Map(instance.names.lessons),
    payments: new Map(instance.declines.payments),
    undeclined,
  };
  return learningOf({ doubts, reading, racing, questions, journeys: ofJourneys, ...shared }, journeys);
}

export function learningOf(lessons: Lessons, journeys: readonly Learned[]): Learning {
  const { doubts, racing, questions } = lessons;
  return {
    doubts,
    racing,
    questions,
    journeys,
    lessons,
    async warmUp(later) {
      later.instance.system.settler.activity.background.adopt(lessons.background);
      later.instance.names.adopt(lessons.names);
      later.instance.declines.payments = new Map(lessons.payments);
      for (const [at, { learned, lateness }] of lessons.journeys.entries()) {
        const { visit } = await runClean(later, learned.name, 'cold', Lateness.of(lateness, later.masks));
        if (visit.reads !== undefined) journeys[at]?.reads?.usual.renewTemplates(visit.reads);
      }
    },
  };
}

/** Leaves out those that fail, and adds why to `doubts`. Throws if the rest could not be judged. */
async function withEach<Given, Made>(
  context: LearningContext,
  journeys: readonly Given[],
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

async function runWithoutFaults(
  context: LearningContext,
  { name, warmUp }: Pick<FaultFreeRuns, 'name' | 'warmUp'>,
  { hasLateWork }: Watched,
): Promise<JourneyRuns | undefined> {
  const { instance, masks } = context;
  const called = tablesOfCalls(instance.system.standIns.calls).map((table) => table.name);
  // A timer in memory shows in no traffic, and may have come early by chance. So outside effects are always awaited.
  const outside = masks.compared(warmUp.changes).flatMap(({ table }) => (called.includes(table) ? table : []));
  const lateness = new Lateness(hasLateWork ? undefined : outside, masks);
  if (warmUp.wentOn) lateness.goesOnAfterQuiet = true;
  const runPlain = async (first?: CleanRun): Promise<CleanRun> => {
    const run = await runClean(context, name, 'plain', lateness);
    const problem = whyOdd(name, run, warmUp, first ?? run);
    if (problem !== undefined) throw new Unrepeatable(problem);
    return run;
  };
  const first = await runPlain();
  if (onlyReads(first, masks)) return undefined;
  refuseTurnedAway(name, first, masks);
  const plain = [first, await runPlain(first), await runPlain(first)] as const;
  const runPaced = (): Promise<CleanRun> => runTraced(context, name, plain[0], lateness, instance.system.lines);
  const paced = plain[0].changes.length > 0 ? [await runPaced(), await runPaced()] : [];
  const withDoubt = await doubtTurns(
    instance,
    plain.map(({ seams }) => seams),
  );
  masks.learn(plain.map(({ changes }) => changes));
  masks.learnPassing(paced.map(({ earlier, path }) => [...earlier, ...path.map(({ changes }) => changes)].flat()));
  const traced = paced.map((run) => ({ looks: looksOf(run), seams: run.seams }));
  const paths = traced.map(({ looks }) => looks.flatMap(({ changes }) => changes));
  masks.learnValues(
    [...plain, ...paced].map(({ changes }) => changes),
    paths,
    warmUp.changes,
  );
  const invalidations = invalidationsIn(traced, withoutPolls(first.visit.steps), context.changeLog.latest).filter(
    ({ table }) => !masks.isOfLibrary(table),
  );
  return { name, warmUp, plain, paced, lateness, withDoubt, hasLateWork, invalidations };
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
function onlyReads({ visit, changes, seams }: CleanRun, masks: Masks): boolean {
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
async function runTraced(
  context: LearningContext,
  name: string,
  usual: CleanRun,
  lateness: Lateness,
  lines?: LineFinder,
): Promise<CleanRun> {
  const trace = (): Promise<CleanRun> => runClean(context, name, 'traced', lateness);
  try {
    const run = await (lines?.watch(context.instance, name, trace) ?? trace());
    const { length } = withoutPolls(run.visit.steps);
    // Without the pause before one step, each later state would be taken for that of its neighbour.
    const hasAllPauses = length === 1 || run.earlier.length >= length;
    if (hasAllPauses && toldIn(run) === toldIn(usual) && run.visit.steps.every(({ attempts }) => attempts <= 1))
      return run;
  } catch (error) {
    if (!isUnrepeatable(error) || !(await forgetLastRun(context))) throw error;
  }
  return lines?.hasNoted ? runTraced(context, name, usual, lateness) : runClean(context, name, 'paced', lateness);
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

function learnedFrom(
  { name, warmUp, plain, paced, lateness, withDoubt, reads, invalidations }: JourneyRuns,
  masks: Masks,
  payments: readonly string[],
): Learned {
  const seams = [...new Map(plain.flatMap((run) => run.seams).map((seam) => [seamName(seam), seam])).values()];
  const isSteady = (seam: SeenSeam): boolean =>
    plain.every((run) => run.seams.some((one) => seamName(one) === seamName(seam)));
  const afterAnswers = new Set(
    [...plain.slice(-1), ...paced].flatMap((run) => writesAfterAnswers(run.seams)).map(seamName),
  );
  const alike = paced.filter(({ changes }) => !masks.differ([plain[0].changes, changes]));
  const steps = steadySteps([...plain, ...alike].map(({ visit }) => visit.steps));
  const states = [
    ...steps.map((_, at) => (alike.length > 0 ? alike : paced).map(({ earlier }) => earlier[at] ?? [])),
    [...plain, ...alike].map(({ changes }) => changes),
  ].map(withFewestMessages);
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
  };
}
