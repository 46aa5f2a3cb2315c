/**
 * A service may serve customers while it still works off a table of migrations or old jobs. What those change would
 * fall into one fault-free run or another, and raise other questions each time. So the first customer waits for them.
 */
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { isTableOf } from '../../logic/index.ts';
import type { Instance } from './instance.ts';
import { rowOf } from './noise.ts';

const lookMs = 1000;
/** If no row goes for so long, the others are there to stay. */
const calmMs = 5000;
const waitMsMax = 120_000;

export async function awaitBacklog(instance: Instance, notice: (text: string) => void): Promise<void> {
  const { clock, signal, settler, isAttached } = instance.system;
  const { drained } = settler.activity.background;
  if (drained.length === 0 || isAttached) return;
  const rowsNow = async (): Promise<ReadonlySet<string>> => {
    const { tables } = await instance.snapshot();
    const own = tables.filter(({ name, kind }) => kind === 'rows' && drained.some((one) => isTableOf(one, name)));
    return new Set(own.flatMap(({ name, rows }) => [...rows.keys()].map((key) => rowOf({ table: name, key }))));
  };
  // New rows don't count, since a periodic job adds them for ever.
  const first = [...(await rowsNow())];
  const beganAt = clock.now();
  let shrunkAt = beganAt;
  let left = first.length;
  while (left > 0 && msOf(clock.now() - shrunkAt) < calmMs) {
    await clock.sleep(lookMs, signal);
    const rows = await rowsNow();
    const { length } = first.filter((row) => rows.has(row));
    if (length < left) shrunkAt = clock.now();
    left = length;
    const waitedMs = msOf(clock.now() - beganAt);
    if (waitedMs < 2 * calmMs) continue;
    const wholeMs = (waitedMs * first.length) / (first.length - left);
    if (wholeMs > waitMsMax) return;
    notice(`after each start, the first customer waits until the system has worked off ${drained.join(', ')}`);
  }
}
