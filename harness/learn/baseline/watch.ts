/**
 * Watches the system for one horizon after the warm-ups. That shows its slow pollers and heartbeats, what they change,
 * and whether work of a journey comes late. Such work makes the horizon begin again.
 */

import { type Change, isRecord } from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { msOf, nsOf } from '../../../core/util/nanoseconds.ts';
import { patienceMsOf } from '../../runs/index.ts';
import { type Background, isChange, longPollNs, sortRare } from '../../workloads/index.ts';
import { carriesId, columnOf, rowOf } from '../instance/index.ts';
import { burstOf, joined } from './bursts.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';

export interface Watched {
  /** Some work of a journey waits for a timer or a slow poller. */
  readonly hasLateWork: boolean;
  readonly questions: readonly Question[];
}

interface Look {
  /** When the look before it began. */
  readonly from: number;
  readonly changes: readonly Change[];
}

const looksInHorizon = 8;
const heartbeatMarginMs = 2000;
/** Late work may well move one number twice. What changes more often, with no work going on, does so by itself. */
const idleChangesLeast = 3;

/** Is it news, and no part of what the idle system is known to do? */
export const isUnknown = (record: TrafficRecord, background: Background): boolean =>
  !(background.includes(record) && (isChange(record) || background.isUsual(record))) &&
  record.purpose !== 'setup' &&
  record.outcome === 'completed';

/** `runsMs`: from the warm-up to the last early run. `watchedMs`: so much of the horizon counts as over. */
export async function watchHorizon(
  context: LearningContext,
  warmUps: readonly CleanRun[],
  { runsMs, watchedMs }: { readonly runsMs: number; readonly watchedMs: number },
): Promise<Watched> {
  const { instance, changeLog, masks } = context;
  const { plane, settler, clock, signal } = instance.system;
  const { activity, horizonMs } = settler;
  const { background } = activity;
  const records: TrafficRecord[] = [];
  const stop = plane.onTraffic((record) => {
    if (isUnknown(record, background)) records.push(record);
  });
  const looks: Look[] = [];
  const beganAt = activity.changedAt;
  let ownAt = beganAt;
  let workAt = beganAt;
  let from = clock.now();
  const sort = (): ReturnType<typeof sortRare> =>
    sortRare(
      records.filter(({ endedAt }) => endedAt > ownAt),
      (one) => background.keyOf(one),
      clock.now(),
      nsOf(runsMs),
    );
  const made = new Map(
    warmUps
      .flatMap(({ changes }) => changes)
      .flatMap((one) => (one.is === 'added' ? [[rowOf(one), one] as const] : [])),
  );
  /**
   * A request may name an order by a serial number, or pass a link that can't be read. Then only the state shows it.
   */
  const isOwn = (change: Change): boolean => {
    const row = change.is === 'added' ? change : made.get(rowOf(change));
    const movesOn = row !== change && [...change.cells.values()].some((value) => /^[a-z_]+$/i.test(value));
    return row !== undefined && (change.is !== 'changed' || change.cells.size > 0) && (carriesId(row) || movesOn);
  };
  // A write without a customer may be a heartbeat whose period is one horizon. It must be seen again to be known.
  const marginMs = (): number => (workAt > ownAt ? Math.min(heartbeatMarginMs, horizonMs / 4) : 0);
  const leftMs = (): number =>
    horizonMs + marginMs() - (workAt === beganAt ? watchedMs : 0) - msOf(clock.now() - workAt);
  while (leftMs() > 0 && msOf(clock.now() - beganAt) < horizonMs + patienceMsOf(horizonMs)) {
    context.progress?.show(`watching for background jobs, about ${Math.ceil(leftMs() / 1000)} s left (--horizon)`);
    await clock.sleep(Math.min(leftMs(), horizonMs / looksInHorizon), signal);
    const at = clock.now();
    const changes = await changeLog.take();
    looks.push({ from, changes });
    from = at;
    if (changes.some(isOwn)) ownAt = at;
    workAt = Math.max(ownAt, sort().workAt);
  }
  stop();
  const blocking = plane.inFlight().filter(({ receivedAt }) => clock.now() - receivedAt > longPollNs);
  background.addRare([...sort().background, ...blocking]);
  const idle = leftMs() > 0 ? [] : looks.filter((look) => look.from > workAt);
  const questions = learnIdleChanges(context, idle, new Set(warmUps.flatMap(({ changes }) => changes.map(rowOf))));
  const late = changeLog.noise.without(looks.flatMap(({ changes }) => changes));
  await instance.settle();
  const hasLateWork =
    warmUps.some((run) => mayHaveLateWork(context, run)) ||
    masks.effectsOf(late).length > 0 ||
    records.some((one) => one.journeys && isChange(one));
  return { hasLateWork, questions };
}

/** By what the run itself shows, and what is known of the background so far. */
export function mayHaveLateWork(context: LearningContext, run: CleanRun): boolean {
  const { background } = context.instance.system.settler.activity;
  // A slow poller may have come early by chance. Not every protocol tells whether a read has found something.
  const mayHaveFound = (record: TrafficRecord): boolean =>
    background.mayInclude(record) && (isChange(record) ? !background.isUsual(record) : record.isEmpty !== true);
  const hasFoundWork = run.seams.some(({ record, isPoll }) => !isPoll && record !== undefined && mayHaveFound(record));
  return hasFoundWork || run.wentOnUnseen === true || hasMetTimer(context, run);
}

/** A timer may have come early by chance too. Then a write has followed the customer's work, with nothing between. */
function hasMetTimer({ instance, masks }: LearningContext, { seams, changes }: CleanRun): boolean {
  const { background } = instance.system.settler.activity;
  const records = seams.flatMap(({ record }) => (record === undefined || background.includes(record) ? [] : record));
  const last = joined(records.map((record) => burstOf(record, background))).at(-1);
  if (last === undefined || last.isForCustomer) return false;
  const hasWritten = records.some((record) => isChange(record) && record.receivedAt >= last.from);
  return hasWritten && masks.compared(changes).some((change) => !carriesId(change));
}

/** `touched`: the rows that the warm-ups have changed. Returns a question for each that may be a journey's too. */
function learnIdleChanges(
  { changeLog, masks }: LearningContext,
  looks: readonly Look[],
  touched: ReadonlySet<string>,
): readonly Question[] {
  const pieces = looks.flatMap(({ changes }) => changes.flatMap(byColumn));
  const placeOf = (piece: Change): string =>
    piece.is === 'changed' ? `${rowOf(piece)}\n${columnOf([...piece.cells.keys()].join())}` : piece.table;
  const asked = [...Map.groupBy(pieces, placeOf).values()].flatMap((same) => {
    const [first] = same as [Change];
    const isSteady = first.is === 'changed' && same.length >= idleChangesLeast;
    if (!isSteady && same.some((piece) => touched.has(rowOf(piece)) && piece.is !== 'added')) return [];
    if (first.is !== 'changed' && masks.isNamed(first.table) && !masks.isOfLibrary(first.table)) return [];
    const names = same.flatMap((piece) => changeLog.noise.learn(piece, 'it changes even when idle'));
    return isSteady || !masks.effectsOf([first]).some(isRecord) ? [] : names;
  });
  return [...new Set(asked)].map((name) => ({
    name,
    text: `${name} changes even when idle, so only rows with a journey's id are compared there`,
  }));
}

const byColumn = (change: Change): readonly Change[] =>
  change.is === 'changed' ? [...change.cells].map((cell) => ({ ...change, cells: new Map([cell]) })) : [change];
