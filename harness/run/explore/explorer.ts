/** The course of an exploration: learn, try single failures, try pairs, wait for late effects, confirm. */

import { breaksPromise, type Ending } from '../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../core/secrets/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { NodeCount } from '../../explore/failures.ts';
import type { ExploreOptions } from '../../explore/options.ts';
import { inOrder, type PlannedTrial, trialsAt } from '../../explore/plan.ts';
import { automaticRaces, schedulesOf } from '../../explore/races/plan.ts';
import { seamName } from '../../explore/seams.ts';
import { isNamed, type Precaution, select, withPartsOfNames } from '../../explore/selection.ts';
import type { Clock } from '../stage/settle.ts';
import type { Outcome } from './attempt.ts';
import type { AttemptRunner } from './attempt-runner.ts';
import { describeBlindSpots, describeUnread } from './blind-spots.ts';
import { controlCrashes } from './crashes.ts';
import type { Findings, TrialResult } from './findings.ts';
import { withoutReset } from './halt.ts';
import { awaitLateChanges, explainLateChanges } from './late-changes.ts';
import type { Learned } from './learn/index.ts';
import { precautionsFor } from './precautions.ts';
import { Races } from './races/index.ts';
import { Repairs } from './repairs.ts';
import { stackIn } from './stack.ts';
import { isDisturbed, TrialRunner } from './trial-runner.ts';

export interface ExplorerOptions extends ExploreOptions {
  readonly failFast: boolean;
  readonly clock: Clock;
  readonly secrets?: Secrets;
  /** Shows what it is doing. `left`: how many trials are still planned. */
  status(phase: string, left?: number): void;
}

const triesMax = 3;

export class Explorer {
  readonly #runner: AttemptRunner;
  readonly #findings: Findings;
  readonly #trials: TrialRunner;
  readonly #races: Races;
  readonly #options: ExplorerOptions;
  readonly #learned = new Map<string, Learned>();
  readonly #planned = new Map<string, PlannedTrial>();
  readonly #queue: PlannedTrial[] = [];
  /** First failures that open the same seams need their pairs only once. */
  readonly #sequels = new Set<string>();
  /** A journey could not be learned, and a doubt says so. */
  #hasDropped = false;
  #nodesOf: NodeCount = () => 0;
  #precautions: readonly Precaution[] = [];

  constructor(runner: AttemptRunner, findings: Findings, options: ExplorerOptions) {
    this.#runner = runner;
    this.#findings = findings;
    this.#trials = new TrialRunner(runner, findings);
    this.#races = new Races(runner, findings, this.#trials);
    this.#options = options;
  }

  /** Closes the system in the end, whatever has happened. */
  async explore(): Promise<void> {
    const [runner, findings] = [this.#runner, this.#findings];
    try {
      await this.#plan();
      this.#remarkOnChoice(false);
      await this.#makeTrials();
      this.#remarkOnChoice(true);
      if (this.#isCutShort) findings.cutShort();
      else if (this.#queue.length + findings.endings.length > 0) await this.#conclude();
    } finally {
      await runner.close().finally(async () => {
        const { remarks, questions } = describeUnread(runner.unread, [...this.#learned.values()]);
        findings.remark([...runner.remarks, ...remarks]);
        findings.ask(questions);
        findings.leaveOut(runner.notCompared);
        for (const crash of runner.crashes) findings.crash({ ...crash, stack: stackIn((await crash.output) ?? []) });
      });
    }
  }

  get #isCutShort(): string | false {
    if (this.#options.failFast && this.#findings.isInvalid) return 'stopped by --fail-fast';
    return this.#trials.hasViolation && withoutReset;
  }

  async #plan(): Promise<void> {
    const context = await this.#runner.open();
    const { instance } = context;
    this.#nodesOf = instance.nodesOf;
    this.#options.status('learn');
    const isWanted = (journey: string): boolean =>
      !this.#options.skip.some((pattern) => isNamed({ name: `${journey}: race ` }, pattern));
    const { journeys: all, doubts, questions, racing } = await this.#runner.learn(isWanted);
    for (const name of racing.keys())
      if (!isWanted(name)) this.#findings.notice(`the race of ${name} is left out by --skip`);
    this.#hasDropped = doubts.length > 0;
    for (const learned of all) this.#learned.set(learned.name, learned);
    const blind = await describeBlindSpots(all, context, this.#runner.unread);
    this.#findings.describe(all, this.#runner.masks.names, [
      ...doubts.map((text) => ({ text, preventsValid: true })),
      ...blind.remarks,
    ]);
    this.#findings.ask([...questions, ...blind.questions]);
    this.#precautions = precautionsFor(
      instance.system,
      all.flatMap(({ seams }) => seams),
      this.#options,
    );
    const { checksEverything } = this.#runner.options.source;
    const trialsOf = ({ name, seams, race }: Learned): readonly PlannedTrial[] =>
      race
        ? schedulesOf(race)
        : [...trialsAt(name, seams, this.#nodesOf), ...automaticRaces(name, seams, this.#nodesOf, checksEverything)];
    this.#enqueue(inOrder(all.flatMap(trialsOf)));
  }

  /** A trial has the name that reports show, because `--only`, `--resume` and shards find it by that. */
  #masked<Names>(names: Names): Names {
    return this.#options.secrets?.storedValues(names) ?? names;
  }

  get #choice(): ExploreOptions {
    const { only, skip } = this.#options;
    return withPartsOfNames({ ...this.#options, ...this.#masked({ only, skip }) }, [...this.#planned.values()]);
  }

  /** A text that matches nothing would let a test pass that tries nothing. `isLast`: no pairs are to come. */
  #remarkOnChoice(isLast: boolean): void {
    const { only, skip, budgetMs } = this.#choice;
    const given = this.#masked({ only: this.#options.only, skip: this.#options.skip });
    const isIdle = (pattern: string): boolean =>
      (isLast || (budgetMs === undefined && !pattern.includes(' + '))) &&
      ![...this.#planned.values()].some((trial) => isNamed(trial, pattern));
    for (const pattern of given.only.filter((_, at) => !this.#hasDropped && isIdle(only[at] ?? '')))
      this.#findings.doubtAtOnce(`no trial is named like "${pattern}"; the request may have another name now`);
    for (const pattern of given.skip.filter((text, at) => isLast && text !== 'race' && isIdle(skip[at] ?? '')))
      this.#findings.notice(`--skip "${pattern}" matches no trial`);
  }

  #enqueue(trials: readonly PlannedTrial[]): void {
    const named = trials.map((given) => ({
      ...given,
      name: this.#masked(given.name),
      ...(given.alias && { alias: this.#masked(given.alias) }),
    }));
    for (const trial of named) this.#planned.set(trial.name, trial);
    const options = this.#choice;
    for (const trial of named) {
      const selection = select(trial, options, this.#precautions);
      if (this.#findings.plan(trial, selection)) this.#queue.push(trial);
      // The user hears of a precaution only if it leaves out a trial that would be made otherwise.
      else if (select(trial, options, []).why === undefined)
        for (const { covers, notice } of this.#precautions)
          for (const failure of trial.planned.filter(covers)) this.#findings.notice(notice(failure));
    }
  }

  /** The queue grows meanwhile, by the pairs that first failures open. */
  async #makeTrials(): Promise<void> {
    const { status, clock, failFast, budgetMs = Number.POSITIVE_INFINITY } = this.#options;
    const findings = this.#findings;
    let optionalNs = 0;
    findings.beginTrials();
    for (const [at, trial] of this.#queue.entries()) {
      // What the verdict doesn't need must not use up the time of what it does.
      const usedMs = msOf(clock.now() - (trial.isReduced && !trial.isOptional ? optionalNs : 0));
      const isOver = this.#isCutShort || (usedMs > budgetMs && 'the budget was used up');
      if (isOver) findings.skip(trial, isOver);
      else {
        status('trials', this.#queue.length - at);
        const beganAt = clock.now();
        findings.conclude(trial, await this.#try(trial));
        if (trial.isOptional) optionalNs += clock.now() - beganAt;
        if (failFast || !this.#runner.options.canReset) await this.#confirm();
      }
    }
    this.#races.conclude([...this.#planned.values()]);
    findings.endTrials();
  }

  async #conclude(): Promise<void> {
    const [runner, findings, journeys] = [this.#runner, this.#findings, [...this.#learned.values()]];
    const parts = { runner, findings, trials: this.#trials };
    this.#options.status('late effects');
    await awaitLateChanges(
      parts,
      journeys.filter(({ race }) => race === undefined),
    );
    // An ending that breaks the promise is confirmed next, and the verdict is not valid either way.
    const isBroken = findings.endings.some((one) => !one.ruling && breaksPromise(one));
    if (runner.crashes.length > 0 && isBroken) findings.cutShort();
    else if (runner.crashes.length > 0) {
      this.#options.status('control');
      await controlCrashes(runner, findings, journeys);
    }
    const repairs = new Repairs();
    await repairs.splitOff(runner, findings, this.#trials);
    do await this.#confirm();
    while (!this.#options.failFast && (await repairs.lookAgain(runner, findings, this.#trials)));
    await explainLateChanges(parts, repairs.trials);
    await this.#confirm();
  }

  /** First with a customer who gives up. One who retries differs only if a step had no answer. */
  async #try(trial: PlannedTrial): Promise<TrialResult> {
    const learned = this.#learned.get(trial.journey) as Learned;
    const counts: { tries: number; reached: number; isAged?: true } = { tries: 0, reached: 0 };
    const refused = trial.schedule && (await this.#races.prepare(learned, trial.schedule.race));
    if (refused !== undefined) return { ...counts, status: 'not reached', why: refused };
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
      this.#races.note(trial, outcome);
      if (outcome.apart !== undefined) return { ...counts, reached: 0, status: 'not reached', why: outcome.apart };
      if (outcome.hasAged && outcome.finding === undefined) counts.isAged = true;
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
    if (!isPlain || opened.length === 0 || this.#sequels.has(sequel)) return;
    this.#sequels.add(sequel);
    const [{ kind, seam: hit }] = first.planned as [PlannedTrial['planned'][0]];
    const isOpened = ({ isReduced, planned: [, second] }: PlannedTrial): boolean =>
      isReduced &&
      second !== undefined &&
      opened.includes(seamName(second.seam)) &&
      second.seam.record?.faults.length === 0 &&
      // How many attempts a lasting failure uses up depends on timing.
      (kind.lasts === undefined || second.seam.name !== hit.name);
    this.#enqueue(
      inOrder(
        trialsAt(name, seen, this.#nodesOf, first).filter(
          (pair) => isOpened(pair) && !this.#planned.has(this.#masked(pair.name)),
        ),
      ),
    );
  }

  /**
   * Repeats the simplest trial of each ending that would be invalid, without ageing, and watches it for the horizon.
   */
  async #confirm(): Promise<void> {
    await this.#races.control();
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
