/**
 * The races of an exploration: learns their orders when they are needed, and makes sure of those before an ending
 * counts.
 */
import { counted } from '../../../../core/util/counted.ts';
import {
  type Finding,
  isOpen,
  type PlannedTrial,
  parseLine,
  type Race,
  serialSchedulesOf,
} from '../../../explore/index.ts';
import {
  type AttemptRunner,
  CheckBrokenForGood,
  type Outcome,
  RaceLearner,
  type TrialAttempt,
} from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import type { Findings } from '../record/index.ts';
import { isUnrepeatable } from '../system/index.ts';
import type { TrialRunner } from './trial-runner.ts';

const nameOf = ({ journey, repeated }: Race): string =>
  repeated === undefined ? `the race of ${journey}` : `${repeated.request} of ${journey}, sent twice,`;

export class Races {
  readonly #runner: AttemptRunner;
  readonly #findings: Findings;
  readonly #trials: TrialRunner;
  /** Why these can't be judged. */
  readonly #refused = new Map<Race, string>();
  /** The names of the trials that never overlapped, and of those that were repeated. */
  readonly #apart = new Set<string>();
  readonly #repeated = new Set<string>();
  #errors = 0;
  readonly #controlled = new Set<Race>();

  constructor(runner: AttemptRunner, findings: Findings, trials: TrialRunner) {
    this.#runner = runner;
    this.#findings = findings;
    this.#trials = trials;
  }

  /** Resolves with why this race can't be tried. */
  async prepare(learned: Learned, race: Race): Promise<string | undefined> {
    const runner = this.#runner;
    if (runner.orders.has(race) || this.#refused.has(race)) return this.#refused.get(race);
    if (runner.options.source.checksEverything && !runner.options.canReset)
      return this.#refuse(race, 'it might make a check fail for good, and no --reset renews the system');
    const context = await runner.open();
    try {
      await context.sameStart.forget(false);
      const orders = await new RaceLearner(context, runner.late).repeat(learned, race);
      runner.orders.set(race, orders);
      if (orders.varying.length > 0)
        this.#findings.notice(`${nameOf(race)} varies in ${orders.varying.join(', ')}, which is not compared there`);
      if (!orders.hasCheck)
        this.#findings.notice(`${nameOf(race)} is judged without its check, which fails also one after the other`);
      return undefined;
    } catch (error) {
      if (!isUnrepeatable(error)) throw error;
      const { instance } = context;
      if (runner.options.canReset && (error instanceof CheckBrokenForGood || (await instance.settle()) !== undefined))
        await this.#trials.reset();
      return this.#refuse(race, error.message);
    } finally {
      // Two requests in a row are no fault, but a released exploration must not become unknown by them.
      runner.crashes.push(...context.instance.takeCrashes());
    }
  }

  note({ name }: PlannedTrial, { apart, seen, finding }: Outcome): void {
    if (apart !== undefined) this.#apart.add(name);
    else if (finding === undefined && seen.race?.told.flat().some((step) => (step?.status ?? 0) >= 500))
      this.#errors += 1;
  }

  /** A lock in the service may cover a part of a step. Only a race that never overlapped was not tried. */
  conclude(planned: readonly PlannedTrial[]): void {
    const made = new Set(
      this.#findings.exploration.trials.flatMap(({ name, status }) => (status === 'made' ? name : [])),
    );
    const met = new Set(planned.flatMap(({ name, schedule }) => (schedule && made.has(name) ? schedule.race : [])));
    for (const { name, schedule } of planned.filter((trial) => this.#apart.has(trial.name))) {
      const { isRequired, why } = this.#findings.trial(name);
      if (schedule && met.has(schedule.race)) this.#findings.revise(name, { isRequired: false });
      else if (schedule && isRequired) this.#findings.doubt(`${nameOf(schedule.race)} was not tried: ${why}`);
    }
    if (this.#errors > 0)
      this.#findings.notice(
        counted`in ${this.#errors} schedule[s] of races, one of the two got a 5xx, which did no harm`,
      );
  }

  #refuse(race: Race, why: string): string {
    this.#refused.set(race, `its orders can't be learned`);
    const text = `${nameOf(race)} can't be judged: ${why}`;
    if (race.repeated === undefined) this.#findings.doubt(text);
    else this.#findings.notice(text);
    return this.#refused.get(race) as string;
  }

  /**
   * Orders are learned without waiting for late work. So before a race gets an ending, its serial orders are watched
   * for a horizon. If they change, it is the orders that were wrong, and its endings are withdrawn.
   */
  async control(): Promise<void> {
    for (const { attempt, finding } of [...this.#trials.unexpected]) {
      const race = attempt.trial.schedule?.race;
      if (race === undefined || !isOpen(finding)) continue;
      if (await this.#wasFirstUse(attempt, finding)) {
        this.#findings.withdraw(finding.id, attempt.trial.name, (name) => this.#trials.attemptOf(name, finding.id));
        this.#findings.notice(`only the first time, ${attempt.trial.name} left ${finding.with.join('; ')}`);
        this.#trials.forget(attempt);
        continue;
      }
      if (!this.#controlled.has(race)) await this.#watch(attempt.learned, race);
      const why = this.#refused.get(race);
      if (why !== undefined) this.#withdraw(attempt.trial, finding.id, why);
    }
  }

  /** An error page that only the loser sees may fill a table, once. */
  async #wasFirstUse(attempt: TrialAttempt, { kind, without, with: more, ignorable }: Finding): Promise<boolean> {
    const isOnlyNew =
      without.length === 0 && more.length > 0 && more.every((line) => ignorable.includes(parseLine(line).table));
    if (kind !== 'review' || !isOnlyNew || this.#repeated.has(attempt.trial.name)) return false;
    this.#repeated.add(attempt.trial.name);
    const outcome = await this.#runner.attempt(attempt);
    if (this.#runner.needsResetAfter(outcome)) await this.#trials.reset();
    return (outcome.finding ?? outcome.missed ?? outcome.apart ?? outcome.mistake) === undefined;
  }

  async #watch(learned: Learned, race: Race): Promise<void> {
    this.#controlled.add(race);
    for (const schedule of serialSchedulesOf(race)) {
      const outcome = await this.#runner.attempt({ learned, schedule, retries: false, mode: 'watched' });
      if (this.#runner.needsResetAfter(outcome)) await this.#trials.reset();
      const why = outcome.finding?.summary ?? outcome.missed ?? outcome.mistake;
      if (why !== undefined) return void this.#refuse(race, `also one after the other, ${why}`);
    }
  }

  #withdraw(trial: PlannedTrial, id: string, why: string): void {
    this.#findings.withdraw(id, trial.name, (name) => this.#trials.attemptOf(name, id));
    this.#findings.revise(trial.name, { status: 'not reached', why, suspects: [] });
  }
}
