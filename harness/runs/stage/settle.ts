/**
 * The one way to let a system settle, for the load of journeys, the tests of a started system and the explorer:
 *
 * 1. `heal` starts the nodes that are down.
 * 2. `untilQuiet` waits until the traffic shows no more work.
 * 3. A timer may still fire then. So what looks wrong is looked at again in a `HorizonWait`, and counts only once a
 *    horizon has passed without a change.
 */

import type { Busy } from '../../../core/evidence/steps.ts';
import { msOf, nsOf } from '../../../core/util/nanoseconds.ts';
import type { Activity, Waiting } from '../../workloads/index.ts';
import type { Remark } from '../remarks.ts';
import type { Disturbance } from '../settle/start-all-nodes.ts';
import type { RunClock, Stalls } from '../time.ts';
import { lookPauseMs, patienceMsOf, pollMs } from './patience.ts';

export type Clock = Pick<RunClock, 'now' | 'sleep'>;

export interface Healed {
  /** All nodes run and are ready. If not, the last remark says why. */
  readonly isWhole: boolean;
  readonly remarks: readonly Remark[];
}

export interface SettlerOptions {
  readonly clock: Clock;
  readonly stalls: Pick<Stalls, 'totalNs'>;
  readonly activity: Activity;
  readonly horizonMs: number;
  startNodes(after: Disturbance): Promise<Healed>;
}

interface WaitOptions extends Omit<SettlerOptions, 'activity'> {
  readonly activity: Pick<Activity, 'changedAt'>;
}

export class Settler {
  readonly activity: Activity;
  readonly horizonMs: number;
  readonly #options: SettlerOptions;

  constructor(options: SettlerOptions) {
    this.#options = options;
    this.activity = options.activity;
    this.horizonMs = options.horizonMs;
  }

  async heal(after: Disturbance): Promise<Healed> {
    const healed = await this.#options.startNodes(after);
    // No proxy sees a node start, but it may begin with work that it finds.
    this.activity.markChanged();
    return healed;
  }

  /** Resolves with `undefined` once the system is quiet, or with what keeps it busy when the patience is used up. */
  untilQuiet(signal: AbortSignal, waiting?: Waiting): Promise<Busy | undefined> {
    return this.activity.untilQuiet(patienceMsOf(this.horizonMs), signal, waiting);
  }

  /** Gives up once nothing has changed for `calmMs`, or when the patience is used up on top of that. */
  async waitWhile(condition: () => boolean, calmMs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const beganAt = clock.now();
    const hasPatience = (): boolean =>
      msOf(clock.now() - Math.max(beganAt, this.activity.changedAt)) < calmMs &&
      msOf(clock.now() - beganAt) < calmMs + patienceMsOf(this.horizonMs);
    while (condition() && !signal.aborted && hasPatience()) await clock.sleep(pollMs);
  }

  /** Lets the timers fire that were set until `since`, a time of the clock. Rejects when the signal aborts. */
  async outlastTimers(since: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    await clock.sleep(msOf(since + nsOf(this.horizonMs) - clock.now()), signal);
  }

  /** `activity`: for a caller that knows better than the traffic what counts as a change. */
  beginWait(activity: WaitOptions['activity'] = this.activity): HorizonWait {
    return new HorizonWait({ ...this.#options, activity });
  }
}

/** How far the wait had come at one look. */
export interface Waited {
  /** How long nothing had changed before the look. */
  readonly calmMs: number;
  /** That was a whole horizon, so what the look has seen is final. */
  readonly isHorizonOver: boolean;
  /** Something changed during the look, so it may have read one store before that and another after. */
  readonly isTorn: boolean;
  /** The system has gone on changing for longer than the patience. The horizon may never come. */
  readonly isOverdue: boolean;
}

/** Time in which the harness was stalled doesn't count, because nothing passes its proxies then. */
export class HorizonWait {
  readonly #options: WaitOptions;
  /** Of the first look, or of the last progress. The time that a killed node takes to start lies before it. */
  #progressAt: number | undefined;
  #calmFrom = 0;
  #changedAt: number;
  /** The total of stalls before the last change, before the last progress, and at the last look. */
  readonly #stalledNs: Record<'change' | 'progress' | 'look', number>;
  #pauseMs = lookPauseMs.first;
  #lookMs = 0;
  #calmMs = 0;

  constructor(options: WaitOptions) {
    this.#options = options;
    this.#changedAt = options.activity.changedAt;
    const total = options.stalls.totalNs();
    this.#stalledNs = { change: total, progress: total, look: total };
  }

  async look<Seen>(read: () => Promise<Seen>): Promise<Waited & { readonly seen: Seen }> {
    const { clock, stalls, activity, horizonMs } = this.#options;
    const [beganAt, changedBefore, stalled] = [clock.now(), activity.changedAt, this.#stalledNs];
    this.#progressAt ??= beganAt;
    const seen = await read();
    this.#lookMs = msOf(clock.now() - beganAt);
    if (activity.changedAt !== this.#changedAt) stalled.change = stalled.look;
    this.#changedAt = activity.changedAt;
    stalled.look = stalls.totalNs();
    const calmMs = msOf(beganAt - Math.max(this.#calmFrom, this.#changedAt) - (stalled.look - stalled.change));
    this.#calmMs = calmMs;
    const workMs = msOf(this.#changedAt - this.#progressAt - (stalled.look - stalled.progress));
    return {
      seen,
      calmMs,
      isHorizonOver: calmMs >= horizonMs,
      isTorn: this.#changedAt !== changedBefore,
      isOverdue: workMs > patienceMsOf(horizonMs),
    };
  }

  /** Something has come right, so the horizon and the patience begin again. */
  markProgress(): void {
    this.#progressAt = this.#calmFrom = this.#options.clock.now();
    this.#calmMs = 0;
    this.#stalledNs.change = this.#stalledNs.progress = this.#stalledNs.look;
  }

  /** At least as long as the last look took, so that looking leaves the system half of the time. */
  async pause(): Promise<void> {
    const { clock, activity, horizonMs } = this.#options;
    // The look at the end of the horizon must not be late.
    const until = clock.now() + nsOf(Math.min(lookPauseMs.whenCalm, this.#calmMs / 4, horizonMs - this.#calmMs));
    await clock.sleep(Math.max(this.#pauseMs, this.#lookMs));
    while (clock.now() < until && activity.changedAt === this.#changedAt) await clock.sleep(lookPauseMs.max);
    this.#pauseMs = Math.min(lookPauseMs.max, 2 * this.#pauseMs);
  }
}
