/** A visit under failures: arm them, let the customer make the journey, heal. */

import type { Change } from '../../../../checkers/effects/index.ts';
import { whyUnproven } from '../../../../core/evidence/faults.ts';
import type { TakeoverFacts } from '../../../../core/evidence/takeover.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { AimedFault, Failure } from '../../../../nemesis/aimed/index.ts';
import type { Visit } from '../../../customers/index.ts';
import type { Disturbance, Instance, Learned, RunningSystem } from '../../../learn/index.ts';
import { occurrencesAt, type PlannedFailure } from '../../../plan/index.ts';
import { type ArmedFault, delayMs, everyAttemptMs, pollMs, proofWaitMs, requestWaitMs } from '../../../runs/index.ts';
import { Owners } from './owners.ts';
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
  /** See `Observation`. */
  readonly deadLetters?: readonly string[];
  /** The customer has stopped polling while its fault still lasted, so its command's failure says nothing. */
  readonly hasOutlastedPolls?: true;
  /** The ids of its faults. */
  readonly faults?: readonly string[];
  /** See `Ending`. */
  readonly besides?: string;
  /**
   * Another node has taken over. `changes`: by then, before the paused one went on. `leased`: the tables of its lease.
   */
  readonly takeover?: {
    readonly facts: TakeoverFacts;
    readonly changes: readonly Change[];
    readonly leased: readonly string[];
    /** See `Observation`. */
    readonly hasOutwaitedPause?: boolean;
  };
  /** The pause that a control would have to repeat. */
  readonly paused?: Disturbance;
  /** See `Observation`. */
  readonly overwritten?: readonly string[];
  /** See `Observation`. */
  readonly stoppedJob?: string;
  /** The periodic job is slow, and had not come again when the customer came. */
  readonly jobState?: () => JobState;
  /** The request that seemed periodic has not come. */
  readonly isNoJob?: true;
  readonly story?: Story;
  /** Of a schedule. Absent: its set-up did not come as far. */
  readonly played?: Played;
}

/** Of a periodic job after its failure. `cut off`: its node has ended, and the timers with it. */
export type JobState = 'back' | 'awaited' | 'stopped' | 'cut off';

/** How far the customer is. */
export interface Progress {
  hasEnded: boolean;
  hadNoAnswer: boolean;
  /** Of a single customer, once it has ended. */
  visit?: Visit;
}

interface Waits {
  /** Keeps the first fault in place for as long as it must last. Absent: its kind says how long. */
  readonly outlast?: ((armed: ArmedFault, progress: Progress) => Promise<void>) | undefined;
  /** This and the rest are for a second fault. It lets timers fire early, in case the request is a recovery job's. */
  readonly age?: (() => Promise<unknown>) | undefined;
  /** It waits at least so long, although the request has come sooner before. */
  readonly waitMs?: number;
  /** The first still fails every try. Its caller may be silent for long, and then send the request after all. */
  isFirstOn?(): boolean;
}

const endless = Number.POSITIVE_INFINITY;

export async function visitUnderFailures(
  instance: Instance,
  learned: Learned,
  failures: readonly PlannedFailure[],
  retries: boolean,
  { outlast, ...second }: Omit<Waits, 'isFirstOn'> = {},
): Promise<Injected> {
  const { system, seams, roleOf } = instance;
  const progress: Progress = { hasEnded: false, hadNoAnswer: false };
  const { name, pauseMs } = learned;
  seams.begin();
  const owners = failures.some(({ nemesis }) => nemesis?.isById) ? new Owners(instance) : undefined;
  const faults: string[] = [];
  let isFirstOn = failures[0]?.kind.endsWithRetries === true;
  const healed = failures.map((planned, at) => {
    const { kind, nemesis } = planned;
    const aim = (nemesis?.isById && owners?.aimAt(planned, learned)) || occurrencesAt(planned, seams, roleOf);
    const covers: typeof aim.covers = (edge) => aim.covers(edge) && nemesis?.covers(edge) !== false;
    const armed = system.arm(kind.failure as Failure, { ...aim, covers }, nemesis?.name);
    faults.push(armed.id);
    if (at > 0) return awaitFault(system, armed, planned, pauseMs, progress, { ...second, isFirstOn: () => isFirstOn });
    return awaitFault(system, armed, planned, pauseMs, progress, { outlast }).finally(() => {
      isFirstOn = false;
    });
  });
  const onNoAnswer = (): void => {
    progress.hadNoAnswer = true;
  };
  const visiting = instance.visit(name, { retries, onNoAnswer }).finally(() => {
    progress.hasEnded = true;
  });
  void visiting.then((visit) => {
    progress.visit = visit;
    if (visit.steps.some(({ outcome }) => outcome !== 'ok')) onNoAnswer();
  }, onNoAnswer);
  const [visit, misses] = await Promise.all([visiting, Promise.all(healed)]).finally(owners?.stop);
  system.settler.activity.markChanged();
  const missed = misses.find((why) => why !== undefined);
  return { visit, faults, ...defined({ missed, besides: failures.map(resetOf).find(Boolean) }) };
}

/** A client may survive a lost response, and not the end of its connection. That needs another fix. */
function resetOf({ kind: { failure }, seam: { from, to, view } }: PlannedFailure): string | undefined {
  const isReset = failure.name.startsWith('lost-') && (!('how' in failure) || failure.how === 'reset');
  return isReset && view?.protocol !== 'http1'
    ? `to lose it, the harness also reset the connection from ${from} to ${to}`
    : undefined;
}

/** Heals it once it has hit and lasted, or can't hit any more. Resolves with why it had no effect. */
export async function awaitFault(
  system: RunningSystem,
  armed: ArmedFault,
  planned: PlannedFailure,
  pauseMs: number,
  progress: Progress,
  waits: Waits = {},
): Promise<string | undefined> {
  const { fault, heal } = armed;
  await awaitHit(system, fault, planned.seam.atMs, pauseMs, progress, waits);
  if (fault.hits > 0) await (waits.outlast?.(armed, progress) ?? letLast(system, fault, planned, progress));
  return whyUnproven(await heal());
}

async function awaitHit(
  { settler, clock, signal }: RunningSystem,
  fault: AimedFault,
  usualMs: number,
  pauseMs: number,
  progress: Progress,
  { age, waitMs = 0, isFirstOn }: Waits,
): Promise<void> {
  const isWaiting = (): boolean => fault.hits === 0 && !fault.isHealed && !signal.aborted;
  await settler.waitWhile(() => isWaiting() && !progress.hasEnded, endless, signal);
  const endedAt = clock.now();
  if (age !== undefined) {
    await settler.waitWhile(isWaiting, requestWaitMs.beforeAgeing + pauseMs, signal);
    if (isWaiting()) await age();
  }
  if (isFirstOn?.()) await settler.waitWhile(() => isWaiting() && isFirstOn(), endless, signal);
  await settler.waitWhile(isWaiting, Math.max(requestWaitMs.inTrial(usualMs), pauseMs, waitMs), signal);
  // A circuit breaker that an earlier trial has opened delays the request, and the work stays pending meanwhile.
  const isPending = async (): Promise<boolean> => (await settler.activity.untilQuiet(0, signal)) !== undefined;
  while (isWaiting() && msOf(clock.now() - endedAt) < settler.horizonMs && (await isPending()))
    await clock.sleep(10 * pollMs);
}

function letLast(
  { settler, clock, signal }: RunningSystem,
  fault: AimedFault,
  { kind: { failure, lasts, isLong }, seam, nemesis }: PlannedFailure,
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
    const downMs = failure.name === 'crash-point' && nemesis ? Number.POSITIVE_INFINITY : 0;
    if (nemesis?.silenceMs && keepsCallerWaiting) return fault.state !== 'spent' && ms < nemesis.silenceMs;
    return keepsCallerWaiting
      ? ms < delayMs
      : fault.state !== 'spent' && ms < Math.max(downMs, isDeploy ? proofWaitMs.inTest : proofWaitMs.inTrial);
  };
  return settler.waitWhile(() => goesOn(msOf(clock.now() - hitAt)), endless, signal);
}
