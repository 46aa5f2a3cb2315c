/** A visit under failures: arm them, let the customer make the journey, heal. */
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { AimedFault, Failure } from '../../../../nemesis/aimed/index.ts';
import type { Disturbance, Instance, Learned, RunningSystem, Visit } from '../../../baseline/index.ts';
import { occurrencesAt, type PlannedFailure } from '../../../baseline/index.ts';
import { delayMs, everyAttemptMs, pollMs, proofWaitMs, requestWaitMs } from '../../../run/index.ts';
import type { Played } from './races/sent.ts';
import type { Story } from './races/story.ts';

export interface Injected {
  readonly visit: Visit;
  /** Why a failure had no effect. Absent: all reached their seams. */
  readonly missed?: string;
  /** Why an expected ending would show nothing. */
  readonly missedIfExpected?: string;
  /** Why the two sides of a race did not meet, or there was nothing to close. */
  readonly apart?: string;
  /**
   * One side of a race was let go because the other was silent, for so long in all. That one may only have been slow,
   * so the next try has more patience.
   */
  readonly silentMs?: number;
  /** A caller has given up on a request that a race held. That is a time-out, for which there are other trials. */
  readonly wasHeldTooLong?: true;
  /** The pause that a control would have to repeat. */
  readonly paused?: Disturbance;
  /** See `Observation`. */
  readonly overwritten?: readonly string[];
  readonly story?: Story;
  /** Of a schedule. Absent: its set-up did not come as far. */
  readonly played?: Played;
}

/** How far the customer is. */
interface Progress {
  hasEnded: boolean;
  hadNoAnswer: boolean;
}

const endless = Number.POSITIVE_INFINITY;

/** `age` lets timers fire early, for a second failure that waits for a recovery job. */
export async function visitUnderFailures(
  instance: Instance,
  { name, pauseMs }: Pick<Learned, 'name' | 'pauseMs'>,
  failures: readonly PlannedFailure[],
  retries: boolean,
  age?: () => Promise<unknown>,
): Promise<Injected> {
  const { system, seams, roleOf } = instance;
  const progress: Progress = { hasEnded: false, hadNoAnswer: false };
  seams.begin();
  const healed = failures.map(async (planned, at) => {
    const { fault, heal } = system.arm(planned.kind.failure as Failure, occurrencesAt(planned, seams, roleOf));
    await awaitHit(system, fault, planned.seam.atMs, pauseMs, progress, at > 0 ? age : undefined);
    if (fault.hits > 0) await letLast(system, fault, planned, progress);
    const failed = (await heal()).proofs.find(({ holds }) => !holds);
    return failed && (failed.detail ?? `nothing shows that ${failed.claim}`);
  });
  const onNoAnswer = (): void => {
    progress.hadNoAnswer = true;
  };
  const visiting = instance.visit(name, { retries, onNoAnswer }).finally(() => {
    progress.hasEnded = true;
  });
  void visiting.then(({ steps }) => steps.some(({ outcome }) => outcome !== 'ok') && onNoAnswer(), onNoAnswer);
  const [visit, misses] = await Promise.all([visiting, Promise.all(healed)]);
  system.settler.activity.markChanged();
  const missed = misses.find((why) => why !== undefined);
  return { visit, ...(missed !== undefined && { missed }) };
}

async function awaitHit(
  { settler, clock, signal }: RunningSystem,
  fault: AimedFault,
  usualMs: number,
  pauseMs: number,
  progress: Progress,
  age: (() => Promise<unknown>) | undefined,
): Promise<void> {
  const isWaiting = (): boolean => fault.hits === 0 && !signal.aborted;
  await settler.waitWhile(() => isWaiting() && !progress.hasEnded, endless, signal);
  const endedAt = clock.now();
  if (age !== undefined) {
    await settler.waitWhile(isWaiting, requestWaitMs.beforeAgeing + pauseMs, signal);
    if (isWaiting()) await age();
  }
  await settler.waitWhile(isWaiting, Math.max(requestWaitMs.inTrial(usualMs), pauseMs), signal);
  // A circuit breaker that an earlier trial has opened delays the request, and the work stays pending meanwhile.
  const isPending = async (): Promise<boolean> => (await settler.activity.untilQuiet(0, signal)) !== undefined;
  while (isWaiting() && msOf(clock.now() - endedAt) < settler.horizonMs && (await isPending()))
    await clock.sleep(10 * pollMs);
}

function letLast(
  { settler, clock, signal }: RunningSystem,
  fault: AimedFault,
  { kind: { failure, lasts, isLong }, seam }: PlannedFailure,
  progress: Progress,
): Promise<void> {
  const hitAt = clock.now();
  const goesOn = (ms: number): boolean => {
    if (isLong) return ms < settler.horizonMs;
    if (lasts !== undefined) {
      const behindResponse = seam.callees.size > 1 ? everyAttemptMs.atQuorum : everyAttemptMs.usual;
      return !progress.hadNoAnswer && ms < (progress.hasEnded ? behindResponse : everyAttemptMs.atMost);
    }
    const keepsCallerWaiting = failure.name === 'hold' || ('how' in failure && failure.how === 'silence');
    // It may use up its grace period.
    const isDeploy = 'does' in failure && failure.does === 'deploy';
    return keepsCallerWaiting
      ? ms < delayMs
      : fault.state !== 'spent' && ms < (isDeploy ? proofWaitMs.inTest : proofWaitMs.inTrial);
  };
  return settler.waitWhile(() => goesOn(msOf(clock.now() - hitAt)), endless, signal);
}
