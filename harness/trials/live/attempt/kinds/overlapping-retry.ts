/**
 * A retry overlaps its first try, which is slow at its first write. A receiver that looks a key up and stores it later
 * then does the work twice.
 *
 * If the call has a key, the harness sends a copy as the first try, and lets the caller's own request be the retry. So
 * the caller gets the response of the later try, as it would after a time-out. Without a key, only the caller can show
 * that it would try again, so the write is held until it does.
 */
import type { Deliver, RequestView } from '../../../../../core/contracts/links.ts';
import { whyUnproven } from '../../../../../core/evidence/faults.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { callAround, isAlike, occurrencesAt, type PlannedFailure, type SeenSeam } from '../../../../plan/index.ts';
import { delayMs, everyAttemptMs, requestWaitMs } from '../../../../runs/index.ts';
import type { Injected } from '../inject.ts';
import type { Attempt, AttemptContext } from '../types.ts';
import type { AttemptKind } from './kind.ts';

export const overlappingRetry: AttemptKind = {
  isFor: ({ trial }) => trial?.planned.length === 1 && trial.planned[0]?.kind.name === 'overlapping-retry',
  visit,
  isTriedAgain: true,
  armsFaults: true,
};

async function visit({ instance }: AttemptContext, { learned, trial, retries }: Attempt): Promise<Injected> {
  const { system, seams, roleOf } = instance;
  const { plane, settler, clock, signal } = system;
  const planned = trial?.planned[0] as PlannedFailure;
  const call = callAround(planned.seam, learned.seams) as SeenSeam;
  const usualMs = msOf((call.record?.endedAt ?? 0) - (call.record?.receivedAt ?? 0));
  const waitWhile = (holds: () => boolean, limitMs: number): Promise<void> => settler.waitWhile(holds, limitMs, signal);

  seams.begin();
  const { id, fault, heal } = system.arm(
    { name: 'hold' },
    occurrencesAt(planned, seams, roleOf),
    planned.nemesis?.name,
  );
  /** The caller's own requests, from the one that the held write belongs to. */
  const tries: RequestView[] = [];
  let copy: Promise<unknown> | undefined;
  const sendFirstTry = async (deliver: Deliver): Promise<void> => {
    let isOver = false;
    copy = deliver().finally(() => {
      isOver = true;
    });
    await waitWhile(() => fault.hits === 0 && !isOver, settler.horizonMs);
  };
  let calls = 0;
  const nth = learned.seams.filter((one) => isAlike(one, call) && one.atMs <= call.atMs).length;
  const remove = plane.addRule({
    id: 'overlapping retry',
    decide(request) {
      const seam = seams.seamOf(request);
      if (seam === undefined || !isAlike({ ...seam, view: request }, call) || ++calls < nth) return undefined;
      if (tries.push(request) === 1 && request.idempotencyKey !== undefined) request.copies = { before: sendFirstTry };
      return undefined;
    },
  });
  const isOpen = (request: RequestView | undefined): boolean =>
    plane.inFlight().some(({ receivedAt }) => receivedAt === request?.receivedAt);

  let hasEnded = false;
  const hold = async (): Promise<string | undefined> => {
    await waitWhile(() => fault.hits === 0 && !hasEnded, Number.POSITIVE_INFINITY);
    await waitWhile(() => fault.hits === 0, Math.max(requestWaitMs.inTrial(planned.seam.atMs), learned.pauseMs));
    const retry = (): RequestView | undefined => tries[copy === undefined ? 1 : 0];
    if (fault.hits > 0) {
      await waitWhile(() => retry() === undefined && isOpen(tries[0]), settler.horizonMs);
      // The caller has given up on its first try, and may be in its back-off.
      await waitWhile(() => retry() === undefined && !isOpen(tries[0]), everyAttemptMs.usual);
      // A retry that takes much longer than usual waits for a lock of the first try.
      await waitWhile(() => isOpen(retry()), Math.min(delayMs, 500 + 4 * usualMs));
    }
    const missed = whyUnproven(await heal());
    await Promise.race([copy, clock.sleep(copy === undefined ? 0 : delayMs, signal)]).catch(() => undefined);
    return missed;
  };
  const visiting = instance.visit(learned.name, { retries }).finally(() => {
    hasEnded = true;
  });
  const [visited, missed] = await Promise.all([visiting, hold()]).finally(remove);
  settler.activity.markChanged();
  return { visit: visited, faults: [id], ...defined({ missed }) };
}
