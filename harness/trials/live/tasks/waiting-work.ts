/**
 * A customer may leave a job that no worker takes while the harness learns, as with a cron entry of a minute. The plan
 * would then lack every fault of that worker, and its effects would be taken for those of other trials.
 */
import { isInOutbox, isPendingJob, tablesOf } from '../../../../checkers/effects/index.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import { formatDuration } from '../../../config/index.ts';
import { changesBetween, Halt, type Instance, type Learned, rowOf } from '../../../learn/index.ts';
import { lookPauseMs } from '../../../runs/index.ts';
import { horizonMsIn, timersMsIn } from '../../verdict/index.ts';
import { type AttemptContext, pausePointsOf } from '../attempt/index.ts';

/** The tables in which its work still waits when a run without faults is over. */
export function waitingTablesOf(learned: Learned, instance: Instance): readonly string[] {
  const hasMoved = (table: string): boolean =>
    learned.path.some(({ forms }) => forms[0]?.table === table && forms.length > 1);
  // A relay may leave no trace in its outbox, but then the journey has its requests.
  const isUnrelayed = (table: string): boolean => !hasMoved(table) && pausePointsOf(instance, learned).length === 0;
  const left = learned.states.at(-1) ?? [];
  return tablesOf(left.filter((row) => isPendingJob(row) || (isInOutbox(row) && isUnrelayed(row.table))));
}

const adviceOnHorizon = 'give a --horizon above its period, such as 70s for a minute, or let it run more often';

export function questionOnWaitingWork(table: string): Question {
  const name = `work:${table}`;
  const text = `no worker has taken the row that a customer leaves in ${table}, so that work gets no faults; if a slow job takes it, ${adviceOnHorizon}; if none should, ignore ${name}`;
  return { name, text };
}

/** Throws if a worker comes within the system's timers. No trial could be judged by such a baseline. */
export async function refuseSlowWork(context: AttemptContext, asked: readonly Question[]): Promise<void> {
  const { instance, journeys, changeLog, recorder } = context;
  const { clock, signal } = instance.system;
  const isAsked = (table: string): boolean => asked.some(({ name }) => name === questionOnWaitingWork(table).name);
  const tables = journeys.flatMap((learned) => waitingTablesOf(learned, instance)).filter(isAsked);
  const horizonMs = horizonMsIn(recorder.log);
  // The rows have waited for a horizon already.
  const untilMs = recorder.nowMs + Math.min(timersMsIn(recorder.log) - horizonMs, context.timeLeftMs() / 2);
  if (tables.length === 0 || untilMs <= recorder.nowMs) return;
  // Other rows of such a table may belong to a recurring job.
  const waiting = changesBetween(changeLog.first, changeLog.latest).filter(
    (row) => isPendingJob(row) || isInOutbox(row),
  );
  const rows = new Set(waiting.filter(({ table }) => tables.includes(table)).map(rowOf));
  const text = `waiting to see whether a slow job takes the rows of ${tables.join(', ')}`;
  recorder.announce({ name: text, text });
  while (recorder.nowMs < untilMs) {
    await recorder.timesheet.during('horizon', () => clock.sleep(lookPauseMs.whenCalm, signal));
    const taken = (await changeLog.read()).find((change) => rows.has(rowOf(change)));
    if (taken !== undefined)
      throw new Halt(
        `a job takes the rows of ${taken.table} only after the horizon of ${formatDuration(horizonMs)}; ${adviceOnHorizon}`,
      );
  }
}
