/** Finds the leases and periods that a repair may have to wait for, whatever horizon the user has stated. */
import { isDeepStrictEqual } from 'node:util';
import { tablesOf } from '../../../../checkers/effects/index.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { defaults } from '../../../config/index.ts';
import { stampsIn } from '../../../learn/index.ts';
import { differingRows, recentRows } from '../../../system/index.ts';
import { entriesOf, type Log, timersMsIn } from '../../verdict/index.ts';
import type { AttemptContext } from './types.ts';

/** A time that lies further ahead is more likely the end of a session or of a code, and repairs nothing. */
const leaseMsMax = defaults.timersMs;

const unseenPeriodMs = 120_000;

const isUnstated = (log: Log): boolean => entriesOf(log, 'began')[0]?.settings.timersMs === defaults.timersMs;

function ofCustomers({ instance, journeys }: AttemptContext): ReadonlySet<string> {
  const { background } = instance.system.settler.activity;
  const seams = journeys.flatMap(({ seams: steady, unsteady }) => [...steady, ...unsteady]);
  return new Set(
    seams.flatMap(({ record, isPoll }) => (record === undefined || isPoll ? [] : background.signatureOf(record))),
  );
}

/** Writes the period of the slowest background job into the log. If the user has stated a time, nothing is guessed. */
export function seePeriod(context: AttemptContext): void {
  const { instance, recorder } = context;
  const { log } = recorder;
  const own = ofCustomers(context);
  const lastIn = (some: Log): number => entriesOf(some, 'period').at(-1)?.ms ?? 0;
  const ofEarlierCopies = log.slice(0, log.findLastIndex((one) => one.is === 'timers ended' && one.isReset) + 1);
  const guessedMs = isUnstated(log) ? instance.rarePolls.longestMs(own, defaults.timersMs) : 0;
  const longestMs = Math.ceil(Math.max(lastIn(ofEarlierCopies), guessedMs, instance.periods.longestMs(own)));
  const ms = longestMs > instance.system.settler.horizonMs ? longestMs : 0;
  if (ms !== lastIn(log)) recorder.add({ is: 'period', ms });
}

/** Writes them into the log. Resolves with how long an absence must last. */
export async function seeTimers(context: AttemptContext): Promise<number> {
  const { instance, recorder } = context;
  const { horizonMs } = instance.system.settler;
  const earlier = entriesOf(recorder.log, 'timer');
  const leaseMs = Math.ceil(maxOf([await leaseMsIn(context), ...earlier.map((one) => one.leaseMs)]));
  // A reaper may have come just before the lease ends. Unless the user has stated a time, it may be too slow to be
  // known.
  const unseenMs = isUnstated(recorder.log) && leaseMs > defaults.timersMs - unseenPeriodMs ? unseenPeriodMs : 0;
  const own = ofCustomers(context);
  // A sweeper may leave a young row for its next round. The usual wait has two rounds only of one that runs each
  // minute.
  const twiceMs = isUnstated(recorder.log) ? 2 * instance.rarePolls.longestMs(own, defaults.timersMs) : 0;
  const afterLeaseMs = leaseMs + Math.max(unseenMs, instance.periods.longestMs(own));
  const ms = Math.ceil(Math.max(afterLeaseMs, twiceMs > defaults.timersMs ? twiceMs : 0));
  if (ms > maxOf([horizonMs, ...earlier.map((one) => one.ms)])) recorder.add({ is: 'timer', ms, leaseMs });
  return timersMsIn(recorder.log);
}

/**
 * The longest that is left of a time which the services have written, or of a key that expires. Ageing doesn't reach
 * those that belong to no customer, such as the lease of a leader who was killed.
 */
async function leaseMsIn({ instance, changeLog: { first, latest }, journeys }: AttemptContext): Promise<number> {
  const nowMs = Date.now();
  const ofRows = latest.tables.flatMap((table) => {
    const earlier = first.tables.find(({ name, kind }) => name === table.name && kind === table.kind);
    const [was, is] = table.kind === 'rows' ? differingRows(earlier, table) : [];
    const written = [...(is ?? [])].filter(([key, row]) => !isDeepStrictEqual(was?.get(key), row));
    return written.flatMap(([key, row]) => stampsIn(table.name, key, row, nowMs).map(({ ms }) => ms));
  });
  // What every customer leaves is a cache, and no lock.
  const usual = tablesOf(journeys.flatMap(({ states }) => states.at(-1) ?? []));
  const keys = (await instance.system.state.expiring?.().catch(() => [])) ?? [];
  const ofKeys = keys.flatMap(({ table, endsMs }) => (usual.includes(table) ? [] : endsMs));
  return maxOf([0, ...[...ofRows, ...ofKeys].map((ms) => ms - nowMs).filter((ms) => ms <= leaseMsMax)]);
}

/** A control pauses a node for longer than this, and so shows by itself what a takeover of such a lease changes. */
const shortLeaseMs = 5000;
const leaseRowsMax = 50;

/**
 * A row that no customer writes, and whose end the nodes keep putting off, is a lease. It gets another holder once it
 * has run out, which may be several trials after a kill. So that is left out of every comparison.
 */
export function learnLeaseRows({ changeLog: { first, latest, noise }, masks, rulings }: AttemptContext): void {
  const nowMs = Date.now();
  for (const whole of latest.tables) {
    const { name: table, kind, rows } = whole;
    if (kind !== 'rows' || rows.size > leaseRowsMax || masks.isWritten(table) || rulings.isNamed(table)) continue;
    const earlier = first.tables.find((one) => one.name === table && one.kind === kind)?.rows;
    for (const [key, row] of recentRows(whole)) {
      const [was, stamps] = [earlier?.get(key), stampsIn(table, key, row, nowMs)];
      const isRenewed = ({ ms, cell }: (typeof stamps)[number]): boolean =>
        was !== undefined &&
        ms - nowMs > shortLeaseMs &&
        cell !== undefined &&
        !isDeepStrictEqual(was[cell.column], row[cell.column]);
      if (!stamps.some(isRenewed)) continue;
      const isHolder = ([column, value]: readonly [string, unknown]): boolean =>
        !key.includes(JSON.stringify(value)) && !stamps.some(({ cell }) => cell?.column === column);
      const cells = new Map(
        Object.entries(row)
          .filter(isHolder)
          .map(([column]) => [column, '*']),
      );
      noise.learn({ table, kind, key, is: 'changed', cells }, 'its row is a lease, which may change hands at any time');
    }
  }
}
