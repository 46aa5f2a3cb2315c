/**
 * Finds the numbers that a service counts in memory and writes on a timer, such as its requests of the last 5 s. Such a
 * write may come in the next trial, and a kill loses it, so no trial can be judged by it.
 *
 * The evidence: without faults, a number in a shared row has moved while nothing showed work for a customer. A worker
 * that takes stock late is different, since it gets a message, finds a job, or changes the order too.
 */

import { type Change, isDifference } from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import { anyTime } from '../../system/index.ts';
import { carriesId, rowOf } from '../instance/index.ts';
import { type Burst, burstOf, joined, overlap, type Span } from './bursts.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';

interface Look extends Span {
  /** Since the look before it. Absent: there was work for a customer meanwhile. */
  readonly changes: readonly Change[] | undefined;
}

/**
 * Watches the runs without faults. Returns a function that ends this, tells the masks to leave out what it has found,
 * and returns the questions about that. Its `runs` are without the warm-ups, which may create a shared row.
 */
export function watchFlushes(context: LearningContext): (runs: readonly CleanRun[]) => readonly Question[] {
  const { instance, changeLog, masks } = context;
  const { background } = instance.system.settler.activity;
  const requests: Burst[] = [];
  const looks: Look[] = [];
  let workedAt = 0;
  const stop = instance.system.plane.onTraffic((record) => {
    if (background.includes(record)) return;
    const request = burstOf(record, background);
    requests.push(request);
    if (request.isForCustomer) workedAt = request.to;
  });
  changeLog.onInterval = ({ from, to, changes }) =>
    void looks.push({ from, to, changes: workedAt > from ? undefined : changes() });

  return (runs) => {
    stop();
    changeLog.onInterval = undefined;
    // The cursor of a slow reader comes late too, but it names the customer's own row in each run.
    const isCursor = (change: Change): boolean =>
      [...change.cells.keys()].some((column) => masks.references.followsPosition(change, column));
    const counts = runs.flatMap(({ changes }) => changes).filter((change) => movesNumbers(change) && !isCursor(change));
    const shared = new Set(counts.map(rowOf));
    // Keys of a cache come and go by themselves.
    const lasting = (changes: readonly Change[]): readonly Change[] =>
      masks.compared(changeLog.noise.without(changes)).filter(({ kind }) => kind !== 'cache');
    const compared = looks.map((look) => ({ ...look, changes: look.changes && lasting(look.changes) }));
    const names = flushesIn(compared, joined(requests), shared)
      .flatMap(({ table, cells }) => [...cells.keys()].map((column) => `${table}.${column}`))
      .filter((name) => !masks.isNamed(name));
    masks.leaveOut(names);
    return [...new Set(names)].map((name) => ({
      name,
      text: `${name} changes in the background, like a counter that is flushed from memory, so it is not compared`,
    }));
  };
}

/** It may note the time of that too. */
function movesNumbers(change: Change): boolean {
  const values = [...change.cells.values()].filter((value) => value !== anyTime);
  const isShared = change.is === 'changed' && !carriesId(change);
  return isShared && values.length > 0 && values.every(isDifference);
}

/** A look may fall between two writes of one piece of work, so all looks at that work count. */
function flushesIn(looks: readonly Look[], bursts: readonly Burst[], shared: ReadonlySet<string>): readonly Change[] {
  const hasOnlyNumbers = ({ changes }: Look): boolean =>
    changes?.every((change) => movesNumbers(change) && shared.has(rowOf(change))) === true;
  const isFlush = (burst: Burst): boolean =>
    !burst.isForCustomer && looks.filter((look) => overlap(look, burst)).every(hasOnlyNumbers);
  const others = bursts.filter((burst) => !isFlush(burst));
  return looks
    .filter((look) => hasOnlyNumbers(look) && !others.some((burst) => overlap(look, burst)))
    .flatMap(({ changes = [] }) => changes);
}
