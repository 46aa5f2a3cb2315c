/**
 * Takes over what another lane or an earlier exploration has learned. That needs evidence: after a warm-up, a run of
 * each journey without faults must have the same responses, requests, effects and reads. No result of a trial is kept,
 * since a changed `catch` block leaves all of that as it was.
 */
import { areSameState, type SeenSeam, seamName } from '../../../explore/index.ts';
import { isUnrepeatable } from '../system/index.ts';
import { type CleanRun, forgetLastRun, type LearningContext, runClean } from './clean-run.ts';
import { Lateness } from './lateness.ts';
import { type Learned, type Learning, type Lesson, type Lessons, learningOf } from './learn.ts';
import { changesBy } from './read-effects.ts';
import { UsualReads } from './usual-reads.ts';
import { toldIn } from './variation.ts';

/** The second customer of an instance may still fill a cache, or open a connection. */
const runsMax = 3;

/** `undefined`: the system is another one now. Then nothing of the lessons is left in the context. */
export async function recall(context: LearningContext, lessons: Lessons): Promise<Learning | undefined> {
  const { instance, changeLog, masks } = context;
  const undo = [
    masks.adopt(lessons.masks),
    changeLog.idle.adopt(lessons.idle),
    instance.system.settler.activity.background.adopt(lessons.background),
  ];
  const journeys = await agreeing(context, lessons).catch(async (error: unknown) => {
    // Learning meets it again, and says what is wrong.
    if (isUnrepeatable(error) && (await forgetLastRun(context))) return undefined;
    throw error;
  });
  if (journeys !== undefined) return learningOf(lessons, journeys);
  for (const one of undo) one();
  return undefined;
}

async function agreeing(context: LearningContext, lessons: Lessons): Promise<readonly Learned[] | undefined> {
  for (const name of lessons.racing.keys()) await runClean(context, name, 'cold');
  const journeys: Learned[] = [];
  for (const lesson of lessons.journeys) {
    const { name } = lesson.learned;
    const lateness = Lateness.of(lesson.lateness, context.masks);
    await runClean(context, name, 'cold', lateness);
    let learned: Learned | undefined;
    for (let left = runsMax; left > 0 && learned === undefined; left -= 1) {
      const run = await runClean(context, name, 'plain', lateness);
      if (agrees(context, lesson, run)) learned = await withReads(context, lesson, run);
    }
    if (learned === undefined) return undefined;
    journeys.push(learned);
  }
  return journeys;
}

const textOf = (seam: SeenSeam): string => `${seamName(seam)} ${seam.view?.shape ?? ''}`;

function agrees({ masks }: LearningContext, { learned, told }: Lesson, run: CleanRun): boolean {
  const seen = new Set(run.seams.map(textOf));
  const known = new Set([...learned.seams, ...learned.unsteady].map(seamName));
  return (
    toldIn(run) === told &&
    (run.visit.check !== undefined) === learned.hasCheck &&
    (run.visit.failedExit !== undefined) === (learned.failedExit !== undefined) &&
    learned.seams.every((seam) => seen.has(textOf(seam))) &&
    run.seams.every((seam) => known.has(seamName(seam))) &&
    areSameState(masks.effectsOf(run.changes), learned.states.at(-1) ?? [])
  );
}

/** `undefined`: they show something else now. */
async function withReads(context: LearningContext, lesson: Lesson, { visit }: CleanRun): Promise<Learned | undefined> {
  const { learned, reads } = lesson;
  if (reads === undefined) return learned;
  const usual = visit.reads && UsualReads.of(reads.usual, visit.reads);
  if (usual === undefined || visit.reads === undefined) return undefined;
  const customer = visit.reads;
  let isAsUsual = false;
  // What follows a read is learned anew on each instance.
  await changesBy(context, async () => {
    const all = usual.compare(await usual.read(customer));
    isAsUsual = all.length === usual.names.length && all.every(({ unlike }) => unlike.at(-1)?.length === 0);
    await visit.check?.();
  });
  return isAsUsual ? { ...learned, reads: { ...reads, usual } } : undefined;
}
