/** Makes attempts one after another on a shared instance, and records each ending under the trial that caused it. */

import assert from 'node:assert';
import { type Ending, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import {
  type AttemptOfTrial,
  endsNode,
  entriesOf,
  type Finding,
  isOpen,
  judgementIn,
  type PlannedTrial,
  standingIn,
} from '../../logic/index.ts';
import { type AttemptRunner, type Outcome, type TrialAttempt, watchKey } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import type { Recorder } from '../record/index.ts';
import { withoutReset } from '../system/index.ts';

export type Repeat = (trial: PlannedTrial) => Pick<Ending, 'command' | 'test'>;

/** So many endings in a row may wait for a trial that holds. If the system is broken, all are made again. */
const unprobedMax = 4;

export class TrialRunner {
  readonly runner: AttemptRunner;
  readonly recorder: Recorder;
  journeys: readonly Learned[] = [];
  readonly #planned: ReadonlyMap<string, PlannedTrial>;
  readonly #repeat: Repeat;
  /** The attempts since a customer was last served as ever. `unprobed`: it has an ending. */
  #suspects: { readonly attempt: TrialAttempt; readonly unprobed?: Outcome }[] = [];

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

  /**
   * A system that an earlier trial has broken would make every later ending wrong. The next trial that holds shows that
   * it works, and a customer without faults comes only if none does.
   */
  async make(attempt: TrialAttempt, mayRepeat: boolean): Promise<Outcome> {
    const { runner } = this;
    await this.#probeBefore(attempt);
    const outcome = await runner.attempt(attempt);
    const isProbed = this.#needsProbe(attempt, outcome) && !runner.needsResetAfter(outcome);
    const stuck = isProbed ? await runner.probe(attempt.learned, outcome) : undefined;
    if (stuck !== undefined && !runner.options.canReset) {
      const suspects = [...new Set([this.#suspects.at(-1)?.attempt.trial.name ?? [], attempt.trial.name].flat())];
      this.recorder.doubt(
        `after ${suspects.join(' or ')}, ${stuck.laterDifference ?? stuck.finding?.summary}`,
        suspects,
      );
      await this.#keep(attempt, stuck, true);
      return stuck;
    }
    const losesSuspects = runner.needsResetAfter(outcome) && this.#suspects.some(({ unprobed }) => unprobed);
    if (stuck !== undefined || (losesSuspects && runner.options.canReset)) {
      await this.findCulprit(attempt);
      return this.makeAndProbe(attempt);
    }
    const isServed = isProbed || (outcome.compared.told === 'success' && !isOpen(outcome.finding));
    const isUnprobed = !isProbed && isOpen(outcome.finding);
    this.#suspects = [...(isServed ? [] : this.#suspects), { attempt, ...(isUnprobed && { unprobed: outcome }) }];
    await this.#keep(attempt, outcome, !(mayRepeat && isDisturbed(outcome)));
    return outcome;
  }

  /** A restart would repair what the last trials have broken, and another journey may not need it. */
  async #probeBefore({ learned, trial }: TrialAttempt): Promise<void> {
    const { attempt, unprobed } = this.#suspects.findLast((one) => one.unprobed) ?? {};
    if (attempt === undefined || unprobed === undefined || !this.runner.options.canReset) return;
    if (attempt.learned === learned && !trial.planned.some(({ kind }) => endsNode(kind) || kind.isUnaimed)) return;
    if ((await this.runner.probe(attempt.learned, unprobed)) === undefined) this.#suspects = [];
    else await this.findCulprit();
  }

  #needsProbe({ trial }: TrialAttempt, { missed, finding, compared }: Outcome): boolean {
    if (missed !== undefined || (compared.told !== 'success' && trial.planned.some(({ kind }) => kind.isUnaimed)))
      return true;
    if (!isOpen(finding)) return false;
    const isNew = !standingIn(this.recorder.log).some(({ ending }) => ending.id === finding.id);
    const { canReset } = this.runner.options;
    const waiting = this.#suspects.filter(({ unprobed }) => unprobed !== undefined).length;
    // A finding is confirmed next. And without a reset, nothing can be made again.
    return (isNew && (wouldBeInvalid(finding) || !canReset)) || waiting >= (canReset ? unprobedMax : 1);
  }

  /** The system no longer serves customers. Resolves with whether one of the last trials has an ending alone. */
  async findCulprit(except?: TrialAttempt): Promise<boolean> {
    // An ending may be the work of the attempt before it.
    const others = this.#suspects.filter(({ attempt, unprobed }, at, all) => {
      const next = all[at + 1];
      return unprobed !== undefined || (next ? next.unprobed !== undefined : attempt.trial !== except?.trial);
    });
    await this.reset();
    let isFound = false;
    for (const { attempt, unprobed } of others) {
      const again = await this.makeAndProbe(attempt);
      if (unprobed !== undefined && (again.missed ?? again.mistake) === undefined)
        this.recorder.add({ is: 'withdrawn', attempts: [unprobed.beganMs] });
      isFound ||= again.finding !== undefined;
    }
    return isFound;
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
        `a check failed during ${attempt.trial.name}; without --reset, an earlier trial can't be ruled out as its cause, and no further trial is made`,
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
    this.#suspects = [];
    this.recorder.add({ is: 'timers ended', endedMs: this.recorder.nowMs });
    await this.runner.close();
  }
}

/** Late work of an earlier trial may also have added rows that carry no id. */
export const isDisturbed = ({ finding, late }: Outcome): boolean => finding !== undefined && late.length > 0;
