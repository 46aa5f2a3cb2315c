/** Makes attempts one after another on a shared instance, and records each ending under the trial that caused it. */

import assert from 'node:assert';
import type { Ending } from '../../../../core/evidence/exploration.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import {
  type AttemptOfTrial,
  entriesOf,
  type Finding,
  isOpen,
  judgementIn,
  type PlannedTrial,
  standingIn,
} from '../../../explore/index.ts';
import { type AttemptRunner, type Outcome, type TrialAttempt, watchKey } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import type { Recorder } from '../record/index.ts';
import { withoutReset } from '../system/index.ts';

export type Repeat = (trial: PlannedTrial) => Pick<Ending, 'command' | 'test'>;

export class TrialRunner {
  readonly runner: AttemptRunner;
  readonly recorder: Recorder;
  journeys: readonly Learned[] = [];
  readonly #planned: ReadonlyMap<string, PlannedTrial>;
  readonly #repeat: Repeat;
  #previous: TrialAttempt | undefined;
  #isUnprobed = false;

  constructor(runner: AttemptRunner, planned: ReadonlyMap<string, PlannedTrial>, repeat: Repeat) {
    this.runner = runner;
    this.recorder = runner.options.recorder;
    this.#planned = planned;
    this.#repeat = repeat;
  }

  /** What the log calls so. */
  attemptOf({ trial: name, retries }: Omit<AttemptOfTrial, 'beganMs'>): TrialAttempt {
    const trial = this.#planned.get(name);
    const learned = this.journeys.find((one) => one.name === trial?.journey);
    assert(trial !== undefined && learned !== undefined, `${name} is due, but was never planned`);
    return { learned, trial, retries };
  }

  /** The last one on this instance. */
  get previous(): TrialAttempt | undefined {
    return this.#previous;
  }

  /** A system that an earlier trial has broken would make every later ending wrong, so a surprise leads to a probe. */
  async make(attempt: TrialAttempt, mayRepeat: boolean): Promise<Outcome> {
    const previous = this.#previous;
    this.#previous = attempt;
    const outcome = await this.runner.attempt(attempt);
    const { missed, finding, compared } = outcome;
    // An ending that others had is no surprise, but two in a row may both be the work of a broken system.
    const isKnown = !this.#isUnprobed && standingIn(this.recorder.log).some(({ ending }) => ending.id === finding?.id);
    const mayNotRecover = compared.told !== 'success' && attempt.trial.planned.some(({ kind }) => kind.isBetween);
    const isSurprise = missed !== undefined || mayNotRecover || (isOpen(finding) && !isKnown);
    this.#isUnprobed = isOpen(finding) && !isSurprise;
    const stuck =
      isSurprise && !this.runner.needsResetAfter(outcome)
        ? await this.runner.probe(attempt.learned, outcome)
        : undefined;
    if (stuck !== undefined && !this.runner.options.canReset) {
      const suspects = [...new Set([previous?.trial.name ?? [], attempt.trial.name].flat())];
      this.recorder.doubt(
        `after ${suspects.join(' or ')}, ${stuck.laterDifference ?? stuck.finding?.summary}`,
        suspects,
      );
      await this.#keep(attempt, stuck, true);
      return stuck;
    }
    if (stuck !== undefined) {
      await this.reset();
      if (previous !== undefined && previous.trial !== attempt.trial) await this.makeAndProbe(previous);
      return this.makeAndProbe(attempt);
    }
    await this.#keep(attempt, outcome, !(mayRepeat && isDisturbed(outcome)));
    return outcome;
  }

  async makeAndProbe(attempt: TrialAttempt): Promise<Outcome> {
    const first = await this.runner.attempt({ ...attempt, mayPark: undefined });
    const outcome =
      (this.runner.needsResetAfter(first) ? undefined : await this.runner.probe(attempt.learned, first)) ?? first;
    if (outcome.laterDifference !== undefined)
      this.recorder.doubt(
        `after ${attempt.trial.name}, ${outcome.laterDifference}; if that comes without a fault too, ignore it in the accept file`,
        [attempt.trial.name],
      );
    await this.#keep(attempt, outcome, true);
    return outcome;
  }

  async #keep(attempt: TrialAttempt, outcome: Outcome, counts: boolean): Promise<void> {
    const { finding, missed, mistake } = outcome;
    if (counts && (missed ?? mistake) === undefined) {
      await this.observe(attempt, outcome);
      if (finding !== undefined && outcome.wasWatched && !isDisturbed(outcome))
        this.runner.watched.add(watchKey(attempt, finding));
    }
    if (!this.runner.needsResetAfter(outcome)) return;
    if (this.runner.options.canReset || finding?.kind === 'stuck' || finding?.hasFailedCheck !== true)
      await this.reset();
    else if (entriesOf(this.recorder.log, 'spoilt').length === 0) {
      this.recorder.add({ is: 'spoilt', why: withoutReset });
      this.recorder.doubt(
        `a check failed during ${attempt.trial.name}; without --reset, an earlier trial can't be ruled out as its cause`,
      );
    }
  }

  async observe(attempt: TrialAttempt, outcome: Outcome): Promise<void> {
    const { trial, retries, mode } = attempt;
    const { finding, suspects, beganMs, endedMs } = outcome;
    const { ends } = (await this.runner.open()).instance.system;
    // To repeat one that ends a node itself would cut the timers of others again.
    const hasEndedNode = ends.some(({ at }) => msOf(at) >= beganMs && msOf(at) <= endedMs);
    const mayHaveTimers = trial.planned.length > 0 && mode === undefined && !hasEndedNode && !isOpen(finding);
    this.recorder.add({
      is: 'observed',
      trial: trial.name,
      retries,
      beganMs,
      endedMs,
      ...(attempt.mayPark !== undefined && outcome.parking && { parking: outcome.parking }),
      ...(outcome.isParked && { parkedAtMs: endedMs }),
      suspects,
      ...(finding && { ending: await this.#endingOf(finding, attempt, outcome) }),
      ...(finding?.isFinal && { isFinal: true }),
      ...(mayHaveTimers && { hasTimersFromMs: endedMs }),
    });
  }

  /** A story takes time to read, so only the first trial with an ending gets one. */
  async #endingOf(finding: Finding, { trial, retries }: TrialAttempt, outcome: Outcome): Promise<Ending> {
    const foundAfterMs = this.recorder.sight(finding, trial);
    const same = standingIn(this.recorder.log).filter(({ ending }) => ending.id === finding.id);
    const hasStory = same.some((one) => one.trial === trial.name && one.ending.story !== undefined);
    const needsStory = !hasStory && (same[0]?.trial ?? trial.name) === trial.name;
    const story = needsStory && (await this.runner.storyOf(outcome));
    return { ...judgementIn(finding), ...this.#repeat(trial), trial: trial.name, retries, foundAfterMs, ...story };
  }

  async reset(): Promise<void> {
    this.#previous = undefined;
    this.recorder.add({ is: 'timers ended', endedMs: this.recorder.nowMs });
    await this.runner.close();
  }
}

/** Late work of an earlier trial may also have added rows that carry no id. */
export const isDisturbed = ({ finding, late }: Outcome): boolean => finding !== undefined && late.length > 0;
