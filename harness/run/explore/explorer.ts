/** The course of an exploration: learn, try single failures, try pairs, wait for late effects, confirm. */

import { breaksPromise, type Ending, type Trial } from '../../../core/evidence/exploration.ts';
import { linesOf } from '../../explore/endings/masks.ts';
import { type ExploreOptions, whyLeftOut } from '../../explore/options.ts';
import { inOrder, type NodeCount, type PlannedTrial, trialsAt } from '../../explore/plan.ts';
import { seamName } from '../../explore/seams.ts';
import type { RunClock } from '../time.ts';
import { withoutReset } from './attached.ts';
import { describeBlindSpots } from './blind-spots.ts';
import type { Findings } from './findings.ts';
import type { Laboratory } from './laboratory.ts';
import type { Learned } from './learn.ts';
import type { LateChange } from './ledger.ts';
import type { Attempt, Outcome } from './trial.ts';

export interface ExplorerOptions extends ExploreOptions {
  readonly failFast: boolean;
  readonly clock: RunClock;
  /** Shows what it is doing. `left`: how many trials are still planned. */
  status(phase: string, left?: number): void;
}

type TrialAttempt = Attempt & { readonly trial: PlannedTrial };

const triesMax = 3;

export class Explorer {
  readonly #lab: Laboratory;
  readonly #findings: Findings;
  readonly #options: ExplorerOptions;
  readonly #learned = new Map<string, Learned>();
  readonly #planned = new Map<string, PlannedTrial>();
  readonly #queue: PlannedTrial[] = [];
  /** First failures that open the same seams need their pairs only once. */
  readonly #sequels = new Set<string>();
  #nodesOf: NodeCount = () => 0;
  #previous: TrialAttempt | undefined;
  /** A violation stays in a system that can't be reset. It is still confirmed there, but no other trial is made. */
  #hasViolation = false;
  #sparesNodes = false;

  constructor(lab: Laboratory, findings: Findings, options: ExplorerOptions) {
    this.#lab = lab;
    this.#findings = findings;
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
          : this.#hasViolation
            ? withoutReset
            : clock.now() / 1e6 > budgetMs && 'the budget was used up';
      if (isOver) findings.skip(trial, isOver);
      else {
        status('trials', this.#queue.length - at);
        findings.conclude(trial, await this.#try(trial));
        if (failFast || !this.#lab.canReset) await this.#confirm();
      }
    }
    findings.endTrials();
    if (this.#queue.length + findings.endings.length === 0 || (failFast && findings.isInvalid) || this.#hasViolation)
      return;
    status('late effects');
    await this.#awaitLateChanges();
    await this.#confirm();
    await this.#explainLateChanges();
  }

  async #plan(): Promise<void> {
    const bench = await this.#lab.bench();
    this.#nodesOf = bench.copy.nodesOf;
    this.#sparesNodes = bench.copy.run.driver.restartsNodes !== undefined && this.#options.crashPoints !== true;
    if (this.#sparesNodes)
      this.#findings.remark([{ text: 'mistakes that only a crash shows need --crash-points', preventsValid: false }]);
    this.#options.status('learn');
    const all = await this.#lab.learn();
    for (const learned of all) this.#learned.set(learned.name, learned);
    this.#findings.describe(all, this.#lab.masks.names, await describeBlindSpots(all, bench, this.#lab.unread));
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
        outcome = await this.#attempt({ learned, trial, retries }, left > 0);
        counts.tries += 1;
        if (outcome.missed === undefined) counts.reached += 1;
        if (left === 0 || (outcome.missed === undefined && !isDisturbed(outcome))) break;
      }
      if (outcome.mistake !== undefined)
        return { ...counts, status: 'skipped', why: `the journey's own code failed: ${outcome.mistake}` };
      if (outcome.missed !== undefined) return { ...counts, status: 'not reached', why: outcome.missed };
      this.#addPairs(trial, learned, outcome);
      if (!outcome.visit.mayRetry || this.#hasViolation) break;
    }
    const why = trial.planned[0]?.seam.doubt;
    return why === undefined ? { ...counts, status: 'made' } : { ...counts, status: 'not reached', why };
  }

  /** A system that an earlier trial has broken would make every later ending wrong, so a surprise leads to a probe. */
  async #attempt(attempt: TrialAttempt, mayRepeat: boolean): Promise<Outcome> {
    const previous = this.#previous;
    this.#previous = attempt;
    const outcome = await this.#lab.attempt(attempt);
    const isSurprise =
      outcome.missed !== undefined || (outcome.finding !== undefined && outcome.finding.ruling?.is !== 'accepted');
    const stuck =
      isSurprise && !this.#lab.isSpoiltBy(outcome) ? await this.#lab.probe(attempt.learned, outcome) : undefined;
    if (stuck !== undefined && !this.#lab.canReset) {
      const suspects = [...new Set([previous?.trial.name ?? [], attempt.trial.name].flat())];
      this.#findings.doubt(`after ${suspects.join(' or ')}, ${stuck.finding?.summary}`);
      await this.#keep(attempt, stuck, true);
      return stuck;
    }
    if (stuck !== undefined) {
      await this.#reset();
      if (previous !== undefined && previous.trial !== attempt.trial) await this.#attemptAndProbe(previous);
      return this.#attemptAndProbe(attempt);
    }
    await this.#keep(attempt, outcome, !(mayRepeat && isDisturbed(outcome)));
    return outcome;
  }

  async #attemptAndProbe(attempt: TrialAttempt): Promise<Outcome> {
    const first = await this.#lab.attempt(attempt);
    const outcome = (this.#lab.isSpoiltBy(first) ? undefined : await this.#lab.probe(attempt.learned, first)) ?? first;
    await this.#keep(attempt, outcome, true);
    return outcome;
  }

  async #keep(attempt: TrialAttempt, outcome: Outcome, counts: boolean): Promise<void> {
    const { finding, missed, mistake } = outcome;
    if (counts && finding !== undefined && (missed ?? mistake) === undefined)
      await this.#findings.add(finding, attempt, () => this.#lab.storyOf(outcome));
    if (!this.#lab.isSpoiltBy(outcome)) return;
    if (this.#lab.canReset || finding?.kind === 'stuck' || finding?.hasFailedCheck !== true) await this.#reset();
    else if (!this.#hasViolation) {
      this.#hasViolation = true;
      this.#findings.doubt(
        `a check failed during ${attempt.trial.name}; without --reset, an earlier trial can't be ruled out as its cause`,
      );
    }
  }

  async #reset(): Promise<void> {
    this.#previous = undefined;
    await this.#lab.close();
  }

  /** Second failures go to requests that no fault-free run has: retries, compensation, recovery. */
  #addPairs(first: PlannedTrial, { name, seams, unsteady }: Learned, { finding, seams: seen }: Outcome): void {
    const isPlain = first.planned.length === 1 && (finding === undefined || !breaksPromise(finding));
    const known = new Set([...seams, ...unsteady].map(seamName));
    const opened = seen.map(seamName).filter((seam) => !known.has(seam));
    const sequel = `${name} ${opened.toSorted().join()}`;
    if (!isPlain || this.#sequels.has(sequel)) return;
    this.#sequels.add(sequel);
    const [{ kind, seam: struck }] = first.planned as [PlannedTrial['planned'][0]];
    const isOpened = ({ isReduced, planned: [, second] }: PlannedTrial): boolean =>
      isReduced &&
      second !== undefined &&
      opened.includes(seamName(second.seam)) &&
      second.seam.record?.faults.length === 0 &&
      // How many attempts a lasting failure uses up depends on timing.
      (kind.lasts === undefined || second.seam.name !== struck.name);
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
      const { finding, missed, mistake, late } = await this.#attemptAndProbe(attempt);
      const isClean = finding !== undefined && (missed ?? mistake) === undefined && late.length === 0;
      this.#findings.confirm(ending.id, isClean && finding.id === ending.id);
      // Three charges may come again as four. That ending has been watched too, and is the second of this trial.
      if (isClean && breaksPromise(ending) && breaksPromise(finding)) this.#findings.confirm(finding.id, true);
    }
  }

  /** Each journey runs once more without faults, to show that its fault-free state is final too. */
  async #awaitLateChanges(): Promise<void> {
    for (const learned of this.#learned.values()) {
      const outcome = await this.#lab.attempt({ learned, retries: false });
      const previous = this.#previous;
      const isServed = outcome.compared.told === 'success' && outcome.finding === undefined;
      if (isServed || (await this.#lab.probe(learned, outcome)) === undefined) continue;
      await this.#reset();
      if (previous === undefined || (await this.#attemptAndProbe(previous)).finding === undefined)
        this.#findings.doubt(`after the last trial, ${learned.name} no longer worked without faults`);
    }
    const { copy, ledger } = await this.#lab.bench();
    await this.#options.clock.sleep(copy.stage.horizonMs, copy.run.signal);
    await copy.settle();
    this.#lab.late.push(...(await ledger.read()).map((change) => ({ change, owner: ledger.ownerOf(change) })));
    ledger.close();
    if (copy.died.size > 0) this.#findings.doubt(`${[...copy.died].join(', ')} ended after the last trial`);
    copy.died.clear();
    const failed = await this.#lab.recheck();
    if (failed !== undefined) {
      const { attempt, message } = failed;
      const { trial } = attempt;
      const finding = trial && (await this.#attemptAndProbe({ ...attempt, trial, manner: 'watched' })).finding;
      if (finding?.hasFailedCheck !== true)
        this.#findings.doubt(
          `the check of ${trial?.name ?? attempt.learned.name} held at first, but not in the end: ${message}`,
        );
    }
    const [learned] = this.#learned.values();
    if (learned === undefined || copy.run.workload.scripts === undefined) return;
    // The built-in checkers look at every earlier trial too, also where no store can be read.
    const { finding } = await this.#lab.attempt({ learned, retries: true });
    if (finding?.hasFailedCheck !== true) return;
    this.#findings.doubt(`a late change that no trial explains: ${finding.summary}`);
    await this.#reset();
  }

  /** A trial that looked right too early is made again, and watched. */
  async #explainLateChanges(): Promise<void> {
    const explained = new Map<Attempt, boolean>();
    for (const [what, { change, owner }] of distinct(this.#lab)) {
      const trial = owner?.trial;
      if (owner !== undefined && trial !== undefined && !explained.has(owner)) {
        if (this.#findings.isInvalid) continue;
        const { finding } = await this.#attemptAndProbe({ ...owner, trial, manner: 'watched' });
        explained.set(owner, finding !== undefined);
      }
      if (owner !== undefined && explained.get(owner) === true) continue;
      const whose =
        owner === undefined ? '' : `; it belongs to ${trial?.name ?? `${owner.learned.name} without faults`}`;
      this.#findings.doubt(
        `a late change that no trial explains: ${what}${whose}; if it is due anyway, let a \`check\` wait for it, or put ${change.table} under \`ignore\``,
      );
      if (trial === undefined) this.#findings.distrust(change.table);
    }
    await this.#confirm();
  }
}

/** Late work of an earlier trial may also have added rows that carry no id. */
const isDisturbed = ({ finding, late }: Outcome): boolean => finding !== undefined && late.length > 0;

/** By what has changed. A change that also comes without faults counts as that. */
function distinct({ late, masks }: Laboratory): ReadonlyMap<string, LateChange<Attempt | undefined>> {
  const found = new Map<string, LateChange<Attempt | undefined>>();
  for (const one of late) {
    for (const line of linesOf(masks.effectsOf([one.change]))) {
      const what = line.replace(/\bq[\da-z]{15}\b/g, '*');
      if (!found.has(what) || one.owner?.trial === undefined) found.set(what, one);
    }
  }
  return found;
}
