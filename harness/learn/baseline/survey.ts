/**
 * The first run of each journey. If only some are to be learned, it also shows which lines each of them passes. All run
 * in one lane, in their order: a test may silently skip its work if it lacks what an earlier one has left.
 */
import { counted } from '../../../core/util/counted.ts';
import { minOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { SeenSeam } from '../../plan/index.ts';
import { isUnrepeatable } from '../instance/index.ts';
import { type CleanRun, type LearningContext, runCold } from './clean-run.ts';
import { forgetLastRun, withEach } from './recovery.ts';

export interface Surveyed {
  readonly name: string;
  readonly warmUp: CleanRun;
  /** With their lines, as far as those are known. */
  readonly seams: readonly SeenSeam[];
}

/** So many show whether the system goes on after it has become quiet. If not, the others aren't waited for as long. */
const awaitedLeast = 3;

/** Learning gets half of the time that is left until `untilMs`. Returns whether that has passed. */
export function halfOf({ instance }: LearningContext, untilMs = Number.POSITIVE_INFINITY): () => boolean {
  const nowMs = (): number => msOf(instance.system.clock.now());
  const limitMs = (nowMs() + untilMs) / 2;
  return () => nowMs() > limitMs;
}

export const doubtOnUnlearned = (names: readonly string[]): string =>
  `the budget had no time to learn ${counted`${names.length} journey[s]`}: ${names.slice(0, 5).join(', ')}${names.length > 5 ? ', …' : ''}; raise --budget, or use --shard`;

export async function survey(
  context: LearningContext,
  names: readonly string[],
  doubts: string[],
): Promise<readonly Surveyed[]> {
  const { instance, scope } = context;
  const { activity } = instance.system.settler;
  const lines = names.length > 1 && (scope?.isSuite || scope?.change) ? instance.system.lines : undefined;
  const isLate = halfOf(context, scope?.budgetMs);
  const unseen: string[] = [];
  const all: Surveyed[] = [];
  let hasLateWork = false;
  /** The last run, if it was not waited for. */
  let hurried: { readonly name: string; readonly changedAt: number } | undefined;

  async function runWatched(name: string): Promise<Surveyed> {
    const isHurried = scope?.isSuite === true && all.length >= awaitedLeast && !hasLateWork;
    const leadMs = minOf(all.map(({ warmUp }) => warmUp.visit.leadMs ?? 0));
    const watchedAfterMs = isHurried && names.slice(0, -1).includes(name) ? leadMs : 0;
    async function run(): Promise<CleanRun> {
      hasLateWork ||= hurried !== undefined && hurried.changedAt !== activity.changedAt;
      hurried = undefined;
      const made = await runCold(context, name, undefined, { isHurried, watchedAfterMs });
      hasLateWork ||= made.wentOn || (made.seams[0]?.from ?? clients) !== clients;
      if (isHurried) hurried = { name, changedAt: activity.changedAt };
      return made;
    }
    // The hooks would make a compiler many times slower.
    const compiles = instance.system.mayCompile && (all.length === 0 || instance.compilation.patienceMs > 0);
    const unwatched = lines === undefined || compiles ? await run() : undefined;
    const watched = await lines?.watch(instance, name, run).catch(async (error: unknown) => {
      // They may also have made a caller give up.
      if (!isUnrepeatable(error) || !(unwatched || lines.hasNoted) || !(await forgetLastRun(context))) throw error;
      return undefined;
    });
    const warmUp = unwatched ?? watched ?? (await run());
    return { name, warmUp, seams: (watched ?? warmUp).seams };
  }

  async function add(name: string): Promise<void> {
    if (all.length > 0 && isLate()) return void unseen.push(name);
    const before = hurried?.name;
    all.push(await runWatched(name));
    // The first late work may belong to either test, and neither was waited for.
    if (hasLateWork && hurried !== undefined) {
      await forgetLastRun(context);
      for (const [at, one] of all.entries())
        if ([before, name].includes(one.name)) all[at] = { ...one, seams: (await runWatched(one.name)).seams };
    }
    // The rest leaves the cores mostly idle, which is the time to start further lanes.
    if (all.length === awaitedLeast && names.length > 2 * awaitedLeast) scope?.onSurveyed?.(all, true);
  }

  await withEach(context, names, doubts, add);
  await withEach(
    context,
    all.flatMap(({ warmUp }) => warmUp.visit.laterParts ?? []),
    doubts,
    add,
  );
  if (unseen.length > 0) doubts.push(doubtOnUnlearned(unseen));
  const located = (await lines?.locate(all)) ?? all;
  // A first run may send other requests under the same names.
  lines?.forget();
  return located;
}
