/**
 * A customer may leave a job that no worker takes while the harness learns, as with a cron entry of a minute. The plan
 * would then lack every fault of that worker, and its effects would be taken for those of other trials.
 */
import { type Change, isInOutbox, isPendingJob, namesEnd, tablesOf } from '../../../../checkers/effects/index.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import { formatDuration } from '../../../config/index.ts';
import { changesBetween, Halt, type Learned, rowOf, stampsIn } from '../../../learn/index.ts';
import { lookPauseMs } from '../../../runs/index.ts';
import { recentRows } from '../../../system/index.ts';
import { horizonMsIn, timersMsIn } from '../../verdict/index.ts';
import { type AttemptContext, pausePointsOf } from '../attempt/index.ts';

type Seen = Pick<AttemptContext, 'instance' | 'changeLog'>;

/** The tables in which its work still waits when a run without faults is over. */
export function waitingTablesOf(learned: Learned, seen: Seen): readonly string[] {
  const hasMoved = (table: string): boolean =>
    learned.path.some(({ forms }) => forms[0]?.table === table && forms.length > 1);
  // A relay may leave no trace in its outbox, but then the journey has its requests.
  const isUnrelayed = (table: string): boolean =>
    !hasMoved(table) && pausePointsOf(seen.instance, learned).length === 0;
  const left = learned.states.at(-1) ?? [];
  const tables = tablesOf(left.filter((row) => isPendingJob(row) || (isInOutbox(row) && isUnrelayed(row.table))));
  return tables.filter((table) => {
    const rows = waitingRowsIn([table], seen);
    return rows.length === 0 || !rows.every((row) => isForLater(row, seen));
  });
}

const waitingRowsIn = (tables: readonly string[], { changeLog: { first, latest } }: Seen): readonly Change[] =>
  changesBetween(first, latest).filter((row) => tables.includes(row.table) && (isPendingJob(row) || isInOutbox(row)));

/** As a reminder is. An effect shows only times that are far ahead, so this asks the row itself. */
function isForLater({ table, key }: Change, { changeLog: { latest } }: Seen): boolean {
  const whole = latest.tables.find(({ name, kind }) => name === table && kind === 'rows');
  const nowMs = Date.now();
  const stamps = stampsIn(table, key, (whole && recentRows(whole).get(key)) ?? {}, nowMs);
  return stamps.some(({ ms, cell }) => ms > nowMs + laterMs && !namesEnd(cell?.column ?? ''));
}

/** The clock of a store may be a little ahead. */
const laterMs = 60_000;

const nameOf = (table: string): string => `work:${table}`;

const adviceOn = (table: string): string =>
  `give a --horizon above the job's period, such as 70s for a minute, or let it run more often; to leave that work untested, ignore ${nameOf(table)}`;

export const questionOnWaitingWork = (table: string): Question => ({
  name: nameOf(table),
  text: `no worker has taken a customer's row in ${table} within the horizon, so that work gets no faults; if one should, ${adviceOn(table)}`,
});

/** Throws if a worker comes within the system's timers. No trial could be judged by such a baseline. */
export async function refuseSlowWork(context: AttemptContext, asked: readonly Question[]): Promise<void> {
  const { instance, journeys, changeLog, recorder } = context;
  const { clock, signal } = instance.system;
  const isAsked = (table: string): boolean => asked.some(({ name }) => name === nameOf(table));
  const tables = tablesOf(journeys.flatMap(({ states }) => states.at(-1) ?? [])).filter(isAsked);
  const horizonMs = horizonMsIn(recorder.log);
  // Learning has watched for a horizon already.
  const untilMs = recorder.nowMs + Math.min(timersMsIn(recorder.log) - horizonMs, context.timeLeftMs() / 2);
  const rows = new Set(tables.length === 0 ? [] : waitingRowsIn(tables, context).map(rowOf));
  if (rows.size === 0 || untilMs <= recorder.nowMs) return;
  const text = `waiting to see whether a slow job takes the rows of ${tables.join(', ')}`;
  recorder.announce({ name: text, text });
  while (recorder.nowMs < untilMs) {
    await recorder.timesheet.during('horizon', () => clock.sleep(lookPauseMs.whenCalm, signal));
    const { table } = (await changeLog.read()).find((change) => rows.has(rowOf(change))) ?? {};
    if (table === undefined) continue;
    const horizon = formatDuration(horizonMs);
    throw new Halt(`a job takes the rows of ${table} only after the horizon of ${horizon}, so no fault was tried`);
  }
}
