/**
 * The races of an exploration: learns their orders when they are needed, and makes sure of those before an ending
 * counts.
 */
import type { Ending } from '../../../../core/evidence/exploration.ts';
import { parseLine, type Race, raceInWords, type Standing, serialSchedulesOf, standingIn } from '../../logic/index.ts';
import { type AttemptRunner, CheckBrokenForGood, RaceLearner, type TrialAttempt } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import type { Recorder } from '../record/index.ts';
import { isUnrepeatable } from '../system/index.ts';
import type { TrialRunner } from './trial-runner.ts';

export class Races {
  readonly #runner: AttemptRunner;
  readonly #recorder: Recorder;
  readonly #trials: TrialRunner;
  /** Why these can't be judged. */
  readonly #refused = new Map<Race, string>();
  /** The names of the trials that were repeated. */
  readonly #repeated = new Set<string>();
  readonly #controlled = new Set<Race>();

  constructor(trials: TrialRunner) {
    this.#runner = trials.runner;
    this.#recorder = trials.recorder;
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
      const orders = await context.instance.optionally(() => new RaceLearner(context).repeat(learned, race));
      runner.orders.set(race, orders);
      if (orders.varying.length > 0)
        this.#recorder.notice(
          `${raceInWords(race)} varies in ${orders.varying.join(', ')}, which is not compared there`,
        );
      if (!orders.hasCheck)
        this.#recorder.notice(`${raceInWords(race)} is judged without its check, which fails also one after the other`);
      return undefined;
    } catch (error) {
      if (!isUnrepeatable(error)) throw error;
      const { instance } = context;
      const isSpoilt = error instanceof CheckBrokenForGood || runner.isMisled;
      if (runner.options.canReset && (isSpoilt || (await instance.settle()) !== undefined)) await this.#trials.reset();
      return this.#refuse(race, error.message);
    } finally {
      // Two requests in a row are no fault, but a released exploration must not become unknown by them.
      await runner.recordEnds(context.instance);
    }
  }

  #refuse(race: Race, why: string): string {
    this.#refused.set(race, `its orders can't be learned`);
    const text = `${raceInWords(race)} can't be judged: ${why}`;
    if (race.repeated === undefined) this.#recorder.doubt(text);
    // That two requests may race was only a guess, and the table has its trials as not reached.
    else if (race.second === undefined) this.#recorder.notice(text);
    return this.#refused.get(race) as string;
  }

  /**
   * Orders are learned without waiting for late work. So before a race gets an ending, its serial orders are watched
   * for a horizon. If they change, it is the orders that were wrong, and its endings are withdrawn.
   */
  async control({ trial, retries, ending }: Standing): Promise<void> {
    const attempt = this.#trials.attemptOf({ trial, retries });
    const race = attempt.trial.schedule?.race as Race;
    const withdraw = (): void => {
      const same = standingIn(this.#recorder.log).filter((one) => one.trial === trial && one.ending.id === ending.id);
      this.#recorder.add({ is: 'withdrawn', attempts: same.map(({ beganMs }) => beganMs) });
    };
    if (await this.#wasFirstUse(attempt, ending)) {
      withdraw();
      return this.#recorder.notice(`only the first time, ${trial} left ${ending.with.join('; ')}`);
    }
    if (!this.#controlled.has(race)) await this.#watch(attempt.learned, race);
    const why = this.#refused.get(race);
    if (why === undefined) return;
    withdraw();
    this.#recorder.add({ is: 'untried', trial, as: { status: 'not reached', why } });
  }

  /** An error page that only the loser sees may fill a table, once. */
  async #wasFirstUse(attempt: TrialAttempt, { kind, without, with: more, ignorable }: Ending): Promise<boolean> {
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
}
