/** The task that makes one try of a trial. */
import { breaksPromise, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { counted } from '../../../../core/util/counted.ts';
import { defined } from '../../../../core/util/defined.ts';
import { type NodeCount, Pairs, type PlannedTrial } from '../../../plan/index.ts';
import {
  type DueGroup,
  type DueTry,
  entriesOf,
  examplesIn,
  type Fact,
  isTooLateForCopy,
  type Place,
  waitingIn,
} from '../../verdict/index.ts';
import {
  apartForNoReason,
  DataLost,
  type Outcome,
  signatureOf,
  type Task,
  type TrialAttempt,
} from '../attempt/index.ts';
import { claimAfter, claimOf } from '../record/index.ts';
import { screen, tryLoad } from './crowds/index.ts';
import { isDisturbed } from './keep.ts';
import { attemptOf, type Lane } from './lane.ts';
import type { PeriodicJobs } from './periodic.ts';
import type { Races } from './races.ts';
import { makeAmongSuspects } from './suspects.ts';
import { provesUnsteady, questionsOnRareWrite } from './unsteady-seams.ts';

const ofAnotherLane: Fact<'untried'>['as'] = {
  status: 'skipped',
  isRequired: false,
  leftOutBy: 'shard',
  why: 'it belongs to another lane',
};

const screening = { waitMs: 60_000, pollMs: 100 };

/**
 * If the fault at a compensation has missed: for whom that request has come in this try. Retries for an earlier
 * customer may go on beside it, and don't count.
 */
function compensationIn({ trial }: TrialAttempt, outcome: Outcome): 'own' | 'unknown' | 'none' | undefined {
  const seam = trial.compensations && trial.planned.at(-1)?.seam;
  if (outcome.missed === undefined || seam === undefined) return undefined;
  const key = outcome.subject.journey;
  const named = outcome.seams
    .filter((one) => signatureOf(one) === signatureOf(seam) && one.occurrence >= seam.occurrence)
    .map(({ record }) => (key === undefined ? undefined : record?.journeys?.includes(key)));
  if (named.includes(true)) return 'own';
  return named.includes(undefined) ? 'unknown' : 'none';
}

export class Tries {
  readonly #lane: Lane;
  readonly #races: Races;
  readonly #jobs: PeriodicJobs;
  readonly #nodesOf: NodeCount;
  /** The first lane makes these even if another has, so that its report can show each kind of fault. */
  readonly #examples: ReadonlySet<string>;
  /** What it has claimed may cover trials that are still to come, which no other lane makes. */
  readonly #claimed = new Set<string>();
  readonly #pairs = new Pairs();
  /** By trial: why a try has lacked its request. In the next one, that may come late, for the earlier customer. */
  readonly #rare = new Map<string, string>();
  /** The schedules of races in which an actor got a 5xx, without harm. */
  #harmlessErrors = 0;

  constructor(lane: Lane, races: Races, jobs: PeriodicJobs, nodesOf: NodeCount) {
    this.#lane = lane;
    this.#races = races;
    this.#jobs = jobs;
    this.#nodesOf = nodesOf;
    this.#examples = new Set(lane.options.lane === undefined ? examplesIn(lane.recorder.log) : []);
  }

  /** So the log says how much of the plan is left, although this lane takes it in another order than the others. */
  leaveOutTaken(): void {
    const { options, recorder } = this.#lane;
    if (options.isTaken !== undefined) this.#leaveOut(waitingIn(recorder.log), (what) => options.isTaken?.(what));
  }

  isOwn(trial: string): boolean {
    const planned = this.#lane.planner.planned.get(trial);
    return planned !== undefined && this.#claimed.has(claimOf(planned));
  }

  /** Near the end, a lane with a second node doesn't start a plain copy for trials that the first lane has too. */
  leaveRestToOthers(place: Place): void {
    const { instances, recorder, planner, commonTrials = [] } = this.#lane;
    if (instances.secondNode === undefined || !instances.hasRecalled) return;
    const waiting = waitingIn(recorder.log);
    if (waiting.some((name) => planner.planned.get(name)?.secondNode) || !isTooLateForCopy(recorder.log, place)) return;
    const common = waiting.filter((name) => commonTrials.includes(name));
    this.#leaveOut(common, (what) => !this.#claimed.has(what));
  }

  #claimsAll(trials: readonly string[]): boolean {
    return !this.#leaveOut(trials, (what) => {
      this.#claimed.add(what);
      return this.#lane.options.claim?.(what) === false;
    });
  }

  /** Returns whether any was another lane's. */
  #leaveOut(trials: readonly string[], isLost: (claim: string) => boolean | undefined): boolean {
    const { recorder, planner, options } = this.#lane;
    const lost = trials.filter((name) => {
      const trial = planner.planned.get(name) as PlannedTrial;
      // The first lane claims what has passed in the run that it continues by name.
      const hasPassed = trial.series !== undefined && options.isTaken?.(name) === true;
      if (!(hasPassed || isLost(claimOf(trial))) || this.#examples.has(name)) return false;
      return trial.load !== 'storm' || options.lane !== undefined || options.isTaken?.(claimAfter(name, true));
    });
    for (const trial of lost) recorder.add({ is: 'untried', trial, as: ofAnotherLane });
    return lost.length > 0;
  }

  async *screen(due: DueGroup): Task {
    if (!this.#claimsAll(due.trials)) return;
    yield* screen(this.#lane, due);
    for (const { trial } of entriesOf(this.#lane.recorder.log, 'tried'))
      if (due.trials.includes(trial)) this.#tellPassed(trial);
  }

  #tellPassed(trial: string): void {
    const { load, options } = this.#lane;
    if (load && options.lane) options.claim?.(claimAfter(trial, true));
  }

  async *make(due: DueTry): Task {
    const { options, recorder, planner, load } = this.#lane;
    const leaveOut = (as: Fact<'untried'>['as']): void => recorder.add({ is: 'untried', trial: due.trial, as });
    await this.#awaitScreening(due.trial);
    if (!this.#claimsAll(due.claims)) return;
    options.status?.('trials');
    const needless = load?.whyNot(due.trial);
    if (needless !== undefined) return leaveOut(needless);
    const last = entriesOf(recorder.log, 'tried').at(-1);
    if (load?.intervalMs && last) {
      const { clock, signal } = (await this.#lane.instances.open()).instance.system;
      await clock.sleep(last.atMs + load.intervalMs - recorder.nowMs, signal);
    }
    if (planner.planned.get(due.trial)?.load !== undefined) {
      yield* tryLoad(this.#lane, due.trial);
      const result = options.lane && load?.screeningOf?.(due.trial);
      if (result !== undefined) options.claim?.(claimAfter(due.trial, result === 'passed' || result === 'known'));
      return result === 'undecided' ? leaveOut(ofAnotherLane) : undefined;
    }
    const beganMs = recorder.nowMs;
    const attempt: TrialAttempt = { ...attemptOf(this.#lane, due), purpose: 'trial' };
    const race = attempt.trial.schedule?.race;
    const refused = race && (yield* this.#races.prepare(attempt.learned, race));
    if (refused !== undefined) return leaveOut({ status: 'not reached', why: refused });
    try {
      const outcome = yield* makeAmongSuspects(this.#lane, attempt, due.mayRepeat);
      await this.#jobs.note(attempt, outcome);
      if (outcome.isNoJob) return leaveOut({ status: 'not reached', isRequired: false, why: outcome.missed ?? '' });
      await this.#planCompensations(attempt, outcome);
      this.#record(due, attempt, outcome, beganMs);
      if ((outcome.missed ?? outcome.mistake ?? outcome.finding) === undefined) this.#tellPassed(due.trial);
      if (compensationIn(attempt, outcome) === 'own') this.#rare.delete(due.trial);
      const why = this.#rare.get(due.trial) ?? (await this.#whyRare(attempt, outcome));
      if (why !== undefined) this.#rare.set(due.trial, why);
      if (why !== undefined && outcome.missed !== undefined && !due.mayRepeat) {
        leaveOut({ status: 'not reached', isRequired: false, why });
        recorder.ask(questionsOnRareWrite(attempt.trial, await this.#lane.instances.open()));
      }
    } catch (error) {
      if (!(error instanceof DataLost)) throw error;
      yield 'reset';
      leaveOut({ status: 'not reached', why: error.message, isRequired: false });
    }
  }

  async #whyRare(attempt: TrialAttempt, outcome: Outcome): Promise<string | undefined> {
    // It came once, perhaps by chance. No run could be valid if it had to come again.
    if (compensationIn(attempt, outcome) === 'none') return 'its first fault only rarely causes that request';
    const { load, instances } = this.#lane;
    const [only, second] = attempt.trial.planned;
    if (load === undefined || outcome.missed === undefined || only === undefined || second !== undefined)
      return undefined;
    const isUnsteady = provesUnsteady(attempt.learned, only.seam, outcome.seams, await instances.open());
    return isUnsteady ? 'only some runs without faults have that request' : undefined;
  }

  /** Another lane has begun this storm. That lane may also have died, so the wait has a limit. */
  async #awaitScreening(name: string): Promise<void> {
    const { options, recorder, planner, instances } = this.#lane;
    const isStorm = planner.planned.get(name)?.load === 'storm';
    if (!isStorm || options.lane !== undefined || this.#examples.has(name) || !options.isTaken?.(name)) return;
    const { clock, signal } = (await instances.open()).instance.system;
    const isOver = (): boolean => [true, false].some((hasPassed) => options.isTaken?.(claimAfter(name, hasPassed)));
    const untilMs = recorder.nowMs + screening.waitMs;
    while (!isOver() && recorder.nowMs < untilMs) await clock.sleep(screening.pollMs, signal);
  }

  /** A broken promise must be fixed first. It would only come again in each further trial. */
  async #planCompensations({ trial, learned }: TrialAttempt, outcome: Outcome): Promise<void> {
    const { load, planner, instances } = this.#lane;
    const { finding, missed, mistake, seams, seen } = outcome;
    if (load === undefined || !instances.isOpen || (missed ?? mistake) !== undefined || isDisturbed(outcome)) return;
    if (finding !== undefined && wouldBeInvalid(finding)) return;
    planner.add(load.planAfter({ trial, learned, seams, effects: seen.effects }, await instances.open()));
  }

  #record({ trial, retries, mayRepeat }: DueTry, attempt: TrialAttempt, outcome: Outcome, beganMs: number): void {
    const { recorder, load } = this.#lane;
    const { missed, mistake, apart, finding } = outcome;
    const counts = (missed ?? mistake ?? apart) === undefined && !(mayRepeat && isDisturbed(outcome));
    const isSpoilt = entriesOf(recorder.log, 'spoilt').length > 0;
    const hasFound = counts && finding !== undefined && wouldBeInvalid(finding);
    const mayWaitLonger = (attempt.silentMs ?? missed ?? mistake) === undefined && !hasFound && !isSpoilt;
    const silentMs = mayWaitLonger ? outcome.silentMs : undefined;
    if (counts && silentMs === undefined && !load) this.#learnFrom(attempt, outcome);
    const race = attempt.trial.schedule?.race;
    const wasApart = entriesOf(recorder.log, 'tried').some((one) => one.trial === trial && one.apart !== undefined);
    const obstacle = mistake ?? (apart === apartForNoReason && wasApart ? apart : undefined);
    if (race !== undefined && obstacle !== undefined) this.#races.askAbout(race, obstacle);
    recorder.add({
      is: 'tried',
      trial,
      retries,
      ms: recorder.nowMs - beganMs,
      spentMs: recorder.timesheet.take(),
      ...defined({ missed, mistake, apart, silentMs }),
      isDisturbed: isDisturbed(outcome),
      mayRetry: !load && outcome.visit.mayRetry && !attempt.trial.planned[0]?.kind.isRepeated && !isSpoilt,
      isAged: counts && outcome.hasAged && finding === undefined && outcome.course === undefined,
      ...(load && outcome.takeover && { isTakenOver: true }),
    });
  }

  /** Counts harmless errors in races, and plans second failures at the requests that this one has caused. */
  #learnFrom({ trial, learned }: TrialAttempt, { finding, seen, seams }: Outcome): void {
    if (finding === undefined && seen.race?.told.flat().some((step) => (step?.status ?? 0) >= 500))
      this.#harmlessErrors += 1;
    if (finding !== undefined && breaksPromise(finding)) return;
    this.#lane.planner.add(this.#pairs.after(trial, [...learned.seams, ...learned.unsteady], seams, this.#nodesOf));
  }

  end(end: Fact<'end of trials'>): void {
    const { recorder, planner } = this.#lane;
    if (this.#harmlessErrors > 0)
      recorder.notice(
        counted`in ${this.#harmlessErrors} schedule[s] of races, one of the two got a 5xx, which did no harm`,
      );
    planner.remarkOnChoice(true);
    recorder.add(end);
  }
}
