/** Makes attempts on one instance of the system, and replaces that when a trial has left it unfit. */

import type { Ending, Exploration, Question } from '../../../../core/evidence/exploration.ts';
import { msOf, nsOf } from '../../../../core/util/nanoseconds.ts';
import type { Snapshot } from '../../../targets/index.ts';
import { isOpen, Masks, Oracle, parkedIn, type Race, type Rulings } from '../../logic/index.ts';
import { type Learned, type Learning, type LearningContext, learn, recall } from '../learn/index.ts';
import type { LessonStore } from '../record/index.ts';
import type { Visit } from '../sources/index.ts';
import {
  ChangeLog,
  type Crash,
  Halt,
  IdleChanges,
  type Instance,
  type NodeEnd,
  withoutReset,
} from '../system/index.ts';
import { makeAttempt } from './attempt.ts';
import { recordLate } from './late.ts';
import { failRepeatedly } from './leaks.ts';
import { RaceLearner } from './races/learn.ts';
import { SameStart } from './races/same-start.ts';
import type { Orders } from './races/serial-orders.ts';
import { readBack, type WithReads } from './read-back.ts';
import { ReadControl } from './read-control.ts';
import { RestartControl } from './restarts.ts';
import { type Attempt, type AttemptContext, type Outcome, scheduleOf } from './types.ts';

export interface AttemptRunnerOptions extends Pick<AttemptContext, 'rulings' | 'ages' | 'recorder' | 'source'> {
  /** `number` counts from 1. */
  start(number: number): Promise<Instance>;
  /** `false`: there can't be a second instance. */
  readonly canReset: boolean;
  readonly lessons?: LessonStore | undefined;
  readonly comparesLibraries?: boolean | undefined;
}

/** A pool may have a broken connection for each of the next few customers. */
const probes = 4;

const oracleOf = (journeys: readonly Learned[], rulings: Rulings): Oracle =>
  new Oracle(new Map(journeys.map((learned) => [learned.name, learned])), rulings);

export class AttemptRunner {
  readonly options: AttemptRunnerOptions;
  readonly masks: Masks;
  readonly leftovers: string[] = [];
  /** Of all instances. A table that is too large is added only once it has changed. */
  readonly unread: Snapshot['unread'][number][] = [];
  readonly idle = new IdleChanges();
  readonly orders = new Map<Race, Orders>();
  readonly #restarts = new RestartControl();
  readonly #reads = new ReadControl();
  /** What the readers have left out, and why. */
  readonly #leftUnread = new Map<string, string>();
  readonly #lasting = new Set<string>();
  /** See `AttemptContext`. */
  readonly watched = new Set<string>();
  readonly #held = new Map<Attempt, NonNullable<Visit['recheck']>>();
  #context: AttemptContext | undefined;
  #starts = 0;
  /** The log has such an attempt only after its probe. */
  #isLastParked = false;
  #learning: Learning | undefined;

  constructor(options: AttemptRunnerOptions) {
    this.options = options;
    this.masks = new Masks(options.rulings.isIgnored, options.comparesLibraries, options.rulings.isNamed);
  }

  get isOpen(): boolean {
    return this.#context !== undefined;
  }

  /** A service may go on calling the route that a stand-in has lacked, and would do so in later trials. */
  get isMisled(): boolean {
    return this.options.canReset && (this.#context?.instance.optionalMistakes.size ?? 0) > 0;
  }

  get starts(): number {
    return this.#starts;
  }

  /** Beyond the masks, and what the user has ignored. */
  get notCompared(): NonNullable<Exploration['notCompared']> {
    const { libraries } = this.masks;
    const isListed = (name: string): boolean => this.options.rulings.isIgnored(name) || this.masks.isOfLibrary(name);
    return [
      ...[...libraries].map((name) => ({ name: `the data of ${name}`, why: 'only the state of its jobs counts' })),
      ...[...new Map([...this.#leftUnread, ...this.idle.reasons])].flatMap(([name, why]) =>
        isListed(name) ? [] : { name, why },
      ),
      ...(this.#learning?.journeys ?? []).flatMap(({ reads }) => [
        ...(reads?.bookkeeping ?? []).map((name) => ({ name, why: 'a mere read changes it' })),
        ...(reads?.usual.notCompared ?? []),
      ]),
    ];
  }

  /** Starts an instance if there is none. */
  async open(): Promise<AttemptContext> {
    return this.#context ?? this.options.recorder.timesheet.during('boot', () => this.#start());
  }

  async #start(): Promise<AttemptContext> {
    const { start, canReset, rulings } = this.options;
    if (this.#starts > 0 && !canReset) throw new Halt('needs-reset', withoutReset);
    this.#starts += 1;
    const instance = await start(this.#starts);
    const changeLog = new ChangeLog<Attempt>(instance, this.idle);
    const oracle = oracleOf(this.#learning?.journeys ?? [], rulings);
    const sameStart = new SameStart(instance, changeLog, this.options.source.checksEverything);
    const { masks, orders } = this;
    this.#context = {
      ...this.options,
      instance,
      changeLog,
      oracle,
      sameStart,
      masks,
      orders,
      lasting: this.#lasting,
      watched: this.watched,
    };
    this.unread.push(...(await changeLog.open()).filter(({ name }) => !rulings.isIgnored(name)));
    await this.#learning?.warmUp(this.#context);
    this.#doubtCrashes(instance);
    return this.#context;
  }

  /** `isWanted`: is the `t.race` of this journey to be tried? `announce` gets what a first run suggests to ask. */
  async learn(isWanted: (journey: string) => boolean, announce: (question: Question) => void): Promise<Learning> {
    const context = await this.open();
    const onFirstVisit = ({ failedExit }: Visit): void => {
      if (failedExit !== undefined && !context.rulings.isIgnored(failedExit.name)) announce(failedExit);
    };
    this.#learning = await this.#recallOrLearn({ ...context, onFirstVisit })
      .then((learning) => new RaceLearner(context).addTo(learning, isWanted, this.orders))
      .finally(() => this.#doubtCrashes(context.instance));
    this.#context = { ...context, oracle: oracleOf(this.#learning.journeys, context.rulings) };
    return this.#learning;
  }

  async #recallOrLearn(context: LearningContext): Promise<Learning> {
    const { lessons: store, recorder, source } = this.options;
    const found = await store?.find();
    const recalled = found && (await recall(context, found.lessons));
    const from = found?.from ?? 'the first lane';
    if (typeof recalled === 'string') recorder.notice(`all was learned again, since unlike in ${from}, ${recalled}`);
    else if (found?.from !== undefined)
      recorder.notice(`what ${from} has learned was taken over, since a run without faults agrees with it`);
    const learning = typeof recalled === 'object' ? recalled : await learn(context, source.journeys);
    store?.keep(learning.lessons);
    return learning;
  }

  attempt(attempt: Attempt): Promise<Outcome> {
    const make = (): Promise<Outcome> => this.#attempt(attempt);
    return attempt.trial === undefined ? this.options.recorder.timesheet.during('control', make) : make();
  }

  async #attempt(attempt: Attempt): Promise<Outcome> {
    const { timesheet } = this.options.recorder;
    const isAtTurn =
      attempt.trial?.planned.some(({ seam, kind }) => seam.view === undefined || kind.name === 'close-idle') === true;
    const isShifted = isAtTurn && !(await this.#reconnect(attempt.learned));
    const context = await this.open();
    const earlierEnds = context.instance.system.ends.length;
    const { trial } = attempt;
    const isRepeated = trial?.planned[0]?.kind.isRepeated === true;
    const within = <Result>(work: () => Promise<Result>): Promise<Result> =>
      trial?.isOptional ? context.instance.optionally(work) : work();
    const unfailed = isRepeated ? await within(() => failRepeatedly(context, { ...attempt, trial })) : undefined;
    const race = scheduleOf(attempt)?.race;
    const make = (): Promise<Outcome> => within(() => makeAttempt(context, attempt));
    const isRestored = race !== undefined && race.repeated === undefined;
    const ofStores = await (isRestored ? context.sameStart.around(make) : make());
    const isReadBack = trial !== undefined && race === undefined && !isRepeated;
    const read: WithReads = isReadBack
      ? await timesheet.during('reading back', () => readBack(context, attempt, ofStores))
      : ofStores;
    const ends = context.instance.system.ends.slice(earlierEnds);
    if (!isRestored) await context.sameStart.forget(attempt.trial !== undefined);
    recordLate(context, read.late);
    const hasParked = this.#isLastParked || parkedIn(context.recorder.log).length > 0;
    if (read.mayHaveStirred && hasParked) context.recorder.add({ is: 'stirred' });
    if (attempt.trial !== undefined) this.#isLastParked = read.isParked;
    if (read.finding === undefined) this.masks.learnExpected(read.changes);
    if (attempt.trial === undefined && !race?.repeated) await this.recordLateEnds(context.instance);
    else await this.recordEnds(context.instance, attempt.trial?.name);
    if (await this.#learnsFromRestart(context, ofStores, ends)) return this.attempt(attempt);
    const needsControl = read.oddReadings !== undefined && !this.needsResetAfter(read);
    const outcome = needsControl
      ? await timesheet.during('control', () =>
          this.#reads.run(context, attempt, read, ends, (one) => this.attempt(one)),
        )
      : read;
    if (needsControl) await this.recordLateEnds(context.instance);
    const { recheck } = outcome.visit;
    if (
      recheck !== undefined &&
      race === undefined &&
      outcome.finding?.hasFailedCheck !== true &&
      outcome.mistake === undefined
    )
      this.#held.set(attempt, recheck);
    const missed = isShifted ? 'no customer before it was served, so its turns may be others' : unfailed;
    return missed === undefined ? outcome : { ...outcome, missed };
  }

  /** Resolves with whether a restart explains some of this ending. */
  async #learnsFromRestart(context: AttemptContext, outcome: Outcome, ends: readonly NodeEnd[]): Promise<boolean> {
    if (!isOpen(outcome.finding) || this.needsResetAfter(outcome)) return false;
    let hasLearned = false;
    for (const node of this.#restarts.suspects(context, ends, outcome.changes)) {
      const control = await context.recorder.timesheet.during('control', () =>
        this.#restarts.run(context, node, outcome.changes),
      );
      recordLate(context, context.changeLog.asLate(control.others));
      hasLearned ||= control.hasLearned;
    }
    return hasLearned;
  }

  /**
   * The handshake after a broken connection would shift the turns of a trial, so another customer goes first. That also
   * fills the pools.
   */
  async #reconnect(learned: Learned): Promise<boolean> {
    for (let left = probes; left > 0; left -= 1) {
      const { finding, compared } = await this.attempt({ learned, retries: false });
      if (isOpen(finding)) this.options.recorder.doubt(`between two trials, without faults, ${finding.summary}`);
      if (compared.told === 'success') return true;
    }
    return false;
  }

  /**
   * The first attempt on this instance whose check held, and does no longer. Only that sees state which is not read.
   */
  async recheck(): Promise<{ readonly attempt: Attempt; readonly message: string } | undefined> {
    for (const [attempt, ask] of this.#held) {
      const outcome = await ask();
      if (outcome.is !== 'held') return { attempt, message: outcome.message };
    }
    return undefined;
  }

  /** Must be read before a reset. */
  async storyOf({ subject, story: played }: Outcome): Promise<Pick<Ending, 'story' | 'schedule'>> {
    const story = await (await this.open()).instance.system.storyOf(subject);
    return { story, ...(played && { schedule: played.schedule }) };
  }

  /** Would this ending show in later trials too, whatever the next customer would find? */
  needsResetAfter({ finding, laterDifference }: Outcome): boolean {
    return (
      finding?.kind === 'stuck' ||
      laterDifference !== undefined ||
      // It may be stuck too, and is only to review because a store has lost its data.
      finding?.seen.forgetful !== undefined ||
      this.#context?.instance.isWhole === false ||
      this.isMisled ||
      (finding?.hasFailedCheck === true && this.options.source.checksEverything)
    );
  }

  /** Is the next customer served as ever? If not, this returns the outcome with that as its ending. */
  async probe(learned: Learned, before: Outcome): Promise<Outcome | undefined> {
    const { instance, oracle } = await this.open();
    const { clock, signal, settler } = instance.system;
    const until = clock.now() + nsOf(settler.horizonMs);
    for (let made = 1; ; made += 1) {
      const { finding, compared } = await this.attempt({ learned, retries: false });
      if (compared.told === 'success' && !isOpen(finding)) return undefined;
      // A circuit breaker may stay open for a while.
      if (made >= probes && clock.now() > until) {
        // A state may also drift with the number of customers, so what is no harm in a trial is none here.
        if (compared.told === 'success' && finding?.kind === 'review' && !finding.ruling && !finding.seen.busy)
          return { ...before, laterDifference: `later customers are served, but ${finding.summary}` };
        const laterCustomers = finding?.summary ?? compared.steps.at(-1) ?? 'no answer';
        // A race in which neither succeeds has been played all the same.
        const { missed: _, ...played } = before;
        return {
          ...(before.seen.race?.told.includes(null) === false ? played : before),
          finding: oracle.assess({ ...before.seen, laterCustomers }).finding,
        };
      }
      await clock.sleep(100 * made, signal);
    }
  }

  /** The next attempt starts a new instance. */
  async close(): Promise<void> {
    const { instance, changeLog, sameStart } = this.#context ?? {};
    this.#context = undefined;
    this.#held.clear();
    if (instance === undefined) return;
    const { recorder } = this.options;
    await this.recordLateEnds(instance);
    await sameStart?.forget(false);
    if (sameStart?.notice !== undefined) recorder.notice(sameStart.notice);
    instance.seams.stop();
    instance.polls.stop();
    for (const { name, why } of instance.system.state.notCompared?.() ?? []) this.#leftUnread.set(name, why);
    this.unread.push(...(changeLog?.unread ?? []).filter(({ isTooLarge }) => isTooLarge));
    for (const table of instance.system.state.unaged?.() ?? [])
      recorder.notice(
        `${table} could not be aged, perhaps because a trigger would have fired, so the horizon must cover the jobs that recover it`,
      );
    const { remarks, leftovers } = await instance.system.close();
    recorder.remark(
      remarks.map(({ text, preventsValid }) =>
        instance.optionalMistakes.has(text)
          ? { text: `an optional trial was not judged, since ${text}`, preventsValid: false }
          : { text, preventsValid },
      ),
    );
    this.leftovers.push(...leftovers);
  }

  /** What has changed since the last attempt, with no customer. */
  async readLateChanges(when?: 'beside parked attempts'): Promise<void> {
    const context = await this.open();
    const all = context.changeLog.asLate(await context.changeLog.read());
    context.changeLog.close();
    // Those attempts are made again, and then show whose it is.
    const strays = all.filter(({ owner }) => when !== undefined && owner === undefined);
    if (this.masks.effectsOf(strays.map(({ change }) => change)).length > 0) context.recorder.add({ is: 'stirred' });
    recordLate(
      context,
      all.filter((one) => !strays.includes(one)),
    );
  }

  /** Of the nodes that have ended since the last call. Resolves with those that did so by themselves. */
  async recordEnds(instance: Instance, trial?: string): Promise<readonly Crash[]> {
    const { recorder } = this.options;
    const { ends, crashes } = instance.takeEnds();
    for (const { node, at } of ends)
      if (!instance.system.state.stores.includes(instance.roleOf(node)))
        recorder.add({ is: 'timers ended', endedMs: msOf(at) });
    for (const crash of crashes) await recorder.crash(crash, trial);
    return crashes;
  }

  /** A node that dies between two trials is the ending of neither. */
  async recordLateEnds(instance: Instance): Promise<void> {
    for (const { node, exit, how } of await this.recordEnds(instance))
      if (how === 'died') this.options.recorder.doubt(`${node} ended by itself (${exit}) after a trial`);
  }

  /** Must come before the first fault of an instance. */
  #doubtCrashes(instance: Instance): void {
    for (const { node, exit } of instance.takeEnds().crashes)
      this.options.recorder.doubt(`${node} ended by itself (${exit}), without a fault`);
  }
}
