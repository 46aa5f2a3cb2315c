/**
 * The races of an exploration: learns their orders when they are needed, and makes sure of those before an ending
 * counts.
 */

import { loadObservation, parseLine } from '../../../../checkers/effects/index.ts';
import type { Ending } from '../../../../core/evidence/exploration.ts';
import { isUnrepeatable, type Learned } from '../../../learn/index.ts';
import { isSentTwice, type Race, raceInWords, serialSchedulesOf } from '../../../plan/index.ts';
import { type Standing, standingIn } from '../../verdict/index.ts';
import { CheckBrokenForGood, learnOrders, NoRace, recordEnds, type Task, type TrialAttempt } from '../attempt/index.ts';
import type { Recorder } from '../record/index.ts';
import { controlled } from './controls.ts';
import { attemptOf, type Lane } from './lane.ts';

export class Races {
  readonly #recorder: Recorder;
  readonly #lane: Lane;
  /** Why these can't be judged. */
  readonly #refused = new Map<Race, string>();
  /** The names of the trials that were repeated. */
  readonly #repeated = new Set<string>();
  readonly #controlled = new Set<Race>();

  constructor(lane: Lane) {
    this.#recorder = lane.recorder;
    this.#lane = lane;
  }

  /** Returns why this race can't be tried. */
  async *prepare(learned: Learned, race: Race): Task<string | undefined> {
    const { instances } = this.#lane;
    if (instances.orders.has(race) || this.#refused.has(race)) return this.#refused.get(race);
    if (instances.options.source.checksEverything && !instances.options.canReset)
      return this.#refuse(
        race,
        'it might make a check fail for good, and there is no --reset to restore the system',
        false,
      );
    const context = await instances.open();
    try {
      await context.sameStart.forget(false);
      const { orders } = await this.#recorder.timesheet.during(
        'control',
        () => context.instance.optionally(() => learnOrders(context, learned, race)),
        'learning a race',
      );
      instances.orders.set(race, orders);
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
      const isSpoilt = error instanceof CheckBrokenForGood || instances.isMisled;
      if (instances.options.canReset && (isSpoilt || (await instance.settle()) !== undefined)) yield 'reset';
      return this.#refuse(race, error.message, !(error instanceof NoRace));
    } finally {
      // Two requests in a row are no fault, but a released exploration must not become unknown by them.
      await recordEnds(context);
    }
  }

  /** Any customer may click twice, so `valid` needs a double click judged, or the user's word that it is harmless. */
  askAbout(race: Race, why: string): void {
    const name = `${race.repeated?.request} sent twice`;
    if (isSentTwice(race) && ![name, `${race.alias} sent twice`].some(this.#lane.instances.options.rulings.isIgnored))
      this.#recorder.ask([{ name, text: `${raceInWords(race)} can't be judged: ${why}` }]);
  }

  #refuse(race: Race, why: string, isQuestion = true): string {
    this.#refused.set(race, 'the two requests give no stable result even without concurrency');
    const text = `${raceInWords(race)} can't be judged: ${why}`;
    if (race.repeated === undefined) this.#recorder.doubt(text);
    else if (isQuestion) this.askAbout(race, why);
    // That two requests may race was only a guess, and the table has its trials as not reached.
    else if (race.second === undefined) this.#recorder.notice(text);
    return this.#refused.get(race) as string;
  }

  /**
   * Orders are learned without waiting for late work. So before a race gets an ending, its serial orders are watched
   * for a horizon. If they change, it is the orders that were wrong, and its endings are withdrawn.
   */
  async *control({ trial, retries, ending }: Standing): Task {
    const attempt = attemptOf(this.#lane, { trial, retries });
    const race = attempt.trial.schedule?.race as Race;
    const withdraw = (): void => {
      const same = standingIn(this.#recorder.log).filter((one) => one.trial === trial && one.ending.id === ending.id);
      this.#recorder.add({ is: 'withdrawn', attempts: same.map((one) => one.attempt) });
    };
    if (yield* this.#wasFirstUse(attempt, ending)) {
      withdraw();
      return this.#recorder.notice(`only the first time, ${trial} left ${ending.with.join('; ')}`);
    }
    if (!this.#controlled.has(race)) yield* this.#watch(attempt.learned, race);
    const why = this.#refused.get(race);
    if (why === undefined) return;
    withdraw();
    this.#recorder.add({ is: 'untried', trial, as: { status: 'not reached', why } });
  }

  /** An error page that only the loser sees may fill a table, once. */
  async *#wasFirstUse(attempt: TrialAttempt, ending: Ending): Task<boolean> {
    if (ending.kind !== 'review' || !onlyFillsTables(ending) || this.#repeated.has(attempt.trial.name)) return false;
    this.#repeated.add(attempt.trial.name);
    const outcome = yield* controlled(this.#lane, attempt);
    if (this.#lane.instances.needsResetAfter(outcome)) yield 'reset';
    return (outcome.finding ?? outcome.missed ?? outcome.apart ?? outcome.mistake) === undefined;
  }

  async *#watch(learned: Learned, race: Race): Task {
    this.#controlled.add(race);
    for (const schedule of serialSchedulesOf(race)) {
      const outcome = yield* controlled(this.#lane, {
        purpose: 'control',
        learned,
        schedule,
        retries: false,
        mode: 'watched',
      });
      if (this.#lane.instances.needsResetAfter(outcome)) yield 'reset';
      const why = outcome.finding?.summary ?? outcome.missed ?? outcome.mistake;
      if (why !== undefined) return void this.#refuse(race, `also one after the other, ${why}`);
    }
  }
}

/** It lacks nothing, and has more only in caches, or in tables that no serial order writes. */
function onlyFillsTables(ending: Ending): boolean {
  const { without, with: more, brief } = ending;
  const { race } = loadObservation(ending);
  if (race === undefined || without.length > 0 || more.length === 0) return false;
  const written = race.orders.flatMap(({ effects }) => effects).filter(({ kind }) => kind !== 'cache');
  return more
    .map((line) => parseLine(line).table)
    .every((table) => !brief?.outside.includes(table) && !written.some((one) => one.table === table));
}
