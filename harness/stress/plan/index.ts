/**
 * The plan of faults of a run under load. Try it in examples/payouts: `harness test --nemesis all -- sh order.sh`.
 *
 * 1. `steps/` lists the faults of each nemesis, from the explorer's trials.
 * 2. `follow.ts` takes them in turn, and `aim/` finds each one's request among the customers.
 * 3. This file keeps the time, and stores the coverage and the schedule.
 */
import path from 'node:path';
import { storms } from '../../../checkers/storms/index.ts';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { factsOf } from '../../../core/evidence/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { storm } from '../../../core/evidence/storm.ts';
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { waitFor } from '../../../nemesis/wait.ts';
import { defaults, formatDuration } from '../../config/index.ts';
import { checkLimits, patienceMsOf, type Run, runFiles, writeSchedule } from '../../run/index.ts';
import { follow } from './follow.ts';
import type { Injector } from './injector.ts';
import { scopeOf } from './narrow.ts';
import { Progress } from './progress.ts';
import type { Attempt, Step } from './step.ts';
import { type Knowledge, type Plan, restMs, type Setting } from './steps/index.ts';

export { Aim } from './aim/index.ts';
export { Injector } from './injector.ts';
export { remarksOnPatterns } from './narrow.ts';
export { type Knowledge, planOf, replayOf } from './steps/index.ts';
export { unaimedStep } from './steps/unaimed.ts';

export class PlannedFaults {
  readonly #plan: Plan;
  readonly #setting: Setting;
  readonly #run: Run;
  readonly #injector: Injector;
  readonly #progress: Progress;
  readonly #ending = new AbortController();
  readonly #signal: AbortSignal;
  #lastKilled: string | undefined;

  constructor(plan: Plan, setting: Setting, injector: Injector, signal: AbortSignal) {
    this.#plan = plan;
    this.#setting = setting;
    this.#run = setting.run;
    this.#injector = injector;
    this.#progress = new Progress(plan.steps);
    this.#signal = AbortSignal.any([signal, this.#ending.signal]);
  }

  /** Aborted when the plan is given up. */
  get signal(): AbortSignal {
    return this.#signal;
  }

  /** Writes `run.seen.coverage`, and the schedule that repeats these faults. */
  async inject(): Promise<void> {
    const { clock, observer } = this.#run;
    const timers = new AbortController();
    this.#show();
    observer.note(`the plan: ${this.#progress.inWords.replace(/^0 of | left$/g, '')}`);
    void this.#keepTime(timers.signal).catch(() => undefined);
    try {
      await follow(this.#plan.steps, {
        clock,
        progress: this.#progress,
        signal: this.#signal,
        patienceMs: patienceMsOf(this.#setting.known?.instance.system.settler.horizonMs ?? 0),
        awaitRecovery: () => this.#awaitRecovery(),
        make: (step, tries) => this.#make(step, tries),
      }).finally(() => timers.abort());
      await this.#useSpareTime();
    } finally {
      this.#store();
    }
  }

  #show(...waitsFor: readonly string[]): void {
    this.#run.observer.phase('faults', () => [this.#progress.inWords, ...waitsFor, ...this.#run.activeFaults]);
  }

  #end(why: string): void {
    this.#ending.abort(new Error(why));
  }

  async #keepTime(signal: AbortSignal): Promise<void> {
    const { config, plan, clock, observer, isReplay } = this.#run;
    if (config.isTimeOpen && config.budgetMs === undefined) return;
    const { budgetMs = defaults.budgetMs } = config;
    if (!config.isTimeOpen) {
      await clock.sleep(plan.faultsMs, signal);
      const what = isReplay ? 'the schedule' : '--time';
      observer.note(
        `overtime: ${what} has no room for the whole plan (${this.#progress.inWords}), so the plan goes on for at most ${formatDuration(budgetMs)} (--budget)`,
      );
    }
    await clock.sleep(budgetMs, signal);
    this.#end(`the time was up; raise --budget, which was ${formatDuration(budgetMs)}`);
  }

  /** Behind an outage no fault hits, and the next kind of fault might repair the system, and so hide that. */
  async #awaitRecovery(): Promise<void> {
    const { known, relapses } = this.#setting;
    const { records, repeat } = this.#injector;
    if (known === undefined || records.length === 0 || this.#signal.aborted) return;
    await this.#injector.awaitNodes();
    this.#show('waiting for a customer without a fault');
    // Beside faults that come at their own times, no customer is a control.
    const experiments = this.#plan.timed.length === 0 ? known.experiments : undefined;
    const isServing = await (experiments?.checkRecovery(repeat) ?? this.#isServing(known));
    if (!isServing) this.#end(`no customer was served after ${records.at(-1)?.id}`);
    // Customers are well, but an orchestrator would send none to this node. A later kill must not hide that.
    else if (relapses.nodes.length > 0) await relapses.strictly(() => this.#injector.awaitNodes());
    if (!this.#injector.isWhole) this.#end(`not all nodes were ready after ${records.at(-1)?.id}`);
    this.#show();
  }

  async #isServing({ aim: { admission }, journeys }: Knowledge): Promise<boolean> {
    const { arrived } = admission;
    const { clock, config } = this.#run;
    const until = (isMet: () => boolean, ms: number): Promise<true | undefined> =>
      waitFor(clock, () => isMet() || undefined, ms, this.#signal);
    const { recoverWithinMs = defaults.recoverWithinMs } = config;
    await until(() => admission.arrived > arrived || admission.running > 0, Number.POSITIVE_INFINITY);
    const withinMs = recoverWithinMs + 3 * Math.max(...journeys.map(({ runMs }) => runMs));
    return (await until(() => admission.lastServed > arrived, withinMs)) === true;
  }

  /** The start of one role may also repair what the kill of another has done. */
  async #beforeKill({ killed }: Step): Promise<void> {
    const { known } = this.#setting;
    const { records } = this.#injector;
    const isAfterKill = records.at(-1)?.nemesis === 'kill';
    const isSame = isAfterKill && killed !== undefined && killed === this.#lastKilled;
    this.#lastKilled = killed;
    if (known === undefined || records.length === 0 || isSame) return;
    if (isAfterKill) await this.#awaitRecovery();
    this.#show('waiting for late effects before the kills (--horizon)');
    const lastLossAt = records.findLast((one) => !['retry-storm', 'kill'].includes(one.nemesis))?.healedAt ?? 0;
    await known.instance.system.settler.outlastTimers(lastLossAt, this.#signal).catch(() => undefined);
    if (!this.#signal.aborted) await known.experiments?.beforeKills();
    this.#show();
  }

  async #make(step: Step, earlierTries: number): Promise<Attempt> {
    if (step.nemesis === 'kill') await this.#beforeKill(step);
    const { experiments } = this.#setting.known ?? {};
    const make = (): Promise<Attempt> => this.#injector.make(step, earlierTries, this.#signal);
    const attempt = await (experiments?.hasOnlySums ? experiments.apart(make, step.at?.planned !== undefined) : make());
    const { record, missed } = attempt;
    if (!this.#injector.isWhole) this.#end(`not all nodes were running after ${record.id}`);
    if (this.#signal.aborted) return attempt;
    if (missed !== undefined) this.#run.observer.note(`${step.name}: ${missed}`);
    const isInDoubt =
      this.#setting.relapses.nodes.length > 0 ||
      record.targets.length === 0 ||
      factsOf(record, storm)?.hasRecovered === false;
    if (isInDoubt || (await experiments?.hasLeakedLock())) await this.#awaitRecovery();
    if (this.#run.config.failFast && (await this.#hasViolation(record))) this.#end('--fail-fast stopped the plan');
    return attempt;
  }

  async #hasViolation(last: FaultRecord): Promise<boolean> {
    const { nodes, traffic, cpu } = this.#run.seen;
    const evidence = {
      ...noEvidence,
      workload: '',
      faults: [last],
      nodes,
      ...defined({ linkLoad: traffic?.load(), cpu }),
    };
    const { experiments } = this.#setting.known ?? {};
    const result = await storms.check(evidence, checkLimits);
    const isStorm = result.verdict === 'invalid' && this.#run.config.checkers?.includes(storms.name) !== false;
    if (isStorm && !(await experiments?.isKnownStorm(evidence, result))) return true;
    return (await experiments?.hasViolation(this.#injector.repeat)) === true;
  }

  async #useSpareTime(): Promise<void> {
    const { config, plan, clock } = this.#run;
    if (config.isTimeOpen || this.#progress.open.length > 0) return;
    const fits = (step: Step): boolean =>
      this.#injector.nextMs + restMs + Math.max(step.usualMs, this.#progress.expectedMs(step)) <= plan.faultsMs;
    const isPossible = (step: Step): boolean =>
      !this.#signal.aborted && fits(step) && !step.obstacle?.() && !step.whyNeedless?.();
    if (this.#plan.spare.some(isPossible)) this.#show('more faults until --time is over');
    while (this.#plan.spare.some(isPossible))
      for (const step of this.#plan.spare) {
        if (!isPossible(step)) continue;
        await clock.sleep(restMs, this.#signal).catch(() => undefined);
        const { record, missed } = await this.#make(step, 0);
        if (missed === undefined) this.#progress.hit(step, record.id);
      }
  }

  #store(): void {
    const { config, plan, seen, directory, isReplay } = this.#run;
    const whyEnded = this.#signal.aborted ? messageOf(this.#signal.reason) : 'the run ended before it';
    seen.coverage = {
      entries: this.#plan.entries.map((entry) => this.#progress.coverageOf(entry, whyEnded)),
      isAll: config.isAll === true,
      scope: scopeOf(config),
    };
    for (const step of this.#progress.open)
      this.#setting.known?.experiments?.faults.miss(step, this.#progress.coverageOf(step, whyEnded).why ?? whyEnded);
    if (isReplay) return;
    // With those that were not hit, or the replay of an unfinished plan could be valid.
    const open = this.#progress.open.map((step) => this.#injector.faultOf(step));
    const faults = [...this.#plan.timed, ...this.#injector.schedule, ...open].sort((a, b) => a.atMs - b.atMs);
    const faultsMs = Math.max(
      this.#injector.nowMs,
      config.isTimeOpen && this.#plan.timed.length === 0 ? 0 : plan.faultsMs,
    );
    writeSchedule(path.join(directory, runFiles.schedule), { seed: config.seed, plan: { ...plan, faultsMs, faults } });
  }
}
