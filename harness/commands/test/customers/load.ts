/** The plan of one run and its loads, as the scheduler asks for them. */

import { whyUnproven } from '../../../../core/evidence/faults.ts';
import { type FaultRecord, factsOf } from '../../../../core/evidence/index.ts';
import { storm } from '../../../../core/evidence/storm.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { findingsWithIds } from '../../../../reports/findings/index.ts';
import { defaults } from '../../../config/index.ts';
import { Halt, type Learned, type StoreLeases } from '../../../learn/index.ts';
import { jobError, type PlannedTrial } from '../../../plan/index.ts';
import { type Run, statedHorizonMs } from '../../../runs/index.ts';
import {
  type AttemptContext,
  type Crowd,
  type FailurePath,
  type Load,
  type PlayedFault,
  type Rehearsal,
  type StormPath,
  unplaced,
} from '../../../trials/index.ts';
import {
  type Entry,
  isChosen,
  isStep,
  narrowed,
  omitted,
  type Plan,
  planOf,
  questionsIn,
  type Step,
} from '../coverage/index.ts';
import { isRechecked } from '../findings/index.ts';
import { budgetOf, injectFaults, prepareToLearn } from '../inject/index.ts';
import type { Share } from '../parts/index.ts';
import {
  Compensations,
  entriesOf,
  noteBackgroundWork,
  Pauses,
  randomSteps,
  type Setting,
  stepsOfJobs,
} from '../plan/index.ts';
import { Arrivals } from './arrivals.ts';
import type { Copies, Copy } from './copies.ts';
import { type IsKnown, type Played, Storms } from './storms.ts';
import { type Times, usualLoadOf } from './times.ts';

/** With less left of `--time`, no random fault would fit into a soak. */
const soakLeastMs = 1000;
/** Its last customers end, and the stores are read. */
const afterSoakMs = 10_000;

export class CustomerLoad implements Load {
  readonly recoverWithinMs: number;
  readonly reaperMs: number;
  readonly concurrency: number | undefined;
  readonly intervalMs: number | undefined;
  planned: Plan = { entries: [], steps: [], timed: [] };
  /** By trial: what its storm or soak has injected, and how long its load took. */
  readonly played = new Map<string, Played>();
  readonly storms: Storms;
  stormLanes: readonly number[] | undefined;
  soak = '';
  /** A harm without faults is entered as a trial before then. */
  hasPlanned = false;
  readonly #run: Run;
  readonly #copies: Copies;
  readonly #share: Share;
  readonly #times: Times;
  #steps = new Map<string, Step>();
  /** The faults of all storms and the soak, with those of earlier tries. */
  readonly #made: PlannedFault[] = [];
  readonly #pauses = new Pauses();
  readonly #compensations: Compensations;
  #rehearsal: Rehearsal | undefined;
  #learned: Omit<Parameters<typeof noteBackgroundWork>[1], 'instance'> | undefined;
  #arrivals!: Arrivals;
  #leases: StoreLeases | undefined;
  #scheduled: readonly PlannedFault[];
  #spare: readonly Step[] = [];
  #plannedAt = 0;
  /** Only a further lane that screens storms has it. */
  #rateOfFirstLane: number | undefined;

  constructor(run: Run, copies: Copies, share: Share, times: Times, isKnown: IsKnown) {
    const { recoverWithinMs = defaults.recoverWithinMs, budgetMs = 0, concurrency } = run.config;
    this.recoverWithinMs = recoverWithinMs;
    // A short budget must not make a sound queue invalid. With a whole one, no time would be left for the plan.
    const leastMs = statedHorizonMs(run) === undefined ? defaults.budgetMs / 2 : defaults.timersMs;
    this.reaperMs = Math.max(budgetMs / 2, leastMs);
    this.concurrency = concurrency;
    this.intervalMs = run.config.nemesisIntervalMs;
    this.#run = run;
    this.#copies = copies;
    this.#share = share;
    this.#times = times;
    this.storms = new Storms(run, copies, share, isKnown);
    this.#compensations = new Compensations(run);
    this.#scheduled = run.plan.faults;
  }

  readonly isChosen: Load['isChosen'] = (trial, failure) => isChosen(trial, failure, this.#run.config);

  judgedBy({ hasCheck }: Learned): 'effects' | 'check' {
    return hasCheck || this.#run.config.checkers?.includes('effects') === false ? 'check' : 'effects';
  }

  onLearned({ masks, journeys, ages, rulings, instance }: AttemptContext): void {
    void instance.system.lines?.end();
    this.#learned = { masks, journeys, ages, rulings };
    this.#run.seen.ledJobs = this.#share.ledJobs();
    this.#arrivals = new Arrivals(this.#copies.current, journeys);
    this.follow(this.#copies.current);
  }

  /** Call it for each further copy. */
  follow(copy: Copy): void {
    const noted = this.#learned && noteBackgroundWork(copy.run, { ...this.#learned, instance: copy.instance });
    if (typeof noted === 'string') throw new Halt(noted);
    this.#leases = noted;
    if (this.#learned) this.#arrivals.follow(copy);
  }

  async screensStorms({ obstacle }: Rehearsal): Promise<boolean> {
    if (obstacle !== undefined) return false;
    const { rate, lanes } = (await this.#share.rehearsed(this.#run.signal)) ?? {};
    this.stormLanes = lanes;
    this.#rateOfFirstLane = lanes?.includes(this.#share.options.lane?.index ?? 1) ? rate : undefined;
    return this.#rateOfFirstLane !== undefined;
  }

  async rehearsalOfFirstLane(): Promise<Rehearsal | undefined> {
    return (await this.#share.rehearsed(this.#run.signal))?.rehearsal;
  }

  screeningOf(trial: string): ReturnType<Storms['screeningOf']> {
    return this.storms.screeningOf(trial);
  }

  recordOfStorm(trial: string): ReturnType<Storms['recordOf']> {
    return this.storms.recordOf(trial);
  }

  async before(crowd: Crowd, rehearsal: Rehearsal): Promise<void> {
    const { clock, signal, enter, windows } = this.#run;
    const { run, deployment, instance } = this.#copies.current;
    const usualMs = this.#arrivals.chooseRate(rehearsal, this.#rateOfFirstLane);
    const { journeys = [] } = this.#learned ?? {};
    this.stormLanes = this.storms.shareOut(rehearsal, this.#arrivals.rate, journeys);
    const { background } = instance.system.settler.activity;
    const { warmUpMs, cleanMs } = usualLoadOf(this.#run, journeys, background.slowestMs);
    const pick = (await prepareToLearn(run, deployment, background))();
    await this.#arrivals.during(crowd, async () => {
      enter('warm-up');
      await clock.sleep(warmUpMs, signal);
      enter('clean-before');
      await clock.sleep(Math.max(cleanMs, usualMs), signal);
      windows.end();
    });
    this.#scheduled = pick();
  }

  async whyUnhealthy(): Promise<string | undefined> {
    const { signal, limits } = this.#run;
    const { deployment } = this.#copies.current;
    const why = await deployment.healthy(signal, limits.healthyMs).then(() => undefined, messageOf);
    signal.throwIfAborted();
    return why;
  }

  async after(crowd: Crowd): Promise<void> {
    const { plan, clock, signal, enter, windows } = this.#run;
    if (this.#share.options.lane !== undefined && this.played.size === 0) return;
    enter('clean-after');
    await this.#arrivals.during(crowd, () => clock.sleep(plan.cleanAfterMs, signal).finally(windows.end));
  }

  plan(context: AttemptContext, rehearsal: Rehearsal): readonly PlannedTrial[] {
    const { instance, journeys } = context;
    const { run, deployment } = this.#copies.current;
    this.hasPlanned = true;
    this.#rehearsal = rehearsal;
    this.stormLanes ??= this.storms.shareOut(rehearsal, 0, journeys);
    if (run.plan.faults.length === 0) return [];
    const storms = this.#share.options.lane && (this.#rateOfFirstLane === undefined ? 'none' : 'of customers');
    const setting: Setting = { context, run, deployment, instance, journeys, rehearsal, storms };
    this.planned = planOf(
      this.#run,
      this.#scheduled,
      (fault) => entriesOf(fault, setting, this.#pauses),
      this.#forRecheck,
    );
    askAbout(this.planned.entries, context);
    this.#steps = new Map(
      this.planned.steps.flatMap((step) =>
        step.trial
          ? [
              [step.name, step],
              [step.trial.name, step],
            ]
          : [],
      ),
    );
    this.#plannedAt = run.clock.now();
    this.#run.enter('faults');
    const { steps } = this.planned;
    const trials = steps.flatMap(({ trial }) => trial ?? []);
    const isNeeded = this.planned.timed.length + this.#unaimed.length > 0;
    if (rehearsal.obstacle?.hasFixtures) {
      const faults = [...new Set([...this.planned.timed, ...this.#unaimed].map(({ nemesis }) => nemesis))];
      if (isNeeded)
        run.doubt(
          `${faults.join(', ')} needs customers who keep coming, but ${rehearsal.obstacle.text}; move the set-up to --prepare, and leave out the clean-up`,
        );
      return trials;
    }
    if (!isNeeded && (run.config.isTimeOpen || run.isReplay)) return trials;
    const journey = journeys[0]?.name ?? '';
    this.soak = `${journey}: soak`;
    this.#spare = run.isReplay ? [] : [...randomSteps(steps, setting), ...this.#unaimed];
    const failures = [unplaced('several', 'the faults of this run hit')];
    const soak = {
      name: this.soak,
      journey,
      failures,
      planned: [],
      rank: 0,
      ...(!isNeeded && { isOptional: true as const }),
    };
    return [...trials, { ...soak, load: 'soak', tier: 'reduced' }];
  }

  planAfter(path: FailurePath, context: AttemptContext): readonly PlannedTrial[] {
    return this.#addToPlan(context, (setting) => this.#compensations.entriesAfter(path, setting));
  }

  planAfterStorm(storm: string, customers: readonly StormPath[], context: AttemptContext): readonly PlannedTrial[] {
    const step = this.stepOf(storm) as Step;
    return this.#addToPlan(context, (setting) => this.#compensations.entriesAfterStorm(step, customers, setting));
  }

  planJobs(context: AttemptContext, withDoubted: boolean): readonly PlannedTrial[] {
    const { config, isReplay } = this.#run;
    if (isReplay || !(config.isAll || config.nemeses.some(({ name }) => name === jobError.name))) return [];
    const isNew = ({ name }: Entry): boolean => !this.planned.entries.some((one) => one.name === name);
    return this.#addToPlan(context, (setting) => stepsOfJobs(setting, withDoubted).filter(isNew));
  }

  get namedTrials(): readonly string[] {
    const { config, plan } = this.#run;
    const { rechecking } = this.#share.known;
    const findings = rechecking ? findingsWithIds(rechecking.earlier, rechecking.ids) : [];
    return [
      ...(config.only ?? config.nemeses.map(({ name }) => name)),
      ...plan.faults.flatMap(({ trial }) => trial ?? []),
      ...findings.flatMap(({ trials }) => trials.map(({ name }) => name)),
    ];
  }

  isNewWrite(name: string): boolean {
    return this.#compensations.isNew(name);
  }

  #addToPlan(context: AttemptContext, entriesIn: (setting: Setting) => readonly Entry[]): readonly PlannedTrial[] {
    const { instance, journeys } = context;
    if (this.#rehearsal === undefined) return [];
    const { run, deployment } = this.#copies.current;
    const setting = { context, run, deployment, instance, journeys, rehearsal: this.#rehearsal };
    // They stay in the shard of their first fault.
    const { shard: _, ...flags } = this.#run.config;
    const entries = narrowed(entriesIn(setting), flags);
    askAbout(entries, context);
    const steps = entries.filter(isStep);
    for (const step of steps) this.#steps.set(step.name, step);
    const { planned } = this;
    this.planned = { ...planned, entries: [...planned.entries, ...entries], steps: [...planned.steps, ...steps] };
    return steps.flatMap(({ trial }) => trial ?? []);
  }

  /** By its own name, or that of its trial. */
  stepOf(name: string): Step | undefined {
    return this.#steps.get(name);
  }

  readonly #forRecheck = (entries: readonly Entry[]): readonly Entry[] => {
    const { rechecking: recheck } = this.#share.known;
    if (recheck === undefined) return entries;
    const isOwn = isRechecked(
      recheck,
      entries.flatMap((one) => (isStep(one) && one.trial) || []),
    );
    return entries.map((one) =>
      isStep(one) && !isOwn(one.trial?.name ?? '') ? omitted(one, 'left out', 'left out by --recheck') : one,
    );
  };

  get #unaimed(): readonly Step[] {
    return this.planned.steps.filter(({ trial }) => trial === undefined);
  }

  /** What the storms have left of `--time`. Faults that have times need all of it. */
  get #soakMs(): number {
    const { plan, config, clock } = this.#run;
    if (this.planned.timed.length > 0) return plan.faultsMs;
    const leftMs = [...this.played.values()].reduce((left, { ms }) => left - ms, plan.faultsMs);
    // The trials have had their part of the time then.
    const { trialsUntilMs = Number.POSITIVE_INFINITY } = this.#times;
    return config.isTimeOpen ? 0 : Math.min(leftMs, trialsUntilMs - afterSoakMs - msOf(clock.now()));
  }

  whyNot(trial: string): ReturnType<Load['whyNot']> {
    const budget = budgetOf(this.#run);
    // The scheduler keeps a budget that the user has set. This is the one that --time has by default.
    if (trial !== this.soak && msOf(this.#run.clock.now() - this.#plannedAt) > budget.ms)
      return { status: 'skipped', why: `${budget.why}${this.#share.howToGoOn}` };
    const isIdle =
      trial === this.soak && this.#soakMs < soakLeastMs && this.planned.timed.length + this.#unaimed.length === 0;
    return isIdle ? { status: 'skipped', why: 'the storms have used up --time' } : this.#pauses.whyNot(trial);
  }

  pauseOf(trial: string): ReturnType<Load['pauseOf']> {
    return this.#leases && this.#pauses.of(trial, this.#leases);
  }

  async play(trial: string, crowd: Crowd, again?: readonly string[]): Promise<readonly PlayedFault[]> {
    const { seen, clock, signal } = this.#run;
    const [step, first] = [this.stepOf(trial), this.played.get(trial)];
    if (seen.backgroundWork) seen.backgroundWork = { ...seen.backgroundWork, ownersOf: crowd.owners.of };
    const soak = {
      timed: this.planned.timed,
      steps: this.#unaimed,
      spare: this.#spare,
      faultsMs: Math.max(0, this.#soakMs),
    };
    const withSurge = (work: () => Promise<Played>, atAnyCost?: boolean): Promise<Played> =>
      step ? this.#arrivals.withSurge(crowd, Number(step.options['durationMs']), work, atAnyCost) : work();
    const made = await (first !== undefined && again !== undefined
      ? withSurge(() => {
          // A twin has the customers of its storm, or it would not show what they cause by themselves.
          const surge = again.length === 0 ? seen.traffic?.surge : undefined;
          surge?.begin(clock.sleep(surge.leastMs, signal).catch(() => undefined));
          const timed = this.#made.filter(({ id }) => again.includes(id));
          return this.#inject(crowd, { timed, faultsMs: first.ms, isRepeat: true });
        })
      : step
        ? this.storms.make(trial, step, {
            timed: this.planned.timed,
            inject: (fault, atAnyCost) =>
              withSurge(() => this.#inject(crowd, { timed: [fault], faultsMs: 0, isRepeat: true }), atAnyCost),
          })
        : this.#inject(crowd, soak));
    if (again === undefined) {
      if (this.screeningOf(trial) !== 'undecided') seen.faults = [...seen.faults, ...made.records];
      this.played.set(trial, made);
      this.#made.push(...made.made);
    }
    return made.records.map((record) => ({
      id: record.id,
      name: step?.name ?? record.nemesis,
      failure: step?.trial?.failures[0] ?? unplaced(record.nemesis, inWords(record)),
      missed: whyUnproven(record),
      hasLasted: factsOf(record, storm)?.hasRecovered === false,
    }));
  }

  #inject(crowd: Crowd, window: Parameters<typeof injectFaults>[2]): Promise<Played> {
    const { run, deployment, instance } = this.#copies.current;
    const { clock, signal } = run;
    const hasNodeDied = (): boolean => instance.crashes.some(({ how }) => how === 'died');
    const beganAt = clock.now();
    this.#share.tell({ is: 'loading' });
    const playing = this.#arrivals.during(crowd, async () => {
      const made = await injectFaults(run, deployment, { ...window, hasNodeDied }, signal);
      const ms = msOf(clock.now() - beganAt);
      // After an interruption, the run must still know what was injected.
      await clock.sleep(window.faultsMs - ms, signal).catch(() => undefined);
      return { ...made, ms: Math.max(window.faultsMs, ms) };
    });
    return playing.finally(() => this.#share.tell({ is: 'loaded' }));
  }
}

const askAbout = (entries: readonly Entry[], { recorder, rulings }: AttemptContext): void =>
  recorder.ask(questionsIn(entries).filter(({ name }) => !rulings.isIgnored(name)));

const inWords = ({ nemesis, targets }: FaultRecord): string =>
  `${nemesis} hits ${targets.join(', ').replaceAll('->', ' → ')}`;
