/** An attempt in which a replica gets nothing from its primary for the whole journey. */
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { everyAttemptMs, requestWaitMs } from '../../../../runs/index.ts';
import type { Injected } from '../inject.ts';
import type { Attempt, AttemptContext } from '../types.ts';
import type { AttemptKind } from './kind.ts';

export const lag: AttemptKind = {
  isFor: ({ trial }) => trial?.planned[0]?.kind.failure.name === 'lag',
  visit: visitWithLag,
};

async function visitWithLag({ instance }: AttemptContext, { learned, trial, retries }: Attempt): Promise<Injected> {
  const { name, seams, pauseMs, runMs } = learned;
  const replica = trial?.planned[0]?.seam.to ?? '';
  const { plane, state, settler, clock, signal } = instance.system;
  const { roleOf } = instance;
  const primaries = state.primariesOf?.(replica) ?? [];
  // The replica has opened the connection, so the stream is its response. Its own heartbeats pass.
  const cut = plane.cut(({ from, to }) => (roleOf(from) === replica && primaries.includes(to) ? ['response'] : []));
  const beganAt = clock.now();
  let hasEnded = false;
  const holdBack = async (): Promise<number> => {
    // With synchronous replication the customer waits for the replica, so this must end by itself.
    await settler.waitWhile(() => !hasEnded, 2 * runMs + everyAttemptMs.atMost, signal);
    const lastReadMs = seams.findLast(({ to }) => to === replica)?.atMs ?? 0;
    const isDue = (): boolean => msOf(clock.now() - beganAt) < requestWaitMs.inTrial(lastReadMs) + pauseMs;
    await settler.waitWhile(isDue, Number.POSITIVE_INFINITY, signal);
    return cut.heal();
  };
  instance.seams.begin();
  const visiting = instance.visit(name, { retries }).finally(() => {
    hasEnded = true;
  });
  const [visit, held] = await Promise.all([visiting, holdBack()]).finally(() => cut.heal());
  settler.activity.markChanged();
  return { visit, ...(held === 0 && { apart: `${replica} was sent nothing meanwhile` }) };
}
