/** The course of an exploration: learn, try single failures, try pairs, wait for late effects, confirm. */

import { breaksPromise, type Ending, type Trial } from '../../../core/evidence/exploration.ts';
import { type ExploreOptions, whyLeftOut } from '../../explore/options.ts';
import { inOrder, type NodeCount, type PlannedTrial, trialsAt } from '../../explore/plan.ts';
import { seamName } from '../../explore/seams.ts';
import type { RunClock } from '../time.ts';
import { withoutReset } from './attached.ts';
import type { Outcome } from './attempt.ts';
import type { AttemptRunner } from './attempt-runner.ts';
import { describeBlindSpots } from './blind-spots.ts';
import type { Findings } from './findings.ts';
import { awaitLateChanges, explainLateChanges } from './late-changes.ts';
import type { Learned } from './learn.ts';
import { isDisturbed, TrialRunner } from './trial-runner.ts';

export interface ExplorerOptions extends ExploreOptions {
  readonly failFast: boolean;
  readonly clock: RunClock;
  /** Shows what it is doing. `left`: how many trials are still planned. */
  status(phase: string, left?: number): void;
}

const triesMax = 3;

export class Explorer {
  readonly #runner: AttemptRunner;
  readonly #findings: Findings;
  readonly #trials: TrialRunner;
  readonly #options: ExplorerOptions;
  readonly #learned = new Map<string, Learned>();
  readonly #planned = new Map<string, PlannedTrial>();
  readonly #queue: PlannedTrial[] = [];
  /** First failures that open the same seams need their pairs only once. */
  readonly #sequels = new Set<string>();
  #nodesOf: NodeCount = () => 0;
  #sparesNodes = false;

  constructor(runner: AttemptRunner, findings: Findings, options: ExplorerOptions) {
    this.#runner = runner;
    this.#findings = findings;
    this.#trials = new TrialRunner(runner, findings);
    this.#options = options;
  }

  async explore(): Promise<void> {
    const { status, clock, failFast, budgetMs = Number.POSITIVE_INFINITY } = this.#options;
    const findings = this.#findings;
    await this.#plan();
    findings.beginTrials();
    for (const [at, trial] of this.#queue.entries()) {
      const isOver =
        failFast && findings.isInvalid
          ? 'stopped by --fail-fast'
          : this.#trials.hasViolation
            ? withoutReset
            : clock.now() / 1e6 > budgetMs && 'the budget was used up';
      if (isOver) findings.skip(trial, isOver);
      else {
        status('trials', this.#queue.length - at);
        findings.conclude(trial, await this.#try(trial));
        if (failFast || !this.#runner.canReset) await this.#confirm();
      }
    }
    findings.endTrials();
    if (
      this.#queue.length + findings.endings.length === 0 ||
      (failFast && findings.isInvalid) ||
      this.#trials.hasViolation
    )
      return;
    status('late effects');
    const parts = { runner: this.#runner, findings, attempts: this.#trials };
    await awaitLateChanges(parts, [...this.#learned.values()], clock);
    await this.#confirm();
    await explainLateChanges(parts);
    await this.#confirm();
  }

  async #plan(): Promise<void> {
    const bench = await this.#runner.bench();
    this.#nodesOf = bench.instance.nodesOf;
    this.#sparesNodes = bench.instance.run.driver.restartsNodes !== undefined && this.#options.crashPoints !== true;
    if (this.#sparesNodes)
      this.#findings.remark([{ text: 'mistakes that only a crash shows need --crash-points', preventsValid: false }]);
    this.#options.status('learn');
    const all = await this.#runner.learn();
    for (const learned of all) this.#learned.set(learned.name, learned);
    this.#findings.describe(all, this.#runner.masks.names, await describeBlindSpots(all, bench, this.#runner.unread));
    this.#enqueue(inOrder(all.flatMap(({ name, seams }) => trialsAt(name, seams, this.#nodesOf))));
  }

  #enqueue(trials: readonly PlannedTrial[]): void {
    const { only, budgetMs } = this.#options;
    for (const trial of trials) {
      const { name, isReduced, planned } = trial;
      this.#planned.set(name, trial);
      const isAskedFor = only.some((pattern) => pattern === name || pattern.startsWith(`${name} + `));
      const isRequired = isAskedFor || (isReduced && planned.length === 1);
      const isSpared =
        this.#sparesNodes && !isAskedFor && planned.some(({ kind }) => kind.failure.name === 'crash-point');
      const ifWanted = isSpared ? 'left out without --crash-points' : whyLeftOut(name, this.#options);
      const why = isRequired || budgetMs !== undefined ? ifWanted : 'only with --budget';
      if (this.#findings.plan(trial, isRequired && why === undefined, why)) this.#queue.push(trial);
    }
  }

  /** First with a customer who gives up. One who retries differs only if a step had no answer. */
  async #try(trial: PlannedTrial): Promise<Pick<Trial, 'status' | 'why' | 'tries' | 'reached'>> {
    const learned = this.#learned.get(trial.journey) as Learned;
    const counts = { tries: 0, reached: 0 };
    for (const retries of [false, true]) {
      let outcome: Outcome;
      for (let left = triesMax - 1; ; left -= 1) {
        outcome = await this.#trials.make({ learned, trial, retries }, left > 0);
        counts.tries += 1;
        if (outcome.missed === undefined) counts.reached += 1;
        if (left === 0 || (outcome.missed === undefined && !isDisturbed(outcome))) break;
      }
      if (outcome.mistake !== undefined)
        return { ...counts, status: 'skipped', why: `the journey's own code failed: ${outcome.mistake}` };
      if (outcome.missed !== undefined) return { ...counts, status: 'not reached', why: outcome.missed };
      this.#addPairs(trial, learned, outcome);
      if (!outcome.visit.mayRetry || this.#trials.hasViolation) break;
    }
    const why = trial.planned[0]?.seam.doubt;
    return why === undefined ? { ...counts, status: 'made' } : { ...counts, status: 'not reached', why };
  }

  /** Second failures go to requests that no fault-free run has: retries, compensation, recovery. */
  #addPairs(first: PlannedTrial, { name, seams, unsteady }: Learned, { finding, seams: seen }: Outcome): void {
    const isPlain = first.planned.length === 1 && (finding === undefined || !breaksPromise(finding));
    const known = new Set([...seams, ...unsteady].map(seamName));
    const opened = seen.map(seamName).filter((seam) => !known.has(seam));
    const sequel = `${name} ${opened.toSorted().join()}`;
    if (!isPlain || this.#sequels.has(sequel)) return;
    this.#sequels.add(sequel);
    const [{ kind, seam: injected }] = first.planned as [PlannedTrial['planned'][0]];
    const isOpened = ({ isReduced, planned: [, second] }: PlannedTrial): boolean =>
      isReduced &&
      second !== undefined &&
      opened.includes(seamName(second.seam)) &&
      second.seam.record?.faults.length === 0 &&
      // How many attempts a lasting failure uses up depends on timing.
      (kind.lasts === undefined || second.seam.name !== injected.name);
    this.#enqueue(
      inOrder(
        trialsAt(name, seen, this.#nodesOf, first).filter((pair) => isOpened(pair) && !this.#planned.has(pair.name)),
      ),
    );
  }

  /**
   * Repeats the simplest trial of each ending that would be invalid, without ageing, and watches it for the horizon.
   */
  async #confirm(): Promise<void> {
    const isDue = (ending: Ending): boolean =>
      ending.isConfirmed === undefined &&
      (ending.ruling === undefined ? breaksPromise(ending) : ending.ruling.is === 'rejected');
    for (const ending of this.#findings.endings.filter(isDue)) {
      const trial = this.#planned.get(ending.trial);
      if (trial === undefined || (this.#options.failFast && this.#findings.isInvalid)) continue;
      this.#options.status('confirm');
      const attempt = {
        learned: this.#learned.get(trial.journey) as Learned,
        trial,
        retries: ending.retries,
        manner: 'watched',
      } as const;
      const { finding, missed, mistake, late } = await this.#trials.makeAndProbe(attempt);
      const isClean = finding !== undefined && (missed ?? mistake) === undefined && late.length === 0;
      this.#findings.confirm(ending.id, isClean && finding.id === ending.id);
      // Three charges may come again as four. That ending has been watched too, and is the second of this trial.
      if (isClean && breaksPromise(ending) && breaksPromise(finding)) this.#findings.confirm(finding.id, true);
    }
  }
}
