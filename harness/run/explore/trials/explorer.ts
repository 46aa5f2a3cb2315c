/** The course of an exploration: learn, try single failures, try pairs, wait for late effects, confirm. */

import { breaksPromise, type Ending, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import {
  automaticRaces,
  changedSince,
  type Earlier,
  type ExploreOptions,
  inOrder,
  isNamed,
  type NodeCount,
  Pairs,
  type PlannedTrial,
  sample,
  schedulesOf,
  trialsAt,
} from '../../../explore/index.ts';
import type { Clock } from '../../stage/settle.ts';
import { type AttemptRunner, DataLost, type Outcome } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import { claimOf, type Findings, type OtherLanes, type TrialResult } from '../record/index.ts';
import { isPossibleAt, noticesOnForeignStores, precautionsFor, withoutReset } from '../system/index.ts';
import { describeBlindSpots, describeUnread } from './blind-spots.ts';
import { controlCrashes } from './crashes.ts';
import { awaitLateChanges, explainLateChanges } from './late-changes.ts';
import { Queue } from './queue.ts';
import { Races } from './races.ts';
import { Repairs } from './repairs.ts';
import { stackIn } from './stack.ts';
import { isDisturbed, TrialRunner } from './trial-runner.ts';
import { noticeOnUnsteadySeams, questionsOnUnsteadyWrites } from './unsteady-seams.ts';

export interface ExplorerOptions extends ExploreOptions {
  readonly failFast: boolean;
  readonly clock: Clock;
  readonly secrets?: Secrets;
  /** What `since` names. */
  readonly earlier?: Earlier | undefined;
  readonly others?: Pick<OtherLanes, 'planned' | 'haveFound'> | undefined;
  /** Returns whether no other lane has this trial, race or confirmation. */
  claim?(what: string): boolean;
  /** Shows what it is doing. `left`: how many trials are still planned. */
  status?(phase: string, left?: number): void;
}

const triesMax = 3;
/** With their waits and their restarts, trials take about so many times as long as a run without faults. */
const trialFactor = 2;

export class Explorer {
  readonly #runner: AttemptRunner;
  readonly #findings: Findings;
  readonly #trials: TrialRunner;
  readonly #races: Races;
  readonly #options: ExplorerOptions;
  readonly #learned = new Map<string, Learned>();
  readonly #queue: Queue;
  readonly #pairs = new Pairs();
  #nodesOf: NodeCount = () => 0;
  /** A journey could not be learned, and a doubt says so. */
  #hasDropped = false;
  #hasTried = false;
  /** What the verdict doesn't need must not use up the budget of what it does. */
  #optionalMs = 0;

  constructor(runner: AttemptRunner, findings: Findings, options: ExplorerOptions) {
    this.#runner = runner;
    this.#findings = findings;
    this.#trials = new TrialRunner(runner, findings);
    this.#races = new Races(runner, findings, this.#trials);
    this.#queue = new Queue(findings, options);
    this.#options = options;
  }

  /** Closes the system in the end, whatever has happened. */
  async explore(): Promise<void> {
    const runner = this.#runner;
    const findings = this.#findings;
    try {
      await this.#plan();
      if (!this.#hasDropped) this.#queue.remarkOnChoice(false);
      await this.#makeTrials();
      if (!this.#hasDropped) this.#queue.remarkOnChoice(true);
      if (this.#isCutShort) findings.cutShort();
      else if (this.#hasTried) await this.#conclude();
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

  #claims(what: string): boolean {
    return this.#options.claim?.(what) ?? true;
  }

  get #isInvalid(): boolean {
    return this.#findings.isInvalid || this.#options.others?.haveFound === true;
  }

  get #isCutShort(): string | false {
    if (this.#options.failFast && this.#isInvalid) return 'stopped by --fail-fast';
    return this.#trials.hasViolation && withoutReset;
  }

  async #plan(): Promise<void> {
    const context = await this.#runner.open();
    const { instance } = context;
    this.#nodesOf = instance.nodesOf;
    for (const text of noticesOnForeignStores(instance.system.state, this.#options.allowWrites))
      this.#findings.notice(text);
    this.#options.status?.('learn');
    const isWanted = (journey: string): boolean =>
      !this.#options.skip.some((pattern) => isNamed({ name: `${journey}: race ` }, pattern));
    const {
      journeys: all,
      doubts,
      questions,
      racing,
    } = await this.#runner.learn(isWanted, (question) => this.#findings.announce(question));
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
    this.#queue.precautions = precautionsFor(
      instance.system,
      all.flatMap(({ seams }) => seams),
      this.#options,
    );
    const { checksEverything } = this.#runner.options.source;
    const trialsOf = ({ name, seams, race }: Learned): readonly PlannedTrial[] =>
      race
        ? schedulesOf(race)
        : [...trialsAt(name, seams, this.#nodesOf), ...automaticRaces(name, seams, this.#nodesOf, checksEverything)];
    const isPossible = isPossibleAt(instance.system.state, (text) => this.#findings.notice(text));
    const { earlier, others } = this.#options;
    const isChanged = earlier && changedSince(earlier, (journey) => this.#learned.get(journey)?.seams ?? []);
    const changed = this.#queue.add(inOrder(all.flatMap(trialsOf).filter(isPossible)), isChanged);
    for (const learned of all) {
      const notice = noticeOnUnsteadySeams(learned);
      if (notice !== undefined) this.#findings.notice(notice);
      this.#findings.ask(questionsOnUnsteadyWrites(learned, context, this.#queue.isChosen));
    }
    if (earlier)
      this.#findings.notice(
        `since the earlier exploration, ${changed} of ${this.#queue.length} trials are untried, changed or had an ending; they came first`,
      );
    const runMs = all.reduce((sum, learned) => sum + learned.runMs, 0) / all.length;
    if (this.#queue.length > 0)
      await others?.planned(
        Math.min(trialFactor * runMs * this.#queue.length, this.#options.budgetMs ?? Number.POSITIVE_INFINITY),
      );
  }

  /** The queue grows meanwhile, by the pairs that first failures open. */
  async #makeTrials(): Promise<void> {
    const findings = this.#findings;
    const queue = this.#queue;
    findings.beginTrials();
    for (let taken = queue.take(); taken.length > 0; taken = queue.take()) {
      const own = taken.filter((trial) => findings.trial(trial.name).tries > 0 || this.#claims(claimOf(trial)));
      for (const { name } of taken.filter((trial) => !own.includes(trial)))
        findings.revise(name, { isRequired: false, leftOutBy: 'shard', why: 'it belongs to another lane' });
      for (const { name, group } of await sample(own, (trial) => this.#endOf(trial))) {
        if (findings.trial(name).tries > 0) continue;
        findings.revise(name, {
          isRequired: false,
          leftOutBy: 'sample',
          why: 'like those before and after, which end alike; --budget makes all',
        });
        // Once the ending of its neighbours is accepted, it must be made.
        if (!group?.mayHoldAlike) findings.cutShort();
      }
    }
    this.#races.conclude([...queue.planned.values()]);
    findings.endTrials();
  }

  /** Makes the trial, unless an earlier run has. See `sample` for the result. */
  async #endOf(trial: PlannedTrial): Promise<string | undefined> {
    const { status, clock, failFast, budgetMs = Number.POSITIVE_INFINITY } = this.#options;
    const findings = this.#findings;
    const usedMs = msOf(clock.now()) - (trial.isReduced && !trial.isOptional ? this.#optionalMs : 0);
    const isOver = this.#isCutShort || (usedMs > budgetMs && 'the budget was used up');
    const isDone = findings.trial(trial.name).tries > 0;
    if (isOver && !isDone) return void findings.skip(trial, isOver, this.#isInvalid);
    if (!isDone) {
      status?.('trials', this.#queue.length + 1);
      const beganAt = clock.now();
      this.#hasTried = true;
      const result = await this.#try(trial).catch((error: unknown) => this.#leaveOut(trial, error));
      const ms = Math.round(msOf(clock.now() - beganAt));
      findings.conclude(trial, { ...result, ms });
      if (trial.isOptional) this.#optionalMs += ms;
      if (failFast || !this.#runner.options.canReset) await this.#confirm();
    }
    const { endings, suspects, isAged, status: state } = findings.trial(trial.name);
    const isBroken = findings.endings.some((one) => endings.includes(one.id) && wouldBeInvalid(one));
    const mayStandForOthers = state === 'made' && (trial.group?.mayHoldAlike || isBroken);
    return mayStandForOthers ? JSON.stringify([endings, suspects, isAged]) : undefined;
  }

  async #leaveOut({ name }: PlannedTrial, error: unknown): Promise<TrialResult> {
    if (!(error instanceof DataLost)) throw error;
    await this.#trials.reset();
    this.#findings.revise(name, { isRequired: false });
    return { status: 'not reached', why: error.message, tries: 1, reached: 0 };
  }

  async #conclude(): Promise<void> {
    const runner = this.#runner;
    const findings = this.#findings;
    const journeys = [...this.#learned.values()];
    const parts = { runner, findings, trials: this.#trials };
    this.#options.status?.('late effects');
    // An ending that breaks the promise is confirmed below, and the verdict is not valid either way.
    const isBroken = (): boolean => findings.endings.some((one) => !one.ruling && breaksPromise(one));
    for (const attempt of this.#trials.cutTimers.attempts) {
      if (isBroken()) findings.cutShort();
      else await this.#trials.make(attempt, false);
    }
    await awaitLateChanges(
      parts,
      journeys.filter(({ race }) => race === undefined),
    );
    if (runner.crashes.length > 0 && isBroken()) findings.cutShort();
    else if (runner.crashes.length > 0) {
      this.#options.status?.('control');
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

  #addPairs(first: PlannedTrial, { seams, unsteady }: Learned, { finding, seams: seen }: Outcome): void {
    if (finding !== undefined && breaksPromise(finding)) return;
    const pairs = this.#pairs.after(first, [...seams, ...unsteady], seen, this.#nodesOf);
    this.#queue.add(pairs.filter(({ name }) => !this.#queue.planned.has(this.#queue.masked(name))));
  }

  /**
   * Repeats the simplest trial of each ending that would be invalid, without ageing, and watches it for the horizon.
   */
  async #confirm(): Promise<void> {
    await this.#races.control();
    const isDue = (ending: Ending): boolean => ending.isConfirmed === undefined && wouldBeInvalid(ending);
    for (const ending of this.#findings.endings.filter(isDue)) {
      const trial = this.#queue.planned.get(ending.trial);
      if (trial === undefined || (this.#options.failFast && this.#findings.isInvalid)) continue;
      if (!this.#claims(`confirm ${ending.id}`)) continue;
      this.#options.status?.('confirm');
      const attempt = {
        learned: this.#learned.get(trial.journey) as Learned,
        trial,
        retries: ending.retries,
        mode: 'watched',
      } as const;
      const { finding, missed, mistake, late } = await this.#trials.makeAndProbe(attempt);
      const isClean = finding !== undefined && (missed ?? mistake) === undefined && late.length === 0;
      this.#findings.confirm(ending.id, isClean && finding.id === ending.id);
      // Three charges may come again as four. That ending has been watched too, and is the second of this trial.
      if (isClean && breaksPromise(ending) && breaksPromise(finding)) this.#findings.confirm(finding.id, true);
    }
  }
}
