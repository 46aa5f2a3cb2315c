/**
 * Describes the application by runs without faults. Each journey runs once to warm up. The system is then watched for
 * a horizon, and each chosen journey gets its baseline, if possible meanwhile. Last come the customers whose reads are
 * sent again.
 */

import { nameOfDeclined, type RequestNames } from '../../../checkers/effects/index.ts';
import type { LeftOutTest, Question } from '../../../core/evidence/exploration.ts';
import type { Race } from '../../plan/index.ts';
import type { BackgroundLessons } from '../../workloads/index.ts';
import { type Masks, tablesOfCalls } from '../effects/index.ts';
import { type Noise, Unrepeatable } from '../instance/index.ts';
import { baselineRuns, type Learned, learnedFrom, onlyReads, runWithoutFaults } from './baseline.ts';
import { Choice } from './choice.ts';
import { type LearningContext, runCold } from './clean-run.ts';
import { learnDeclined, paymentsIn, questionsOnDeclined } from './declined.ts';
import { watchBesideRuns } from './early-runs.ts';
import { filledOnFirstUse } from './first-use.ts';
import { watchFlushes } from './flushes.ts';
import { Lateness, type LatenessLesson } from './lateness.ts';
import { type LearnedReads, learnReads } from './reads.ts';
import { withEach } from './recovery.ts';
import { withoutCopies } from './repeats.ts';
import { sightOf } from './sight.ts';
import { survey } from './survey.ts';
import { withUsedMails } from './used-mails.ts';
import type { ReadsLesson } from './usual-reads.ts';
import { questionsAbout, toldIn, whyUnrepeatable } from './variation.ts';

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
  readonly idle: Noise['lessons'];
  readonly background: BackgroundLessons;
  readonly names: RequestNames['lessons'];
  /** The tests of a suite that were left out, since they write nothing. */
  readonly reading: readonly string[];
  readonly leftOut: readonly LeftOutTest[];
  readonly changedFiles: ReturnType<Choice['filesOf']>;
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

/** A journey that fails or varies is dropped. Throws `Unrepeatable` if none is left. */
export async function learn(context: LearningContext, names: readonly string[]): Promise<Learning> {
  const { instance, masks } = context;
  const doubts: string[] = [];
  const leaveOutFlushes = watchFlushes(context);
  if (context.scope?.change && instance.system.lines) instance.system.lines.modules = new Set();
  for (const name of names) context.progress?.expect(name, 1 + baselineRuns);
  const warm = await survey(context, names, doubts);
  if (warm.length === 0) throw new Unrepeatable(doubts.join('; '));
  const { watched, early } = await watchBesideRuns(context, warm);
  const racing = new Map(
    warm.flatMap(({ name, warmUp: { visit } }) => (visit.actors ? [[name, visit.actors] as const] : [])),
  );
  const others = warm.filter(({ name }) => !racing.has(name));
  const reading = others.flatMap(({ name, warmUp }) => (onlyReads(warmUp, masks) ? name : []));
  const choice = new Choice(
    context,
    others.filter(({ name }) => !reading.includes(name)),
  );
  const made = await withEach(context, choice.journeys(doubts), doubts, async (one) => {
    const runs = await runWithoutFaults(context, one, watched, early);
    if (runs === undefined) reading.push(one.name);
    else choice.note(one.name, runs.plain[0]);
    return runs ?? [];
  });
  const all = made.flat().sort((a, b) => choice.positionOf(a.name) - choice.positionOf(b.name));
  const undeclined: string[] = [];
  // A test that fails here is no sign that the suite builds on earlier tests.
  const { onVisit: _, ...unheard } = context;
  for (const runs of context.isForLoad || context.source?.checksEverything ? [] : [...all]) {
    const declined = await learnDeclined(unheard, runs, watched);
    if (typeof declined === 'string') undeclined.push(declined);
    else if (declined !== undefined) all.push(declined);
  }
  const flushes = leaveOutFlushes(all.flatMap(({ plain, paced }) => [...plain, ...paced]));
  // Masks are shared, so effects can be made only once all journeys have run.
  const outside = tablesOfCalls(instance.system.standIns.calls).map(({ name }) => name);
  const single = all.map((runs) => withoutCopies(runs, context));
  const repeatable = single.filter((runs) => {
    const problem = whyUnrepeatable(runs, masks, outside);
    if (problem !== undefined) doubts.push(problem);
    return problem === undefined;
  });
  const steady = await withEach(context, repeatable, doubts, async (runs) => ({
    ...runs,
    reads: runs.warmUp.ofDecline ? undefined : await learnReads(context, runs),
  }));
  if (steady.length + racing.size === 0 && !(context.scope?.mayBeEmpty && doubts.length === 0))
    throw new Unrepeatable(doubts.join('; ') || `no test writes anything: ${reading.join(', ')}`);
  const questions = [...watched.questions, ...flushes, ...steady.flatMap((runs) => questionsAbout(runs, masks))];
  const unlocated = steady.map((runs): Learned => {
    const filledOnce = filledOnFirstUse(runs, masks);
    const usual = learnedFrom(runs, masks, paymentsIn(context, runs.plain[0]));
    const learned = { ...withUsedMails(context, usual, runs.plain[0]), filledOnce };
    if (learned.ofDecline !== undefined) return learned;
    return { ...learned, sight: sightOf(context, learned, [...runs.paced, ...runs.plain]) };
  });
  const journeys = choice.narrowed((await instance.system.lines?.locate(unlocated)) ?? unlocated);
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
    idle: context.changeLog.noise.lessons,
    background: instance.system.settler.activity.background.lessons,
    names: new Map(instance.names.lessons),
    payments: new Map(instance.declines.payments),
    undeclined,
    leftOut: choice.leftOut,
    changedFiles: choice.filesOf(journeys),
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
        const { visit } = await runCold(later, learned.name, Lateness.of(lateness, later.masks));
        if (visit.reads !== undefined) journeys[at]?.reads?.usual.renewTemplates(visit.reads);
      }
    },
  };
}
