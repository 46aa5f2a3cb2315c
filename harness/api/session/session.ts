/** Serves the tests of a started system, one after the other. Each problem is told once, to the first who asks. */
import type { EdgeName } from '../../../core/contracts/links.ts';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import type { JourneysEvidence } from '../../../core/evidence/journeys.ts';
import { type NamedRequest, occurrencesOf } from '../../../nemesis/aimed/by-name.ts';
import type { Failure } from '../../../nemesis/aimed/index.ts';
import { deploy } from '../../../nemesis/faults/deploy.ts';
import { clients, type PlannedFault } from '../../../nemesis/index.ts';
import { isInHarness, nodesNamed } from '../../../nemesis/select-links.ts';
import {
  type AimedFaults,
  type ArmedFault,
  type Check,
  checksOf,
  contextFor,
  type Deployment,
  evidenceOf,
  hasNoRoute,
  lastRound,
  openAimedFaults,
  type Run,
  requestWaitMs,
  type Stage,
  settleChecks,
  statedHorizonMs,
  totalsOf,
} from '../../runs/index.ts';
import type { JourneyOutline, Performance, StoreQuery } from '../../workloads/index.ts';
import type { Judged, Problem, RaceOrder, RunnerFailure, Tests } from '../caller/messages.ts';
import { healAfterTest } from './heal-faults.ts';
import { closingIdle, type Strike, strike } from './strike.ts';
import { problemOfFault, problemOfJourneys, reportTest, worstOf } from './verdicts.ts';

interface Test {
  readonly number: number;
  readonly beganAt: number;
  readonly ending: AbortController;
  readonly journeys: Performance[];
  readonly told: Problem[];
  /** How many the stand-ins had made before it. */
  readonly earlierMistakes: number;
  readonly earlierFaults: number;
}

export class TestSession implements Tests {
  readonly #run: Run;
  readonly #deployment: Deployment;
  readonly #stage: Stage;
  readonly #faults: AimedFaults;
  readonly #byId = new Map<string, ArmedFault>();
  readonly #checks: Check[] = [];
  /** Calls of the test that have not returned. */
  readonly #underWay = new Set<Promise<unknown>>();
  readonly #doubts: string[] = [];
  #told = { faults: 0, remarks: 0 };
  #test: Test;
  #isSettled = true;
  #settledAt = 0;
  /** So many of the checks are not asked again. */
  #retired = 0;
  #strikes = 0;
  #mayTotal = true;

  constructor(run: Run, deployment: Deployment, stage: Stage) {
    this.#run = run;
    this.#deployment = deployment;
    this.#stage = stage;
    this.#faults = openAimedFaults(run, deployment, () => stage.host.isSparing);
    this.#test = this.#beginTest(1);
    run.links.onTraffic(({ from, effect, journeys, receivedAt }) => {
      if (from !== clients || effect === 'none' || journeys !== undefined || stage.host.isRunning) return;
      this.#isSettled = false;
      stage.host.otherCustomerAt(receivedAt);
    });
  }

  aim(request: NamedRequest, failure: Failure): string {
    const { target } = contextFor(this.#run, { id: failure.name }, this.#deployment);
    if (failure.name === 'error' && request.from === clients)
      throw new Error("an error on the client's link would test only the client; use loseRequest or loseResponse");
    if (failure.name === 'crash-point') {
      const node = failure.node === 'caller' ? request.from : request.to;
      if (isInHarness(node, target)) throw new Error(`the ${failure.node}, ${node}, is no node; choose the other end`);
      if ((request.times ?? 1) !== 1) throw new Error('a node is killed, paused or deployed once; leave out `times`');
    }
    const armed = this.#faults.arm(failure, occurrencesOf(request, target));
    this.#byId.set(armed.id, armed);
    this.#isSettled = false;
    return armed.id;
  }

  closeIdle(link: EdgeName): Promise<Judged> {
    const { target } = contextFor(this.#run, { id: 'close-idle' }, this.#deployment);
    return this.#strike(closingIdle(this.#run, link, target), { at: `${link.from}->${link.to}` });
  }

  restartRole(role: string): Promise<Judged> {
    nodesNamed('restart: role', role, contextFor(this.#run, { id: deploy.name }, this.#deployment).target);
    return this.#strike(deploy, { role });
  }

  reached(id: string): Promise<Judged> {
    const armed = this.#byId.get(id) as ArmedFault;
    const isWaiting = (): boolean => armed.fault.hits === 0 && this.#faults.armed.has(armed);
    return this.#judged(async () => {
      const { settler, horizonMs } = this.#stage;
      await settler.waitWhile(isWaiting, Math.max(requestWaitMs.inTest, horizonMs), this.#test.ending.signal);
      if (armed.fault.hits === 0) await armed.heal();
    });
  }

  heal(id: string): Promise<Judged> {
    return this.#judged(async () => void (await this.#byId.get(id)?.heal()));
  }

  settled(): Promise<Judged> {
    return this.#judged(async () => void (await this.#settle()));
  }

  async performAlone(outline: JourneyOutline): ReturnType<Tests['performAlone']> {
    const { host, activity } = this.#stage;
    const { journeys, ending, earlierFaults } = this.#test;
    const quietIf = async (mustBe: boolean): Promise<unknown> =>
      mustBe && activity.untilQuiet(requestWaitMs.inTest, ending.signal);
    const afterSpared = (): Promise<unknown> => quietIf(this.#faults.armed.size > 0);
    const isFaultFree = (): boolean => this.#run.seen.faults.length === earlierFaults && !this.#hasFaultAtWork();
    // What the test has prepared with a client of its own is no effect of this journey.
    const performed = quietIf(this.#hasOwnWork()).then(() => host.perform(outline, { afterSpared, isFaultFree }));
    this.#isSettled = false;
    const judged = await this.#judged(async () => {
      const journey = await performed;
      journeys.push(journey);
      const lost = journey.steps.find(hasNoRoute);
      if (lost !== undefined && !this.#hasFaultAtWork())
        this.#doubts.push(`${lost.name} got ${lost.status} without a fault; is its path right?`);
      const isWhole = await this.#settle();
      if (ending.signal.aborted) return undefined;
      const checks = journey.record.thrown === undefined && isWhole ? checksOf([journey]) : [];
      this.#checks.push(...checks);
      await settleChecks({ ...this.#run, signal: ending.signal }, this.#stage, checks);
      return problemOfJourneys(this.#run, this.#evidenceOf([journey]));
    });
    const { record, steps } = await performed;
    return { ...judged, key: record.key, ok: record.ok, steps };
  }

  async exploreRaces(outline: JourneyOutline, order: RaceOrder): ReturnType<Tests['exploreRaces']> {
    if (this.#faults.armed.size > 0) throw new Error('a fault is armed; call system.settled() before system.race()');
    const signal = AbortSignal.any([this.#run.signal, this.#test.ending.signal]);
    let schedules: readonly string[] = [];
    const judged = await this.#judged(async () => {
      const { exploreRaces } = await import('./race.ts');
      if (!this.#isSettled) await this.#settle();
      // Rows are put back after each schedule, and the calls of stand-ins are not.
      [this.#isSettled, this.#mayTotal] = [false, false];
      const raced = await exploreRaces({ ...this.#run, signal }, this.#deployment, this.#stage, outline, order);
      ({ schedules } = raced);
      return raced.problem;
    });
    return { ...judged, schedules };
  }

  /** Checks that held must not be blamed on the system once a test has cleared what they look for. */
  async queryOfTest(query: StoreQuery): Promise<unknown> {
    const { stores } = this.#stage;
    const result = await stores.query(query);
    if (stores.mayRemoveData(query)) [this.#retired, this.#mayTotal] = [this.#checks.length, false];
    return result;
  }

  calls(): readonly StandInCall[] {
    return this.#stage.standIns.calls.filter(({ at }) => at >= this.#test.beganAt);
  }

  async endTest(failure: RunnerFailure | undefined): ReturnType<Tests['endTest']> {
    const test = this.#test;
    if (this.#underWay.size > 0 && failure === undefined)
      this.#doubts.push('the test ended before a call of its system; is an await missing?');
    test.ending.abort();
    await this.#stage.host.interrupt('the test has ended');
    await this.#faults.healAll();
    await Promise.allSettled(this.#underWay);
    if (!this.#isSettled) await this.#recover(this.#run.signal);
    const problem = this.#news();
    const ofRunner: Problem | undefined =
      failure === undefined
        ? undefined
        : (worstOf(test.told) ?? { verdict: failure.isCutOff ? 'unknown' : 'invalid', text: failure.message });
    const shown = problem ?? ofRunner;
    this.#mayTotal &&= shown === undefined && test.told.length === 0;
    const report =
      shown && (await reportTest(this.#run, { ...test, problem: shown, journeys: this.#evidenceOf(test.journeys) }));
    this.#test = this.#beginTest(test.number + 1);
    return { problem: this.#run.secrets.shown(problem), report };
  }

  /** Writes `run.seen.journeys`. */
  async finish(): Promise<Problem | undefined> {
    const [run, stage] = [this.#run, this.#stage];
    const { problem } = await this.endTest(undefined);
    const all = [...stage.host.performed.values()];
    const held = this.#checks.slice(this.#retired).filter(({ outcome }) => outcome.is === 'held');
    // What a failed test has left would only be found again.
    const totals = totalsOf(
      !this.#mayTotal ? [] : new Map(all.map(({ outline }) => [outline.handle, outline])).values(),
    );
    const again = [...held, ...totals];
    if (again.length > 0 && !run.signal.aborted) await lastRound(run, stage, again, statedHorizonMs(run) !== undefined);
    run.seen.journeys = evidenceOf(stage, all, [...this.#checks, ...totals]);
    const late = await problemOfJourneys(
      run,
      evidenceOf(
        stage,
        held.flatMap(({ of }) => of ?? []),
        again,
      ),
    );
    return worstOf([problem, late && { ...late, text: `after the last test, ${late.text}` }, this.#news()]);
  }

  #strike(nemesis: Strike, options: PlannedFault['options']): Promise<Judged> {
    this.#strikes += 1;
    this.#isSettled = false;
    const planned = { id: `${nemesis.name}-${this.#strikes}`, options };
    const signal = AbortSignal.any([this.#run.signal, this.#test.ending.signal]);
    return this.#judged(() => strike(this.#run, this.#deployment, nemesis, planned, signal));
  }

  #hasFaultAtWork(): boolean {
    return [...this.#faults.armed].some(({ fault }) => fault.hits > 0);
  }

  #hasOwnWork(): boolean {
    return !this.#stage.host.isRunning && this.#stage.activity.changedAt > this.#settledAt;
  }

  #beginTest(number: number): Test {
    const earlierMistakes = this.#stage.standIns.mistakes.length;
    return {
      number,
      beganAt: this.#run.clock.now(),
      ending: new AbortController(),
      journeys: [],
      told: [],
      earlierMistakes,
      earlierFaults: this.#run.seen.faults.length,
    };
  }

  #evidenceOf(journeys: readonly Performance[]): JourneysEvidence {
    const doubts = this.#stage.standIns.mistakes.slice(this.#test.earlierMistakes);
    return { ...evidenceOf(this.#stage, journeys, this.#checks), doubts };
  }

  /**
   * Adds what else has gone wrong in the meantime. A test that has ended listens no more, so that is kept for later.
   */
  async #judged(work: () => Promise<Problem | undefined> | Promise<void>): Promise<Judged> {
    const { ending, told } = this.#test;
    const working = work();
    this.#underWay.add(working);
    const found = await working.finally(() => this.#underWay.delete(working));
    const problem = ending.signal.aborted ? undefined : worstOf([found ?? undefined, this.#news()]);
    if (problem !== undefined) told.push(problem);
    return { problem: this.#run.secrets.shown(problem) };
  }

  #news(): Problem | undefined {
    const { seen, remarks } = this.#run;
    const faults = seen.faults.slice(this.#told.faults);
    const remarked = remarks.all
      .slice(this.#told.remarks)
      .flatMap(({ text, preventsValid }) => (preventsValid ? text : []));
    this.#told = { faults: seen.faults.length, remarks: remarks.all.length };
    const doubts = [...remarked, ...this.#doubts.splice(0)];
    return worstOf([...faults.map(problemOfFault), ...doubts.map((text) => ({ verdict: 'unknown', text }) as const)]);
  }

  /** Resolves with whether all nodes run. */
  async #settle(): Promise<boolean> {
    const { signal } = this.#test.ending;
    await healAfterTest(this.#run, this.#stage, this.#faults, signal);
    return this.#recover(signal);
  }

  async #recover(signal: AbortSignal): Promise<boolean> {
    const { settler } = this.#stage;
    const { isWhole, remarks } = await settler.heal('the faults');
    this.#doubts.push(...remarks.map(({ text }) => text));
    const busy = await settler.untilQuiet(signal);
    if (signal.aborted) return isWhole;
    if (busy !== undefined) this.#doubts.push(`the system never became quiet: ${busy.text}`);
    this.#isSettled = true;
    this.#settledAt = this.#run.clock.now();
    return isWhole;
  }
}
