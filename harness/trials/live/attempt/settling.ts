/** The third step of an attempt: wait until the system is quiet, look at the stores, and do what `nextStep` says. */

import { isOpen, keptLocksIn, mayTryAgain, sweepOf, tablesOf } from '../../../../checkers/effects/index.ts';
import type { Busy } from '../../../../core/evidence/steps.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { hasUnreadQueue } from '../../../learn/index.ts';
import { type HorizonWait, noteAfterMs, type Waited } from '../../../runs/index.ts';
import type { Ageing } from './ageing.ts';
import { allowingForCopy } from './failed-copy.ts';
import { claimsIn, type HeldWork, type InStores, jobsIn } from './held/index.ts';
import type { Injected } from './inject.ts';
import { type Reading, read, seenIn } from './look.ts';
import { type Look, nextStep } from './next-step.ts';
import { type Assessed, type AttemptContext, type NumberedAttempt, type Outcome, watchKey } from './types.ts';
import { afterAnotherCustomer, waitingJobsIn } from './waiting-jobs.ts';

/** Recovery may go through several states, each with a timer of its own. */
const ageingsMax = 3;
/** A service that ends more often in one trial is in a crash loop. */
const restartsMax = 3;

/** One look at the stores, and what the oracle says of it. */
type State = Reading & Assessed & Waited & Pick<Outcome, 'mistake' | 'hadCompany' | 'isHurried'>;

/** Its name in `lasting`. */
const idOf = (state: State): string | undefined => state.finding?.id ?? keptLocksIn(state)[0];

export class Settling {
  readonly #context: AttemptContext;
  readonly #attempt: NumberedAttempt;
  readonly #ageing: Ageing;
  readonly #held: HeldWork;
  /** The time, and how many ends of nodes and mistakes of stand-ins there were, before the visit. */
  readonly #before: { readonly at: number; readonly ends: number; readonly mistakes: number };
  #settledEnds: number;
  #wasMadeDue = false;
  /** Held work has come or become due, and needs a horizon even if its ending is known to last. */
  #hasMoved = false;
  /** The first ending that has stayed long enough to be more than a state on the way. */
  #passing: Outcome['finding'];
  #hasKeptLock = false;
  #ageings = 0;
  #restarts = 0;
  /** A glance waits only for the pollers whose tables a request has touched. See `mayFeedPollers`. */
  #isGlance = false;

  /** Create it before the visit. */
  constructor(context: AttemptContext, attempt: NumberedAttempt, ageing: Ageing, held: HeldWork) {
    const { clock, ends, standIns } = context.instance.system;
    this.#context = context;
    this.#attempt = attempt;
    this.#ageing = ageing;
    this.#held = held;
    this.#before = { at: clock.now(), ends: ends.length, mistakes: standIns.mistakes.length };
    this.#settledEnds = ends.length;
  }

  async after(visited: Injected): Promise<Outcome> {
    const { settler, ends } = this.#context.instance.system;
    const wait = settler.beginWait();
    const endsAfterVisit = ends.length;
    this.#isGlance = this.#attempt.mode === undefined && !settler.activity.background.pollers.isEmpty;
    let awaited: string | undefined;
    for (;;) {
      const busy = await this.#untilQuiet(wait, Math.max(endsAfterVisit, this.#settledEnds));
      const state = await this.#read(visited, wait, busy);
      if (awaited !== undefined && awaited !== state.finding?.id) this.#context.recovery.isSlow = true;
      const look = this.#lookOf(state);
      if (look.mayFeedPollers) this.#isGlance = false;
      let next = nextStep(look);
      if ((next === 'age' || next === 'wait') && this.#attempt.endsEarly?.(state))
        return { ...this.#end(visited, state, false), isEarly: true };
      if (next === 'age') {
        this.#ageings += 1;
        next = (await this.#ageing.of(state.changes)) ? 'look again' : nextStep({ ...look, mayAge: false });
      }
      if (next === 'done' && !(await this.#hasRetryCome(state))) return this.#end(visited, state, false);
      if (next === 'done') wait.markProgress();
      // What has outlasted one horizon needs no other after each of its deliveries. But its worker needs its usual
      // time.
      const mayHurry =
        next === 'wait' && this.#wasMadeDue && state.calmMs >= noteAfterMs + this.#attempt.learned.pauseMs;
      if (mayHurry && (await this.#makeDue(this.#inStores(state)))) wait.markProgress();
      const isLongCalm = state.calmMs > noteAfterMs + this.#attempt.learned.pauseMs;
      awaited = next === 'wait' && isLongCalm && !this.#hasMoved ? state.finding?.id : undefined;
      if (next === 'wait' && isOpen(state.finding) && state.calmMs >= this.#glanceMs) this.#passing ??= state.finding;
      if (next === 'wait' && look.keepsLock && state.calmMs >= this.#glanceMs) this.#hasKeptLock = true;
      // It waits for longer than a horizon, so a change that comes now doesn't show a system that never rests.
      if (next === 'wait' && state.isHorizonOver) wait.markProgress();
      if (next === 'wait') await this.#pause(wait, state);
      if (next !== 'lasted') continue;
      const id = idOf(state);
      if (id !== undefined) this.#context.lasting.add(id);
      const final = await this.#withHeldWork(visited, state, wait);
      const isHurried = !look.isHorizonOver && state.finding !== undefined;
      if (final) return this.#end(visited, { ...final, ...(isHurried && { isHurried }) }, look.isHorizonOver);
      wait.markProgress();
    }
  }

  /** A state that stays for so long is no longer one on the way. */
  get #glanceMs(): number {
    return Math.min(this.#context.instance.system.settler.horizonMs, noteAfterMs + this.#attempt.learned.pauseMs);
  }

  async #hasRetryCome({ finding, mistake }: State): Promise<boolean> {
    const looksRight = this.#attempt.trial !== undefined && !isOpen(finding) && mistake === undefined;
    if (!looksRight || !(await this.#held.outwaitRetries())) return false;
    this.#context.instance.system.settler.activity.markChanged();
    this.#hasMoved = true;
    this.#isGlance = false;
    return true;
  }

  #inStores(state: State): InStores {
    const [context, { learned }] = [this.#context, this.#attempt];
    const { changes, finding } = state;
    const waiting = isOpen(finding) ? waitingJobsIn(context, this.#attempt, changes) : [];
    const claims = isOpen(finding) && context.load ? claimsIn(context, learned, state) : [];
    return { changes, waiting, held: [...claims, ...jobsIn(waiting)] };
  }

  /** See `held/` and `waiting-jobs.ts`. `undefined`: held work has moved, so the wait begins again. */
  async #withHeldWork(visited: Injected, state: State, wait: HorizonWait): Promise<State | undefined> {
    const [context, attempt] = [this.#context, this.#attempt];
    const { instance, oracle, lasting, ages } = context;
    const { finding, changes } = state;
    if (!isOpen(finding) || state.seen.race) return state;
    const inStores = this.#inStores(state);
    const jobs = inStores.waiting;
    // The id of an ending doesn't tell a job that waits for its retry from one that is claimed.
    const inVain = `due ${finding.id} ${tablesOf(jobs)}`;
    if (attempt.mode === undefined && lasting.has(inVain)) return state;
    if (await this.#makeDue(inStores)) return undefined;
    const look = async (): Promise<InStores> => this.#inStores(await this.#read(visited, wait, undefined));
    // That wait may take minutes.
    if (attempt.trial && !attempt.isUnjudged && (inStores.held.length > 0 || (await this.#held.isAnyInBrokers())))
      context.recorder.suspect(finding, attempt.trial);
    const after = await this.#held.outwait(attempt.trial ? inStores : { ...inStores, held: [] }, look);
    this.#hasMoved ||= after === 'moved';
    if (after === 'moved') return undefined;
    const seen = { ...state.seen, ...after };
    if (!ages || !attempt.trial || jobs.length === 0 || Object.keys(after).length > 0)
      return { ...state, ...oracle.assess(seen), seen };

    const hasNodeEnded = instance.system.ends.length > this.#before.ends;
    const waited = { visit: visited.visit, seen, changes, hasNodeEnded, wasMadeDue: this.#wasMadeDue };
    const now = await afterAnotherCustomer(context, attempt, waited);
    if (now === seen && !hasNodeEnded && jobs.every((job) => sweepOf(job) === 'on a timer')) lasting.add(inVain);
    return { ...state, ...oracle.assess(now), seen: now, ...(now !== seen && { hadCompany: true }) };
  }

  async #makeDue(inStores: InStores): Promise<boolean> {
    const isDue = await this.#held.makeDue(inStores);
    this.#wasMadeDue ||= isDue;
    this.#hasMoved ||= isDue;
    return isDue;
  }

  /** Also starts the nodes that are down. Resolves with what keeps the system busy, if it doesn't become quiet. */
  async #untilQuiet(wait: HorizonWait, knownEnds: number): Promise<Busy | undefined> {
    const { instance, recorder } = this.#context;
    const { ends } = instance.system;
    const isNodeDown = ends.length > this.#settledEnds;
    if (isNodeDown) this.#isGlance = false;
    const waiting = { whilePending: this.#ageing.once, pollers: this.#isGlance ? 'fed' : 'all' } as const;
    const busy = await recorder.timesheet.during(isNodeDown ? 'boot' : 'settling', () => instance.settle(waiting));
    this.#settledEnds = ends.length;
    // A service that has crashed after the visit may take longer to start than a system may stay at work.
    if (ends.length > knownEnds && this.#restarts++ < restartsMax) wait.markProgress();
    return busy;
  }

  async #read(visited: Injected, wait: HorizonWait, unsettled: Busy | undefined): Promise<State> {
    const { instance, oracle, recorder } = this.#context;
    const { settler, standIns } = instance.system;
    const { seen: reading, ...waited } = await wait.look(() =>
      recorder.timesheet.during('looking', () => read(this.#context, this.#attempt, visited.visit)),
    );
    const busy = unsettled ?? (waited.isOverdue ? settler.activity.ongoing : undefined);
    const whole = seenIn(this.#context, this.#attempt, visited, reading, busy);
    const seen = allowingForCopy(this.#context, this.#attempt, whole);
    const errorOfCheck = reading.check?.is === 'error' ? reading.check.message : undefined;
    const mistake = standIns.mistakes[this.#before.mistakes] ?? visited.visit.mistake ?? errorOfCheck;
    return {
      ...reading,
      ...waited,
      ...oracle.assess(seen),
      seen,
      mistake,
      ...(instance.declines.hasFailed && { hadCompany: true }),
    };
  }

  #lookOf(state: State): Look {
    const { seen, finding, compared, suspects, traces = [], mistake, calmMs, isHorizonOver, isTorn } = state;
    const { instance, lasting, recovery, watched } = this.#context;
    const { learned, trial, mode, lateMs, watchMs = isOpen(finding) ? undefined : lateMs } = this.#attempt;
    const differs = finding !== undefined || [compared.with, compared.without, suspects, traces].flat().length > 0;
    // Fault-free work pauses too. Until such a pause is over, the state may be a passing one.
    const isPauseOver = calmMs >= learned.pauseMs;
    const mayWaitUnseen = trial !== undefined && hasUnreadQueue(learned, instance);
    const isCalm = this.#hasMoved ? isHorizonOver : calmMs >= this.#glanceMs;
    const mayHurry = watchMs === undefined && !this.#hasMoved && !recovery.isSlow && isPauseOver;
    return {
      finding,
      calmMs,
      isTorn,
      keepsLock: trial !== undefined && !finding?.isFinal && keptLocksIn(state).length > 0,
      isBusy: seen.busy !== undefined,
      hasMistake: mistake !== undefined,
      mayFeedPollers: this.#isGlance && (this.#ageing.hasAged || differs),
      isWatched: mode === 'watched' && !watched.has(watchKey(this.#attempt, finding)),
      mayHaveLateWork: seen.race === undefined && compared.told !== 'success' && (!isPauseOver || mayWaitUnseen),
      mayAge: this.#ageings < ageingsMax && isPauseOver,
      isKnownToLast: mayHurry && lasting.has(idOf(state) ?? ''),
      isHorizonOver:
        watchMs === undefined ? isHorizonOver : isCalm && msOf(instance.system.clock.now() - this.#before.at) > watchMs,
    };
  }

  /** A horizon is long, so the user is told of an ending while it still runs. */
  async #pause(wait: HorizonWait, state: State): Promise<void> {
    const { finding, calmMs, seen } = state;
    const { instance, recorder } = this.#context;
    const { learned, trial, isUnjudged } = this.#attempt;
    // A second try may still settle it, and so may a job that waits, or a message that a broker holds.
    const maySettle = mayTryAgain(seen, state) || waitingJobsIn(this.#context, this.#attempt, state.changes).length > 0;
    const isCalm = calmMs > Math.max(noteAfterMs, learned.pauseMs);
    if (finding && trial && !isUnjudged && !maySettle && isCalm && !(await this.#held.isAnyInBrokers()))
      recorder.sight(finding, trial, true);
    await recorder.timesheet.during('horizon', () => wait.pause());
    instance.system.signal.throwIfAborted();
  }

  #end({ missedIfExpected, ...visited }: Injected, state: State, hasOutlastedHorizon: boolean): Outcome {
    const { instance, changeLog } = this.#context;
    const hasAged = this.#ageing.hasAged || this.#wasMadeDue;
    const alone = { from: this.#before.at, to: instance.system.clock.now() };
    // From now on, a change of these rows is late, and belongs to this attempt.
    const isUnfinished =
      (this.#attempt.purpose === 'probe' && (state.compared.told !== 'success' || isOpen(state.finding))) ||
      (this.#attempt.isParked === true && isOpen(state.finding));
    const passing = this.#passing?.id === state.finding?.id ? undefined : this.#passing;
    const isReleased = this.#hasKeptLock && keptLocksIn(state).length === 0;
    const owner = { ...this.#attempt, isUnfinished, wasHurried: state.isHurried === true };
    changeLog.close({ owner, changes: state.changes, ids: visited.visit.ids });
    return {
      ...(state.finding === undefined && missedIfExpected !== undefined && { missed: missedIfExpected }),
      ...visited,
      ...state,
      ...(passing && { passing }),
      ...((passing || isReleased) && { repairedAfterMs: msOf(alone.to - alone.from) }),
      number: this.#attempt.number,
      findingInStores: state.finding,
      suspects: [...new Set([...state.suspects, ...state.lateSuspects])],
      beganMs: msOf(alone.from),
      endedMs: msOf(alone.to),
      ends: instance.system.ends.slice(this.#before.ends),
      hasAged,
      wasWatched: hasOutlastedHorizon && !hasAged,
      subject: { ...visited.visit.subject, alone },
      seams: instance.seams.seen,
    };
  }
}
