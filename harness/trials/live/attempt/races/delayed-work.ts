/** A job that is due a moment later leaves the system quiet before it runs. A serial run must not end in that gap. */
import { stepAt } from '../../../../../reports/findings/index.ts';
import type { Instance, Learned } from '../../../../learn/index.ts';
import { type SeenSeam, seamName } from '../../../../plan/index.ts';
import { learningCalmMs } from '../../../../runs/index.ts';

/** Waits briefly for the writes that follow the response to `step` without faults. */
export async function awaitDelayedWork(instance: Instance, { seams }: Learned, step: SeenSeam): Promise<void> {
  const { settler, signal } = instance.system;
  const answeredAt = step.record?.endedAt ?? Number.POSITIVE_INFINITY;
  const delayed = seams
    .filter(({ record }) => record !== undefined && record.effect !== 'none' && record.receivedAt > answeredAt)
    .filter((seam) => stepAt(seam, seams)?.request === step.request)
    .map(seamName);
  const isAwaited = (): boolean => delayed.some((name) => !instance.seams.seen.map(seamName).includes(name));
  if (!isAwaited()) return;
  await settler.waitWhile(isAwaited, learningCalmMs.cold, signal);
  await instance.settle();
}
