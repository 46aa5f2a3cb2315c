/**
 * Tells a late repair from a loss. A trial whose data have changed since it ended may have been repaired by a timer
 * beyond the horizon. But our own later kills and customers repair things too. So it is repeated alone and without
 * ageing, for as long as that took, and only if it comes right again is its ending one to review.
 */
import { breaksPromise, endingKinds } from '../../../../core/evidence/exploration.ts';
import { groupBy } from '../../../../core/util/group-by.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Finding } from '../../../explore/index.ts';
import { lastLookAfterMs } from '../../stage/patience.ts';
import { type AttemptRunner, type TrialAttempt, watchKey } from '../attempt/index.ts';
import type { Findings } from '../record/index.ts';
import type { TrialRunner } from './trial-runner.ts';

interface Changed {
  readonly attempt: TrialAttempt;
  readonly finding: Finding;
  /** From its beginning to the last change. */
  readonly afterMs: number;
}

/** A sweeper may come a little later the second time. */
const margin = 1.5;
/** What took longer is most likely the work of a later trial, and the repetition would take as long. */
const watchMsMaxOf = (horizonMs: number): number => Math.max(10 * horizonMs, 60_000);

const mayBeRepaired = (finding: Finding): boolean =>
  finding.ruling === undefined &&
  breaksPromise(finding) &&
  finding.isFinal !== true &&
  finding.isOfRace !== true &&
  !endingKinds[finding.kind].needsName;

export class Repairs {
  /** The names of the trials that were found to be repaired. */
  readonly trials = new Set<string>();
  /** The ids of the endings that did not come right again. */
  readonly #lasting = new Set<string>();

  /** After the confirmations. Resolves with whether it has split off a trial, so that another may need confirming. */
  async lookAgain(runner: AttemptRunner, findings: Findings, trials: TrialRunner): Promise<boolean> {
    const last = trials.unexpected.findLast(({ finding }) => mayBeRepaired(finding));
    if (last === undefined || !runner.isOpen) return false;
    const { instance, changeLog } = await runner.open();
    const { clock, signal } = instance.system;
    await clock.sleep(lastLookAfterMs - msOf(clock.now() - last.from), signal);
    runner.late.push(...changeLog.asLate(await changeLog.read()));
    changeLog.close();
    const known = this.trials.size;
    await this.splitOff(runner, findings, trials);
    return this.trials.size > known;
  }

  /** Repeats one trial for each ending. The others that changed within the same time are taken to be like it. */
  async splitOff(runner: AttemptRunner, findings: Findings, trials: TrialRunner): Promise<void> {
    for (const [id, all] of groupBy(this.#changed(runner, trials), ({ finding }) => finding.id)) {
      const { instance, oracle } = await runner.open();
      const { horizonMs } = instance.system.settler;
      const [{ attempt, finding, afterMs }] = all as [Changed];
      if (afterMs > watchMsMaxOf(horizonMs)) continue;
      const watchMs = margin * afterMs + horizonMs;
      const outcome = await runner.attempt({ ...attempt, mode: 'left alone', watchMs });
      if (outcome.finding === undefined) runner.watched.delete(watchKey(attempt, finding));
      const tookMs = msOf((outcome.subject.alone?.to ?? 0) - (outcome.subject.alone?.from ?? 0));
      if (outcome.finding !== undefined || (outcome.missed ?? outcome.mistake) !== undefined || tookMs < horizonMs) {
        this.#lasting.add(id);
        if (runner.needsResetAfter(outcome)) await trials.reset();
        continue;
      }
      const repaired = oracle.assess({ ...finding.seen, repairedAfterMs: tookMs }).finding as Finding;
      // Meanwhile the last trials have had as much time.
      const alike = this.#changed(runner, trials).filter((one) => one.finding.id === id && one.afterMs <= watchMs);
      for (const one of alike) {
        if (this.trials.has(one.attempt.trial.name)) continue;
        this.trials.add(one.attempt.trial.name);
        findings.withdraw(id, one.attempt.trial.name, (name) => trials.attemptOf(name, id));
        await findings.add(repaired, one.attempt, () => runner.storyOf(outcome));
      }
    }
  }

  /** The quickest first. */
  #changed({ late, masks }: AttemptRunner, { unexpected }: TrialRunner): readonly Changed[] {
    return unexpected
      .flatMap(({ attempt, finding, from }) => {
        if (!mayBeRepaired(finding) || this.#lasting.has(finding.id) || this.trials.has(attempt.trial.name)) return [];
        const last = late.findLast(({ owner, change }) => owner === attempt && masks.effectsOf([change]).length > 0);
        return last === undefined ? [] : { attempt, finding, afterMs: msOf(last.at - from) };
      })
      .sort((a, b) => a.afterMs - b.afterMs);
  }
}
