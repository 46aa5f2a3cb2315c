/** Makes attempts one after another on a shared instance, and records each ending under the trial that caused it. */

import { type Finding, isOpen } from '../../../explore/index.ts';
import { type AttemptRunner, type Outcome, type TrialAttempt, watchKey } from '../attempt/index.ts';
import type { Findings } from '../record/index.ts';
import { CutTimers } from './cut-timers.ts';

export class TrialRunner {
  readonly #runner: AttemptRunner;
  readonly #findings: Findings;
  /** The attempts whose endings were recorded, and when each began. */
  readonly unexpected: { readonly attempt: TrialAttempt; readonly finding: Finding; readonly from: number }[] = [];
  readonly cutTimers = new CutTimers();
  #previous: TrialAttempt | undefined;
  #hasViolation = false;
  #isUnprobed = false;

  constructor(runner: AttemptRunner, findings: Findings) {
    this.#runner = runner;
    this.#findings = findings;
  }

  /** The last one on this instance. */
  get previous(): TrialAttempt | undefined {
    return this.#previous;
  }

  /** A violation stays in a system that can't be reset. It is still confirmed there, but no other trial is made. */
  get hasViolation(): boolean {
    return this.#hasViolation;
  }

  /** A system that an earlier trial has broken would make every later ending wrong, so a surprise leads to a probe. */
  async make(attempt: TrialAttempt, mayRepeat: boolean): Promise<Outcome> {
    const previous = this.#previous;
    this.#previous = attempt;
    const outcome = await this.#runner.attempt(attempt);
    const { missed, finding, compared } = outcome;
    // An ending that others had is no surprise, but two in a row may both be the work of a broken system.
    const isKnown = !this.#isUnprobed && this.unexpected.some((one) => one.finding.id === finding?.id);
    const mayNotRecover = compared.told !== 'success' && attempt.trial.planned.some(({ kind }) => kind.isBetween);
    const isSurprise = missed !== undefined || mayNotRecover || (isOpen(finding) && !isKnown);
    this.#isUnprobed = isOpen(finding) && !isSurprise;
    const stuck =
      isSurprise && !this.#runner.needsResetAfter(outcome)
        ? await this.#runner.probe(attempt.learned, outcome)
        : undefined;
    if (stuck !== undefined && !this.#runner.options.canReset) {
      const suspects = [...new Set([previous?.trial.name ?? [], attempt.trial.name].flat())];
      this.#findings.doubt(`after ${suspects.join(' or ')}, ${stuck.laterDifference ?? stuck.finding?.summary}`);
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
    const first = await this.#runner.attempt(attempt);
    const outcome =
      (this.#runner.needsResetAfter(first) ? undefined : await this.#runner.probe(attempt.learned, first)) ?? first;
    if (outcome.laterDifference !== undefined)
      this.#findings.doubt(
        `after ${attempt.trial.name}, ${outcome.laterDifference}; if that comes without a fault too, ignore it in the accept file`,
      );
    await this.#keep(attempt, outcome, true);
    return outcome;
  }

  async #keep(attempt: TrialAttempt, outcome: Outcome, counts: boolean): Promise<void> {
    const { finding, missed, mistake } = outcome;
    const isSound = counts && (missed ?? mistake) === undefined;
    if (isSound) this.#findings.suspect(attempt.trial, outcome.suspects);
    if (isSound) this.cutTimers.note(attempt, outcome, (await this.#runner.open()).instance);
    if (isSound && finding !== undefined) {
      this.unexpected.push({ attempt, finding, from: outcome.subject.alone?.from ?? 0 });
      if (outcome.wasWatched && !isDisturbed(outcome)) this.#runner.watched.add(watchKey(attempt, finding));
      await this.#findings.add(finding, attempt, () => this.#runner.storyOf(outcome));
    }
    if (!this.#runner.needsResetAfter(outcome)) return;
    if (this.#runner.options.canReset || finding?.kind === 'stuck' || finding?.hasFailedCheck !== true)
      await this.reset();
    else if (!this.#hasViolation) {
      this.#hasViolation = true;
      this.#findings.doubt(
        `a check failed during ${attempt.trial.name}; without --reset, an earlier trial can't be ruled out as its cause`,
      );
    }
  }

  /** The first attempt of this trial that had this ending. */
  attemptOf(name: string, id: string): TrialAttempt | undefined {
    return this.unexpected.find(({ attempt, finding }) => attempt.trial.name === name && finding.id === id)?.attempt;
  }

  /** Its ending has been withdrawn. */
  forget(attempt: TrialAttempt): void {
    this.unexpected.splice(0, Number.POSITIVE_INFINITY, ...this.unexpected.filter((one) => one.attempt !== attempt));
  }

  async reset(): Promise<void> {
    this.#previous = undefined;
    await this.#runner.close();
  }
}

/** Late work of an earlier trial may also have added rows that carry no id. */
export const isDisturbed = ({ finding, late }: Outcome): boolean => finding !== undefined && late.length > 0;
