/**
 * Learns, plans, and then does what `next` says is due, until nothing is. All that it sees goes into the log.
 */

import assert from 'node:assert';
import { breaksPromise, type Ending } from '../../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { counted } from '../../../../core/util/counted.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Clock } from '../../../run/index.ts';
import {
  type AttemptOfTrial,
  type Check,
  changedSince,
  type DueTry,
  type Earlier,
  type ExploreOptions,
  entriesOf,
  estimateIn,
  type Fact,
  inOrder,
  isNamed,
  type NodeCount,
  next,
  Pairs,
  type PlannedTrial,
  type Standing,
  standingIn,
  waitingIn,
} from '../../logic/index.ts';
import { type AttemptRunner, DataLost, type Outcome, type TrialAttempt } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import { claimOf, journeyOf, type OtherLanes, type Recorder } from '../record/index.ts';
import { isPossibleAt, noticesOnForeignStores, precautionsFor } from '../system/index.ts';
import { describeBlindSpots, describeUnread } from './blind-spots.ts';
import { controlCrashes } from './crashes.ts';
import { expectedMsOf, planInWords } from './expected-time.ts';
import { awaitHorizon, awaitParked, sendBack } from './horizon.ts';
import { Planner, trialsOf } from './planner.ts';
import { Races } from './races.ts';
import { checkRepair, lookAgain } from './repairs.ts';
import { isDisturbed, type Repeat, TrialRunner } from './trial-runner.ts';
import { noticeOnUnsteadySeams, questionsOnUnsteadyWrites } from './unsteady-seams.ts';

export interface ExplorerOptions extends ExploreOptions {
  readonly failFast: boolean;
  readonly clock: Clock;
  readonly secrets?: Secrets;
  /** See `KnownEndings`. */
  readonly isKnown?: (ending: Ending, trial: string) => boolean;
  /** No attempt is parked. */
  readonly isSerial?: boolean;
  /** What `since` names. */
  readonly earlier?: Earlier | undefined;
  readonly others?: Pick<OtherLanes, 'started' | 'planned' | 'haveFound'> | undefined;
  /** Returns whether no other lane has this trial, race or confirmation. */
  claim?(what: string): boolean;
  /** Shows what it is doing. */
  status?(phase: string): void;
  /** Is awaited between two attempts, when nothing waits for the proxies. */
  onPause?(): Promise<void>;
}

/** As the progress line and `phasesMs` call them. */
const phaseOf: Readonly<Record<Check['is'], string>> = {
  parked: 'trials',
  'cut timers': 'late effects',
  horizon: 'late effects',
  'crash control': 'control',
  repair: 'late effects',
  'race control': 'confirm',
  confirmation: 'confirm',
  'last look': 'confirm',
  'late change': 'confirm',
};

export class Explorer {
  readonly #runner: AttemptRunner;
  readonly #recorder: Recorder;
  readonly #trials: TrialRunner;
  readonly #races: Races;
  readonly #options: ExplorerOptions;
  readonly #planner: Planner;
  readonly #pairs = new Pairs();
  #nodesOf: NodeCount = () => 0;
  /** A journey could not be learned, and a doubt says so. */
  #hasDropped = false;
  /** The schedules of races in which an actor got a 5xx, without harm. */
  #harmlessErrors = 0;

  constructor(runner: AttemptRunner, options: ExplorerOptions, repeat: Repeat) {
    this.#runner = runner;
    this.#recorder = runner.options.recorder;
    this.#planner = new Planner(this.#recorder, options);
    this.#trials = new TrialRunner(runner, this.#planner.planned, repeat);
    this.#races = new Races(this.#trials);
    this.#options = options;
  }

  /** Closes the system in the end, whatever has happened. */
  async explore(): Promise<void> {
    const { failFast, budgetMs, others, isKnown } = this.#options;
    const recorder = this.#recorder;
    const runner = this.#runner;
    try {
      await this.#plan();
      if (!this.#hasDropped) this.#planner.remarkOnChoice(false);
      for (;;) {
        const isInvalidElsewhere = others?.haveFound === true;
        const due = next(recorder.log, { failFast, budgetMs, isInvalidElsewhere, isKnown });
        if (due === undefined) return;
        const last = recorder.log.at(-1);
        recorder.timesheet.take();
        if (due.is === 'try') await this.#try(due);
        else if (due.is === 'end of trials') this.#endTrials(due);
        else if (due.is === 'sent back') await sendBack(this.#trials, due);
        else
          recorder.add({ is: 'checked', check: due, ...(await this.#check(due)), spentMs: recorder.timesheet.take() });
        assert(recorder.log.at(-1) !== last, `${JSON.stringify(due)} has left no entry, and would be due for ever`);
        await this.#options.onPause?.();
      }
    } finally {
      await runner.close().finally(() => {
        const { remarks, questions } = describeUnread(runner.unread, this.#trials.journeys);
        recorder.remark(remarks);
        recorder.ask(questions);
      });
    }
  }

  #claims(what: string): boolean {
    return this.#options.claim?.(what) ?? true;
  }

  async #plan(): Promise<void> {
    const context = await this.#runner.open();
    const { instance } = context;
    this.#nodesOf = instance.nodesOf;
    const { clock, startedAt, settler } = instance.system;
    const pace = { startMs: msOf(clock.now() - startedAt), horizonMs: settler.horizonMs };
    for (const text of noticesOnForeignStores(instance.system.state, this.#options.allowWrites))
      this.#recorder.notice(text);
    this.#options.others?.started();
    this.#options.status?.('learn');
    const isWanted = (journey: string): boolean =>
      !this.#options.skip.some((pattern) => isNamed({ name: `${journey}: race ` }, pattern));
    const {
      journeys: all,
      doubts,
      questions,
      racing,
      lessons: { reading },
    } = await this.#runner.learn(isWanted, (question) => this.#recorder.announce(question));
    for (const name of racing.keys())
      if (!isWanted(name)) this.#recorder.notice(`the race of ${name} is left out by --skip`);
    if (reading.length > 0) this.#recorder.notice(`these tests write nothing, and are left out: ${reading.join(', ')}`);
    this.#hasDropped = doubts.length > 0;
    this.#trials.journeys = all;
    const blind = await describeBlindSpots(all, context, this.#runner.unread);
    this.#recorder.add({ is: 'learned', journeys: all.map(journeyOf), masks: this.#runner.masks.names });
    for (const text of doubts) this.#recorder.doubtAtOnce(text);
    for (const { text, preventsValid } of blind.remarks)
      if (preventsValid) this.#recorder.doubtAtOnce(text);
      else this.#recorder.notice(text);
    this.#recorder.ask([...questions, ...blind.questions]);
    const ofAll = all.flatMap(({ seams }) => seams);
    this.#planner.precautions = precautionsFor(instance.system, ofAll, this.#options);
    this.#planner.expectedMsOf = (trial) =>
      expectedMsOf(trial, all.find(({ name }) => name === trial.journey) as Learned, pace);
    const isPossible = isPossibleAt(instance.system.state, ofAll, (text) => this.#recorder.notice(text));
    const { earlier, others } = this.#options;
    const isChanged =
      earlier && changedSince(earlier, (journey) => all.find(({ name }) => name === journey)?.seams ?? []);
    const urgent = this.#planner.add(
      inOrder(all.flatMap((learned) => trialsOf(learned, context)).filter(isPossible)),
      isChanged,
    );
    for (const learned of all) {
      const notice = noticeOnUnsteadySeams(learned);
      if (notice !== undefined) this.#recorder.notice(notice);
      this.#recorder.ask(questionsOnUnsteadyWrites(learned, context, this.#planner.isChosen));
    }
    const waiting = waitingIn(this.#recorder.log);
    const changed = waiting.filter((name) => urgent.includes(name)).length;
    if (earlier)
      this.#recorder.notice(
        `since the earlier exploration, ${changed} of ${waiting.length} trials are untried, changed or had an ending; they came first`,
      );
    const estimate = estimateIn(this.#recorder.log);
    for (const text of planInWords(estimate, this.#options)) this.#recorder.announce({ name: text, text });
    if (waiting.length > 0) others?.planned(Math.min(estimate.leftMs, this.#options.budgetMs ?? estimate.leftMs));
  }

  async #try({ trial: name, retries, mayRepeat, claims, mayPark }: DueTry): Promise<void> {
    const { clock, status } = this.#options;
    const recorder = this.#recorder;
    const lost = claims.filter((one) => !this.#claims(claimOf(this.#planner.planned.get(one) as PlannedTrial)));
    const ofAnother = {
      status: 'skipped',
      isRequired: false,
      leftOutBy: 'shard',
      why: 'it belongs to another lane',
    } as const;
    for (const trial of lost) recorder.add({ is: 'untried', trial, as: ofAnother });
    if (lost.length > 0) return;
    status?.('trials');
    const beganAt = clock.now();
    const attempt = {
      ...this.#trials.attemptOf({ trial: name, retries }),
      mayPark: mayPark && !this.#options.isSerial,
    };
    const { learned, trial } = attempt;
    const race = trial.schedule?.race;
    const refused = race && (await recorder.timesheet.during('control', () => this.#races.prepare(learned, race)));
    if (refused !== undefined)
      return recorder.add({ is: 'untried', trial: name, as: { status: 'not reached', why: refused } });
    const outcome = await this.#trials.make(attempt, mayRepeat).catch((error: unknown) => this.#leaveOut(name, error));
    if (outcome === undefined) return;
    const { missed, mistake, apart, finding } = outcome;
    const counts = (missed ?? mistake ?? apart) === undefined && !(mayRepeat && isDisturbed(outcome));
    if (counts) this.#learnFrom(attempt, outcome);
    recorder.add({
      is: 'tried',
      trial: name,
      retries,
      ms: msOf(clock.now() - beganAt),
      spentMs: recorder.timesheet.take(),
      ...defined({ missed, mistake, apart }),
      isDisturbed: isDisturbed(outcome),
      mayRetry:
        outcome.visit.mayRetry && !trial.planned[0]?.kind.isRepeated && entriesOf(recorder.log, 'spoilt').length === 0,
      isAged: counts && outcome.hasAged && finding === undefined,
    });
  }

  async #leaveOut(trial: string, error: unknown): Promise<undefined> {
    if (!(error instanceof DataLost)) throw error;
    await this.#trials.reset();
    this.#recorder.add({ is: 'untried', trial, as: { status: 'not reached', why: error.message, isRequired: false } });
    return undefined;
  }

  /** A first failure opens seams for second ones. */
  #learnFrom({ trial, learned }: TrialAttempt, { finding, seen, seams }: Outcome): void {
    if (finding === undefined && seen.race?.told.flat().some((step) => (step?.status ?? 0) >= 500))
      this.#harmlessErrors += 1;
    if (finding !== undefined && breaksPromise(finding)) return;
    this.#planner.add(this.#pairs.after(trial, [...learned.seams, ...learned.unsteady], seams, this.#nodesOf));
  }

  #endTrials(end: Fact<'end of trials'>): void {
    if (this.#harmlessErrors > 0)
      this.#recorder.notice(
        counted`in ${this.#harmlessErrors} schedule[s] of races, one of the two got a 5xx, which did no harm`,
      );
    if (!this.#hasDropped) this.#planner.remarkOnChoice(true);
    this.#recorder.add(end);
  }

  async #check(check: Check): Promise<Omit<Fact<'checked'>, 'is' | 'check'> | undefined> {
    const trials = this.#trials;
    const standing = ({ beganMs }: AttemptOfTrial): Standing =>
      standingIn(this.#recorder.log).find((one) => one.beganMs === beganMs) as Standing;
    if (check.is === 'confirmation' && !this.#claims(`confirm ${standing(check.of).ending.id}`))
      return { isElsewhere: true };
    this.#options.status?.(phaseOf[check.is]);
    switch (check.is) {
      case 'confirmation':
      case 'late change': {
        const outcome = await trials.makeAndProbe({ ...trials.attemptOf(check.of), mode: 'watched' });
        const isClean = (outcome.missed ?? outcome.mistake) === undefined && !isDisturbed(outcome);
        return isClean || check.is === 'late change' ? { again: outcome.beganMs } : undefined;
      }
      case 'cut timers':
        return void (await trials.make(trials.attemptOf(check.of), false));
      case 'parked':
        return void (await awaitParked(trials));
      case 'horizon':
        return void (await awaitHorizon(trials));
      case 'crash control':
        return void (await controlCrashes(trials));
      case 'repair':
        return void (await checkRepair(trials, standing(check.of), check.afterMs));
      case 'last look':
        return void (await lookAgain(trials));
      case 'race control':
        return void (await this.#races.control(standing(check.of)));
    }
  }
}
