/**
 * Takes over what another lane or an earlier exploration has learned. That needs evidence: after a warm-up, a run of
 * each journey without faults must have the same responses, requests, effects and reads. No result of a trial is kept,
 * since a changed `catch` block leaves all of that as it was.
 */
import { minus, type ReadBack } from '../../../checkers/effects/index.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Visit } from '../../customers/index.ts';
import { type SeenSeam, seamName } from '../../plan/index.ts';
import type { LineFinder } from '../lines/index.ts';
import type { Learned } from './baseline.ts';
import { type CleanRun, type LearningContext, runCold, runPlain, visitCold } from './clean-run.ts';
import { Lateness } from './lateness.ts';
import { type Learning, type Lesson, type Lessons, learningOf } from './learn.ts';
import { changesBy } from './read-effects.ts';
import { recoverFrom } from './recovery.ts';
import { forInstance, UsualReads } from './usual-reads.ts';
import { toldIn } from './variation.ts';

export interface Recalled {
  readonly lessons: Lessons;
  /** The directory of an earlier exploration. Absent: they are those of the first lane. */
  readonly from?: string;
  /** See `lane` of the options. */
  readonly isSpare?: boolean;
  /** The warm-up of the only journey has begun with it. */
  readonly early?: Visit | undefined;
}

/** The second customer of an instance may still fill a cache, or open a connection. */
const runsMax = 3;

/**
 * The first customer costs the most CPU time, so a lane sends it while it waits for its lessons. Resolves with
 * `undefined` if that warm-up could not be left open. `recall` then makes another, and tells of any failure.
 */
export async function visitEarly(context: LearningContext, name: string): Promise<Visit | undefined> {
  const early = await visitCold(context, name);
  // A command that waits to clean up would give up, and further parts are further journeys.
  if ((early.cleanUp ?? early.isSurvey ?? early.laterParts) === undefined) return early;
  await runCold(context, name, undefined, { early }).catch((error: unknown) => recoverFrom(context, error));
  return undefined;
}

/** Resolves with what differs if the system is another one now. Then nothing of the lessons is left in the context. */
export async function recall(context: LearningContext, recalled: Recalled): Promise<Learning | string> {
  const { lessons } = recalled;
  const { instance, changeLog, masks } = context;
  instance.names.adopt(lessons.names);
  instance.declines.payments = new Map(lessons.payments);
  const undo = [
    masks.adopt(lessons.masks),
    changeLog.noise.adopt(lessons.idle),
    instance.system.settler.activity.background.adopt(lessons.background),
  ];
  const journeys = await agreeing(context, recalled).catch((error: unknown) => recoverFrom(context, error));
  if (typeof journeys === 'string') {
    for (const one of undo) one();
    return journeys;
  }
  const located = (await finderOf(context, recalled)?.locate(journeys)) ?? journeys;
  // Further lanes take their lines from these.
  const ofJourneys = lessons.journeys.map((one, at) => ({
    ...one,
    learned: { ...one.learned, seams: located[at]?.seams ?? [] },
  }));
  return learningOf({ ...lessons, journeys: ofJourneys }, located);
}

/** Since an earlier exploration, the code may have moved, although it does the same. All lanes have the same lines. */
const finderOf = ({ instance }: LearningContext, { from }: Recalled): LineFinder | undefined =>
  from === undefined ? undefined : instance.system.lines;

async function agreeing(context: LearningContext, recalled: Recalled): Promise<readonly Learned[] | string> {
  const { lessons, isSpare, early } = recalled;
  for (const { learned } of lessons.journeys) context.progress?.expect(learned.name, 2);
  for (const name of lessons.racing.keys()) await runCold(context, name, undefined, { early });
  const journeys: Learned[] = [];
  for (const lesson of lessons.journeys) {
    const { name } = lesson.learned;
    const lateness = Lateness.of(lesson.lateness, context.masks);
    const warmUp = await runCold(context, name, lateness, { isHurried: lateness.goesOnAfterQuiet === false, early });
    // A count that is flushed on a timer is not compared, so nothing else waits for its write.
    const awaits = (): boolean => goneFrom(context.instance.seams.seen, lesson) !== undefined;
    let learned: Learned | string = '';
    for (let left = runsMax; left > 0 && typeof learned === 'string'; left -= 1) {
      const plain = (): Promise<CleanRun> => runPlain(context, name, lateness, awaits);
      const lines = left === runsMax ? finderOf(context, recalled) : undefined;
      const run = await (lines?.watch(context.instance, name, plain) ?? plain());
      learned =
        (isSpare ? slownessOf(lesson, run) : undefined) ??
        differenceOf(context, lesson, run) ??
        (await withReads(context, lesson, run, warmUp));
    }
    if (typeof learned === 'string') return `${name} ${learned}`;
    journeys.push(learned);
  }
  return journeys;
}

/** Customers wait three times as long as a run without faults takes, and some seconds more. */
function slownessOf({ learned: { runMs } }: Lesson, { ms }: CleanRun): string | undefined {
  const seconds = (time: number): string => `${(time / 1000).toFixed(1)} s`;
  return ms > 2 * runMs + 2000 ? `takes ${seconds(ms)} beside the other lanes, and not ${seconds(runMs)}` : undefined;
}

/** Apart, since two workers may send their statements of one name in either order. */
const textsOf = (seam: SeenSeam): readonly string[] => [
  seamName(seam),
  `${seamName({ ...seam, request: seam.name })}\n${seam.view?.shape ?? ''}`,
];

const readsIn = (seams: readonly SeenSeam[]): number =>
  seams.filter(({ from, name }) => from === clients && isRead(name)).length;

/**
 * Those of `some` that `others` lack. A customer who waits for its order polls more often on a busy copy, so then the
 * number of reads says nothing. The steps have shown that its further reads are only polls.
 */
export function lackingIn(
  others: readonly SeenSeam[],
  some: readonly SeenSeam[],
  texts = textsOf,
): readonly SeenSeam[] {
  const known = new Set(others.flatMap(textsOf));
  const hasMorePolls = readsIn(some) > readsIn(others);
  const isOfPoll = (seam: SeenSeam): boolean =>
    hasMorePolls &&
    (seam.record?.effect === 'none' || (seam.from === clients && isRead(seam.name))) &&
    known.has(textsOf(seam)[1] ?? '');
  return some.filter((seam) => !texts(seam).every((text) => known.has(text)) && !isOfPoll(seam));
}

const goneFrom = (seams: readonly SeenSeam[], { learned }: Lesson): SeenSeam | undefined =>
  lackingIn(seams, learned.seams)[0];

/** Completes a sentence about the journey. */
function differenceOf({ masks }: LearningContext, lesson: Lesson, run: CleanRun): string | undefined {
  const { learned, told } = lesson;
  const { check, failedExit } = run.visit;
  if (toldIn(run) !== told) return `now goes ${toldIn(run)}`;
  if ((check !== undefined) !== learned.hasCheck) return 'has gained or lost its check';
  if (failedExit?.name !== learned.failedExit?.name) return 'ends with another code';
  const gone = goneFrom(run.seams, lesson);
  if (gone !== undefined) return `no longer sends ${seamName(gone)} as it did`;
  const [added] = lackingIn([...learned.seams, ...learned.unsteady], run.seams, (seam) => [seamName(seam)]);
  if (added !== undefined) return `now sends ${seamName(added)}`;
  const [effects, usual] = [masks.effectsOf(run.changes), learned.states.at(-1) ?? []];
  const [other] = [...minus(effects, [...usual, ...(learned.repeats?.usual ?? [])]), ...minus(usual, effects)];
  return other && `has other effects in ${other.table}`;
}

/** Resolves with what differs if they show something else now. */
async function withReads(
  context: LearningContext,
  lesson: Lesson,
  { visit }: CleanRun,
  warmUp: CleanRun,
): Promise<Learned | string> {
  const { learned, reads } = lesson;
  const customer = visit.reads;
  if (reads === undefined) return learned;
  if (customer === undefined) return 'has no reads';
  let usual = UsualReads.of(reads.usual, customer);
  let odd: string | undefined;
  let readsOfCopy: readonly string[] = [];
  // What follows a read is learned anew on each instance.
  await changesBy(context, async () => {
    const readings = await usual.read(customer);
    if (context.isForLoad) return visit.check?.();
    const oddIn = (all: readonly ReadBack[]): readonly string[] =>
      usual.names.filter((name) => all.find((one) => one.name === name)?.unlike.at(-1)?.length !== 0);
    const other = warmUp.visit.reads;
    readsOfCopy = oddIn(usual.compare(readings));
    if (other !== undefined && readsOfCopy.length > 0)
      usual = UsualReads.of(forInstance(reads.usual, [readings, await usual.read(other)]), customer);
    [odd] = oddIn(usual.compare(readings));
    return visit.check?.();
  });
  return odd === undefined
    ? { ...learned, reads: { ...reads, usual }, readsOfCopy }
    : `gets another response to ${odd}`;
}
