/** The first half of a trial: arm, visit, heal. */
import { occurrencesAt } from '../../explore/aim.ts';
import type { PlannedFailure } from '../../explore/plan.ts';
import type { ArmedFault } from '../inject/aimed-faults.ts';
import type { Instance } from './instance.ts';
import type { Visit } from './sources/source.ts';

export interface Injected {
  readonly visit: Visit;
  /** Why a failure had no effect. Absent: all reached their seams. */
  readonly missed?: string;
}

/** A request is late, or unanswered, for longer than most callers wait, and not as long as the customer does. */
const waitsMs = 3000;
/**
 * Behind the response, a failure of every attempt lasts so long: some retries a second apart, or the quick ones of a
 * quorum's client. Before it, until the customer has given up.
 */
const lastsMs = { usual: 4000, atQuorum: 1500 };
const lastsAtMostMs = 5000;
const pollMs = 10;

/** `hurry` lets timers fire early, for a second failure that waits for a recovery job. */
export async function visitUnderFailures(
  instance: Instance,
  journey: string,
  failures: readonly PlannedFailure[],
  retries: boolean,
  hurry: () => Promise<unknown>,
): Promise<Injected> {
  const { run, faults, seams, roleOf, stage } = instance;
  const { clock, signal } = run;
  const msSince = (at: number): number => (clock.now() - at) / 1e6;
  let endedAt: number | undefined;
  let hadNoAnswer = false;
  seams.begin();

  const guard = async (
    { kind, seam }: PlannedFailure,
    { fault, heal }: ArmedFault,
    isSecond: boolean,
  ): Promise<string | undefined> => {
    const waitWhile = async (condition: () => boolean): Promise<void> => {
      while (condition() && !signal.aborted) await clock.sleep(pollMs);
    };
    const mayCome = (patienceMs: number): boolean =>
      fault.hits === 0 && (endedAt === undefined || msSince(endedAt) < patienceMs);
    if (isSecond) {
      await waitWhile(() => mayCome(300));
      if (fault.hits === 0) await hurry();
    }
    await waitWhile(() => mayCome(2 * seam.atMs + 2000));
    // A circuit breaker that an earlier trial has opened delays the request.
    while (mayCome(stage.horizonMs) && !signal.aborted && (await stage.activity.untilQuiet(0, signal)) !== undefined)
      await clock.sleep(10 * pollMs);
    const hitAt = clock.now();
    const { failure, lasts, isLong } = kind;
    const behindMs = seam.callees.size > 1 ? lastsMs.atQuorum : lastsMs.usual;
    if (isLong) await waitWhile(() => fault.hits > 0 && msSince(hitAt) < stage.horizonMs);
    else if (lasts !== undefined)
      await waitWhile(() => !hadNoAnswer && msSince(hitAt) < (endedAt === undefined ? lastsAtMostMs : behindMs));
    else if (failure.name === 'hold' || ('how' in failure && failure.how === 'silence'))
      await waitWhile(() => msSince(hitAt) < waitsMs);
    else await waitWhile(() => fault.hits > 0 && fault.state !== 'spent' && msSince(hitAt) < lastsAtMostMs);
    const failed = (await heal()).proofs.find(({ holds }) => !holds);
    return failed && (failed.detail ?? `nothing shows that ${failed.claim}`);
  };

  const guarded = Promise.all(
    failures.map((one, at) => guard(one, faults.arm(one.kind.failure, occurrencesAt(one, seams, roleOf)), at > 0)),
  );
  const onNoAnswer = (): void => {
    hadNoAnswer = true;
  };
  const visiting = instance.visit(journey, { retries, onNoAnswer, afterSpared: instance.settle }).finally(() => {
    endedAt = clock.now();
  });
  void visiting.then(({ steps }) => steps.some(({ outcome }) => outcome !== 'ok') && onNoAnswer(), onNoAnswer);
  const [visit, misses] = await Promise.all([visiting, guarded]);
  stage.activity.markChanged();
  const missed = misses.find((why) => why !== undefined);
  return { visit, ...(missed !== undefined && { missed }) };
}
