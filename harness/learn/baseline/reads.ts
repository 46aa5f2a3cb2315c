/**
 * Learns what the reads of a journey show in its states. It comes after all other runs of the journey, because reads
 * have effects. Each earlier state gets customers of its own: one that had read in an earlier state would have filled a
 * cache. They finish their journeys, since an abandoned order would wake a sweeper later.
 */

import { type Change, tableOfRead, withoutCodes, withoutPolls } from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import type { Reads } from '../../customers/index.ts';
import { type FaultFreeRuns, type LearningContext, runPaced, runPlain } from './clean-run.ts';
import { changesBy, learnLateCounts, learnReadEffects, namesOf } from './read-effects.ts';
import { recoverFrom } from './recovery.ts';
import { UsualReads } from './usual-reads.ts';
import { writingReads } from './writing-reads.ts';

export interface LearnedReads {
  readonly usual: UsualReads;
  /**
   * Tables and columns that mere reads change. The first are not compared, and a difference in the others is a
   * question.
   */
  readonly bookkeeping: readonly string[];
  readonly suspected: readonly string[];
  /** The names of those that write, and are not sent again. */
  readonly writing?: readonly string[];
  /** Columns that have changed within a horizon after a read. They are not compared, and each is a question. */
  readonly late?: readonly string[];
  /** About the reads that the user has named, and that get no answer. */
  readonly questions?: readonly Question[];
}

/** Each costs one or two runs. */
const earlierStatesMax = 4;

/** `undefined`: the journey has no reads that could be sent again, or nothing else. */
export async function learnReads(context: LearningContext, runs: FaultFreeRuns): Promise<LearnedReads | undefined> {
  const { name, warmUp, plain, paced, lateness } = runs;
  const steps = withoutPolls(plain[0].visit.steps);
  const ofSqlite = runs.hasLateWork ? [] : (context.instance.system.state.sqlite?.names() ?? []);
  const isUnproxied = (table: string): boolean => ofSqlite.some((store) => table.startsWith(`${store}/`));
  const writing = writingReads(context.masks, runs, isUnproxied);
  const writes = steps.flatMap((step, at) => (isRead(step.name) && !writing.has(withoutCodes(step.name)) ? [] : at));
  const customers = [warmUp, ...plain, ...paced].flatMap(({ visit }) =>
    visit.reads ? { visit, reads: visit.reads } : [],
  );
  if (customers.length === 0 || writes.length === 0) return undefined;
  const all = customers.map(({ reads }) => reads);
  const usual = new UsualReads(all, steps.length + 1, (table) => context.masks.leavesOut(table));
  for (const read of usual.names) {
    const table = writing.get(read.replace(/ #\d+$/, ''));
    if (table !== undefined) usual.leaveOut(read, `in the journey it writes to ${table}, so it is not sent again`);
  }
  const effects = {
    ...(await learnReadEffects(context, usual, customers.slice(-2), paced[0])),
    writing: [...writing.keys()],
  };
  if (usual.names.length === 0) return { usual, ...effects, questions: questionsOn(usual, all) };

  // The warm-up is older than a horizon, so what changes with time is masked.
  await changesBy(context, async () => {
    for (const reads of all) usual.learn(await usual.read(reads));
  });
  const forgetFailed = (error: unknown): Promise<undefined> => recoverFrom(context, error).then(() => undefined);
  const latest = writes.slice(-earlierStatesMax).reverse();
  const unread = latest.findIndex((write) => {
    const soFar = paced[0]?.readsBefore[write];
    return soFar !== undefined && usual.requestsOf(soFar).size === 0;
  });
  const pauses = unread === -1 ? latest : latest.slice(0, unread);
  for (const [done, write] of pauses.entries()) {
    // A step that only reads leaves the state as it is.
    const first = (writes.findLast((at) => at < write) ?? -1) + 1;
    const states = Array.from({ length: write - first + 1 }, (_, at) => first + at);
    let isFamiliar = false;
    const read = async (reads: Reads, before: readonly Change[]): Promise<void> => {
      isFamiliar = await readInPause(context, usual, reads, states, before);
    };
    for (let customers = 0; customers < 2 && !isFamiliar && usual.names.length > 0; customers += 1) {
      context.progress?.expect(name, pauses.length - done + 1);
      await runPaced(context, name, lateness, { at: write, read }).catch(forgetFailed);
    }
  }
  // The others were read at one moment, and so have all seen the same of what customers share.
  const last = (await runPlain(context, name, lateness).catch(forgetFailed))?.visit.reads;
  if (last !== undefined) await changesBy(context, async () => usual.learn(await usual.read(last)));
  const late = runs.hasLateWork && last !== undefined ? await learnLateCounts(context) : [];
  return { usual, ...effects, late, questions: questionsOn(usual, all) };
}

function questionsOn(usual: UsualReads, customers: readonly Reads[]): readonly Question[] {
  return [...new Set(customers.flatMap(({ named = [] }) => named))].flatMap((read) => {
    const why = usual.whyUnanswered(read);
    const name = tableOfRead(read);
    return why === undefined
      ? []
      : { name, text: `${read} is to be read back, but ${why}, so it shows nothing; fix it, or ignore ${name}` };
  });
}

/**
 * Resolves with whether other customers have read the same in a later state. Then nothing in it is this customer's own,
 * so a second customer would add no mask, and these readings count for both.
 */
async function readInPause(
  { instance, changeLog }: LearningContext,
  usual: UsualReads,
  reads: Reads,
  states: readonly number[],
  before: readonly Change[],
): Promise<boolean> {
  const { settler, signal } = instance.system;
  const readings = await instance.seams.without(() => usual.read(reads));
  const isFamiliar = usual.compare(readings).every(({ unlike }) => unlike.some((fields) => fields?.length === 0));
  for (const state of isFamiliar ? [...states, ...states] : states) usual.learn(readings, state);
  settler.activity.markChanged();
  await settler.activity.untilQuiet(settler.horizonMs, signal, { clientsMayWait: true, mayBeReadOnly: true });
  const textOf = ({ table, key, cells }: Change): string => JSON.stringify([table, key, ...cells]);
  const known = new Set(before.map(textOf));
  const changes = (await changeLog.read()).filter((change) => !known.has(textOf(change)));
  for (const name of changes.flatMap(namesOf)) usual.changed.add(name);
  return isFamiliar;
}
