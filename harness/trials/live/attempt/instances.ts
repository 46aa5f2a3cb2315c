/** The instance of the system on which attempts are made, and what is learned once for all instances of a lane. */

import { isOpen, Oracle, parseLine, type Rulings, sideWorkIn } from '../../../../checkers/effects/index.ts';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import {
  awaitBacklog,
  ChangeLog,
  Halt,
  type Instance,
  journeyOf,
  type Learned,
  type Learning,
  type LearningContext,
  learnSource,
  Masks,
  Noise,
  notComparedIn,
  recall,
  type Scope,
  Unrepeatable,
  visitEarly,
  Withdrawal,
  withoutReset,
} from '../../../learn/index.ts';
import type { Race } from '../../../plan/index.ts';
import type { Snapshot } from '../../../system/index.ts';
import type { LessonStore, Singles } from '../record/index.ts';
import { groupOf, Observer } from './crowd/effects/index.ts';
import type { Crowding } from './crowd/types.ts';
import { doubtCrashes, recordLateEnds } from './ends.ts';
import { OpenEndings } from './open-endings.ts';
import { withRaces } from './races/learn.ts';
import { SameStart } from './races/same-start.ts';
import type { Attempt, AttemptContext, Orders, Outcome } from './types.ts';

export interface SecondNode {
  readonly role: string;
  /**
   * The copy only shows whether the role can run twice. `hasRefused`: one of its nodes has ended, although it had a
   * network of its own.
   */
  readonly control?: { readonly recorder: AttemptContext['recorder']; hasRefused: boolean };
}

export interface InstancesOptions
  extends Pick<
    AttemptContext,
    'rulings' | 'ages' | 'timeLeftMs' | 'outwaited' | 'usualDelays' | 'recorder' | 'source' | 'load' | 'invariants'
  > {
  /** `number` counts from 1. */
  start(number: number, secondNode?: SecondNode): Promise<Instance>;
  /** `false`: there can't be a second instance. */
  readonly canReset: boolean;
  readonly lessons?: LessonStore | undefined;
  readonly comparesLibraries?: boolean | undefined;
}

const oracleOf = (journeys: readonly Learned[], rulings: Rulings): Oracle =>
  new Oracle(
    new Map(journeys.map((learned) => [learned.name, { ...learned, ...sideWorkIn(journeyOf(learned).seams) }])),
    rulings,
  );

export class Instances {
  readonly options: InstancesOptions;
  readonly masks: Masks;
  /** Of all instances. A table that is too large is added only once it has changed. */
  readonly unread: Snapshot['unread'][number][] = [];
  starts = 0;
  /** It has taken over what another lane or run has learned. */
  hasRecalled = false;
  readonly noise = new Noise();
  readonly orders = new Map<Race, Orders>();
  /** Under load, once the journeys are learned. */
  crowding: Crowding | undefined;
  /** Of the instances that start from now on. */
  secondNode: SecondNode | undefined;
  /** Why a journey can't come in a crowd. */
  fixtures: string | undefined;
  /** What the readers have left out, and why. */
  readonly #leftUnread = new Map<string, string>();
  readonly #lasting = new Set<string>();
  readonly #recovery = { isSlow: false };
  /** See `AttemptContext`. */
  readonly watched = new Set<string>();
  /** The nodes that have ended without a fault. */
  readonly #doubted = new Set<string>();
  #context: AttemptContext | undefined;
  #learning: Learning | undefined;
  /** Under load: the runs without faults on this lane, and those by which it judges crowds. */
  readonly #runs: Singles['runs'][number][] = [];
  #singles: Singles | undefined;

  constructor(options: InstancesOptions) {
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

  get journeys(): readonly Learned[] {
    return this.#learning?.journeys ?? [];
  }

  get lessons(): Learning['lessons'] | undefined {
    return this.#learning?.lessons;
  }

  /** Beyond the masks, and what the user has ignored. */
  get notCompared(): NonNullable<Exploration['notCompared']> {
    const { masks, noise, journeys, options } = this;
    const unread = [...this.#leftUnread].map(([name, why]) => ({ name, why }));
    return notComparedIn({ masks, noise, rulings: options.rulings }, journeys, unread);
  }

  /** Starts an instance if there is none. */
  async open(): Promise<AttemptContext> {
    const { timesheet } = this.options.recorder;
    return this.#context ?? timesheet.during('boot', () => this.#start(), 'restarting the system');
  }

  async #start(): Promise<AttemptContext> {
    const { start, canReset, rulings } = this.options;
    if (this.starts > 0 && !canReset) throw new Halt(withoutReset);
    this.starts += 1;
    const instance = await start(this.starts, this.secondNode);
    const identities = this.secondNode && (await instance.system.identities?.());
    if (identities !== undefined) this.masks.nodes.know(identities);
    const { control } = this.secondNode ?? {};
    const changeLog = new ChangeLog<Attempt>(instance, this.noise);
    const oracle = oracleOf(this.journeys, rulings);
    const sameStart = new SameStart(instance, changeLog, this.options.source.checksEverything);
    const { masks, orders } = this;
    this.#context = {
      ...this.options,
      instance,
      changeLog,
      oracle,
      journeys: this.journeys,
      sameStart,
      masks,
      orders,
      lasting: this.#lasting,
      recovery: this.#recovery,
      watched: this.watched,
      secondTry: { isUnderWay: false },
      heldChecks: new Map(),
      ...(control && { recorder: control.recorder, lasting: new Set(), recovery: { isSlow: false } }),
      openEndings: new OpenEndings(),
    };
    await awaitBacklog(instance, (text) => this.options.recorder.announce({ name: text, text }));
    this.unread.push(...(await changeLog.open()).filter(({ name }) => !rulings.isIgnored(name)));
    await this.#learning?.warmUp(this.#context);
    await doubtCrashes(this.#context, control ? new Set() : this.#doubted);
    return this.#context;
  }

  /** `isWanted`: is the `t.race` of this journey to be tried? */
  async learn(isWanted: (journey: string) => boolean, scope?: Scope): Promise<Learning> {
    const context = await this.open();
    const onVisit: LearningContext['onVisit'] = ({ failedExit, notice }, mode) => {
      if (mode !== 'cold') return;
      if (notice !== undefined) context.recorder.notice(notice);
      if (failedExit !== undefined && !context.rulings.isIgnored(failedExit.name))
        context.recorder.announce(failedExit);
    };
    const progress = context.recorder.learning;
    const onRun: LearningContext['onRun'] = (name, run, mode) => {
      const { laterParts, notice, cleanUp, failedExit } = run.visit;
      if (laterParts ?? notice ?? cleanUp) this.fixtures = `${name} prepares or removes data by itself`;
      if (mode === 'cold') return;
      if (failedExit !== undefined && !context.rulings.isIgnored(failedExit.name))
        throw new Unrepeatable(failedExit.text);
      const { changes, earlier, path, visit } = run;
      this.#runs.push({ journey: name, changes, earlier, path, ids: visit.ids, steps: visit.steps });
    };
    const forLoad = context.load && ({ onRun, isForLoad: true } as const);
    this.#learning = await this.#recallOrLearn({ ...context, onVisit, scope, progress, ...forLoad })
      .then((learning) => {
        if (forLoad) return learning;
        progress.show(
          learning.racing.size > 0 ? 'running the actors of each race one after the other' : 'planning the trials',
        );
        return withRaces(context, learning, isWanted, this.orders);
      })
      .finally(() => doubtCrashes(context, this.#doubted));
    this.#context = { ...context, journeys: this.journeys, oracle: oracleOf(this.journeys, context.rulings) };
    if (this.#singles) this.crowding = this.#crowdingFrom(this.#singles, context.instance);
    return this.#learning;
  }

  #crowdingFrom(singles: Singles, first: Instance): Crowding {
    const runsOf = ({ name }: Learned): Singles['runs'] => singles.runs.filter(({ journey }) => journey === name);
    const system = (): Instance['system'] => (this.#context?.instance ?? first).system;
    const observer = new Observer({
      masks: this.masks,
      references: this.journeys.map((learned) => ({ ...learned, runs: runsOf(learned) })),
      origin: singles,
      calls: () => system().standIns.calls,
      get idPrefix() {
        return system().idPrefix;
      },
    });
    return {
      observer,
      usualSteps: this.journeys.flatMap(runsOf).flatMap(({ steps }) => steps),
      varying: new Set(),
    };
  }

  async #recallOrLearn(context: LearningContext): Promise<Learning> {
    const { lessons: store, recorder, source } = this.options;
    // Of several journeys, the first lane may drop some, and nothing would then wait for their late work.
    const [only, second] = context.isForLoad && store?.isAwaited?.() && !source.suite ? source.journeys : [];
    const early = only !== undefined && second === undefined ? await visitEarly(context, only) : undefined;
    const found = await store?.find();
    const recalled = found && (await recall(context, { ...found, early }));
    const from = found?.from ?? 'the first lane';
    if (typeof recalled === 'string' && found?.isSpare) throw new Withdrawal(recalled);
    if (typeof recalled === 'string') {
      const why = `since unlike in ${from}, ${recalled}`;
      // A recheck then takes minutes longer than its user expects.
      if (found?.from !== undefined) recorder.announce({ name: 'learning', text: `learning all again, ${why}` });
      recorder.notice(`all was learned again, ${why}`);
      this.#runs.length = 0;
    } else if (found?.from !== undefined)
      recorder.notice(`what ${from} has learned was taken over, since a run without faults agrees with it`);
    this.hasRecalled = typeof recalled === 'object';
    const learning =
      typeof recalled === 'object' ? recalled : await learnSource(context, source, (text) => recorder.notice(text));
    context.instance.system.requireProxied?.();
    const { idPrefix, standIns } = context.instance.system;
    const own = { idPrefix, calls: [...standIns.calls], runs: this.#runs };
    if (context.isForLoad) this.#singles = (typeof recalled === 'object' && found?.singles) || own;
    store?.keep(learning.lessons, this.#singles);
    return learning;
  }

  /** Would this ending show in later trials too, whatever the next customer would find? */
  needsResetAfter({ finding, laterDifference }: Pick<Outcome, 'finding' | 'laterDifference'>): boolean {
    return (
      finding?.kind === 'stuck' ||
      finding?.kind === 'deposed' ||
      laterDifference !== undefined ||
      // It may be stuck too, and is only to review because a store has lost its data.
      finding?.seen.forgetful !== undefined ||
      this.#context?.instance.isWhole === false ||
      this.isMisled ||
      this.#lacksOnlyShared(finding) ||
      (finding?.hasFailedCheck === true && this.options.source.checksEverything)
    );
  }

  /**
   * If that work comes late, nothing tells it from the next customer's. It could look like a double, or hide a loss.
   */
  #lacksOnlyShared(finding: Outcome['finding']): boolean {
    const { observer } = this.crowding ?? {};
    if (observer === undefined || !this.options.canReset || !isOpen(finding)) return false;
    const isShared = (line: string): boolean => observer.unowned.includes(groupOf(parseLine(line)));
    return finding.harmed?.is === 'missing' && [...finding.without, ...finding.with].every(isShared);
  }

  /** The next attempt starts a new instance. */
  async close(): Promise<void> {
    const context = this.#context;
    this.#context = undefined;
    if (context === undefined) return;
    const { instance, changeLog, sameStart, recorder } = context;
    await recordLateEnds(context);
    await sameStart.forget(false);
    if (sameStart.notice !== undefined) recorder.notice(sameStart.notice);
    instance.seams.stop();
    instance.polls.stop();
    for (const { name, why } of instance.system.state.notCompared?.() ?? []) this.#leftUnread.set(name, why);
    this.unread.push(...changeLog.unread.filter(({ isTooLarge }) => isTooLarge));
    for (const name of instance.system.state.sqlite?.names() ?? [])
      recorder.notice(
        `${name} is an SQLite database: its rows are compared, but its statements pass no proxy and get no faults, and it is neither aged nor restored`,
      );
    for (const table of instance.system.state.unaged?.() ?? [])
      recorder.notice(
        `${table} could not be aged, perhaps because a trigger would have fired, so the horizon must cover the jobs that recover it`,
      );
    const remarks = await recorder.timesheet.during('other', () => instance.system.close(), 'stopping');
    const untold = remarks.filter(({ kind, node = '' }) => kind !== 'node-restarted' || !this.#doubted.has(node));
    recorder.remark(
      untold.map(({ text, preventsValid }) =>
        instance.optionalMistakes.has(text)
          ? { text: `an optional trial was not judged, since ${text}`, preventsValid: false }
          : { text, preventsValid },
      ),
    );
  }
}
