/**
 * A service may serve customers while it still works off a table of migrations or old jobs. What those change would
 * fall into one fault-free run or another, and raise other questions each time. So the first customer waits for them.
 */
import { msOf } from '../../../core/util/nanoseconds.ts';
import { isTableOf } from '../../plan/index.ts';
import type { Instance } from './instance.ts';

const lookMs = 1000;
/** If the tables don't shrink for so long, their rows are there to stay. */
const calmMs = 5000;
const waitMsMax = 120_000;

export async function awaitBacklog(instance: Instance, notice: (text: string) => void): Promise<void> {
  const { clock, signal, settler, isAttached } = instance.system;
  const { drained } = settler.activity.background;
  if (drained.length === 0 || isAttached) return;
  const rowsNow = async (): Promise<number> => {
    const { tables } = await instance.snapshot();
    const own = tables.filter(({ name, kind }) => kind === 'rows' && drained.some((one) => isTableOf(one, name)));
    return own.reduce((sum, { rows }) => sum + rows.size, 0);
  };
  const first = await rowsNow();
  const beganAt = clock.now();
  let shrunkAt = beganAt;
  let left = first;
  while (left > 0 && msOf(clock.now() - shrunkAt) < calmMs) {
    await clock.sleep(lookMs, signal);
    const rows = await rowsNow();
    if (rows < left) shrunkAt = clock.now();
    left = Math.min(left, rows);
    const waitedMs = msOf(clock.now() - beganAt);
    if (waitedMs < 2 * calmMs) continue;
    const wholeMs = (waitedMs * first) / (first - left);
    if (wholeMs > waitMsMax) return;
    notice(`after each start, the first customer waits until the system has worked off ${drained.join(', ')}`);
  }
}
