/**
 * The races of an exploration: learns their orders when they are needed, and makes sure of those before an ending
 * counts.
 */
import { isOpen } from '../../../explore/endings/finding.ts';
import type { PlannedTrial } from '../../../explore/plan.ts';
import { type Race, serialSchedulesOf } from '../../../explore/races/race.ts';
import type { Outcome } from '../attempt.ts';
import type { AttemptRunner } from '../attempt-runner.ts';
import type { Findings } from '../findings.ts';
import { isUnrepeatable } from '../halt.ts';
import type { Learned } from '../learn/index.ts';
import type { TrialRunner } from '../trial-runner.ts';
import { RaceLearner, Spoilt } from './learn.ts';

const nameOf = ({ journey, repeated }: Race): string =>
  repeated === undefined ? `the race of ${journey}` : `${repeated.request} of ${journey}, sent twice,`;

export class Races {
  readonly #runner: AttemptRunner;
  readonly #findings: Findings;
  readonly #trials: TrialRunner;
  /** Why these can't be judged. */
  readonly #refused = new Map<Race, string>();
  /** By the name of the trial. */
  readonly #played = new Map<string, { readonly race: Race; readonly hasMet: boolean }>();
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
      if (runner.options.canReset && (error instanceof Spoilt || (await instance.settle()) !== undefined))
        await this.#trials.reset();
      return this.#refuse(race, error.message);
    } finally {
      // Two requests in a row are no fault, but a released exploration must not become unknown by them.
      runner.crashes.push(...context.instance.takeCrashes());
    }
  }

  note({ name, schedule }: PlannedTrial, { apart }: Outcome): void {
    if (schedule !== undefined) this.#played.set(name, { race: schedule.race, hasMet: apart === undefined });
  }

  /** A lock in the service may cover a part of a step. Only a race that never overlapped was not tried. */
  excuseApart(): void {
    const met = new Set([...this.#played.values()].flatMap(({ race, hasMet }) => (hasMet ? race : [])));
    for (const [name, { race, hasMet }] of this.#played)
      if (!hasMet && met.has(race)) this.#findings.revise(name, { isRequired: false });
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
      if (!this.#controlled.has(race)) await this.#watch(attempt.learned, race);
      const why = this.#refused.get(race);
      if (why !== undefined) this.#withdraw(attempt.trial, finding.id, why);
    }
  }

  async #watch(learned: Learned, race: Race): Promise<void> {
    this.#controlled.add(race);
    for (const schedule of serialSchedulesOf(race)) {
      const outcome = await this.#runner.attempt({ learned, schedule, retries: false, manner: 'watched' });
      if (this.#runner.needsResetAfter(outcome)) await this.#trials.reset();
      const why = outcome.finding?.summary ?? outcome.missed ?? outcome.mistake;
      if (why !== undefined) return void this.#refuse(race, `also one after the other, ${why}`);
    }
  }

  #withdraw(trial: PlannedTrial, id: string, why: string): void {
    this.#findings.withdraw(id, trial.name, (name) => this.#trials.attemptOf(name, id));
    this.#findings.revise(trial.name, { status: 'not reached', why });
  }
}
