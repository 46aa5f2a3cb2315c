/** Looks at what a crowd has left, until all is right or what is wrong has stayed so for a horizon. */

import {
  areSameState,
  type Change,
  isOpen,
  isWaiting,
  type JudgedEnding,
} from '../../../../../checkers/effects/index.ts';
import { isAbsence, wouldBeInvalid } from '../../../../../core/evidence/exploration.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { type Breakage, ChangesSince, type Crash, rowOf } from '../../../../learn/index.ts';
import { lookPauseMs, noteAfterMs, patienceMsOf } from '../../../../runs/index.ts';
import type { Snapshot } from '../../../../system/index.ts';
import { hasSlowRepair, missesAgedRows, sortOf } from '../../../verdict/index.ts';
import { claimsIn, type HeldWork, type InStores, jobsIn } from '../held/index.ts';
import { brokenSince } from '../invariants.ts';
import { seeTimers } from '../timers.ts';
import type { Assessed, AttemptContext } from '../types.ts';
import { waitingJobsIn } from '../waiting-jobs.ts';
import { Advance } from './advance.ts';
import type { Crowd } from './crowd.ts';
import { groupOf, type Observed } from './effects/index.ts';
import { CrowdJudge, type CrowdLook } from './judge.ts';
import type { CrowdAttempt, Crowding } from './types.ts';

/** A backlog keeps a system busy, and only looks tell whether it shrinks. */
const quietWaitMs = 1500;
/** Recovery may go through several states, each with a timer of its own. */
const ageingsMax = 3;

/** No timer takes back a second row, or the end of a node. Anything else may still come right. */
const isUnfinished = ({ finding }: Assessed): boolean =>
  isOpen(finding) && !['doubled', 'died', 'crashed'].includes(finding.kind);

const isAnyUnfinished = ({ customers, ofAll }: CrowdLook): boolean => [...customers, ...ofAll].some(isUnfinished);

const absencesIn = (
  { customers, ofAll }: Pick<CrowdLook, 'customers' | 'ofAll'>,
  withReviews = false,
): readonly JudgedEnding[] =>
  [...customers, ...ofAll].flatMap(({ finding }) =>
    isOpen(finding) && isAbsence(finding) && (withReviews || wouldBeInvalid(finding)) ? finding : [],
  );

export class CrowdSettling {
  /** When the work ended that the looks have seen, without housekeeping and what a queue held beyond the horizon. */
  workedAt = 0;
  #changedAt = 0;
  readonly #context: AttemptContext;
  readonly #crowding: Crowding;
  readonly #attempt: CrowdAttempt;
  readonly #crowd: Crowd;
  readonly #held: HeldWork;
  #hasMoved = false;
  #isHeld = false;
  readonly #before: Snapshot;
  #broken: Breakage | undefined;
  /** The first absence that has stayed long enough to be more than a state on the way. */
  #passing: JudgedEnding | undefined;
  readonly #judge: CrowdJudge;
  readonly #changes: ChangesSince;
  readonly #earlierEnds: number;
  /** When the clock of the run began, in milliseconds since 1970. */
  readonly #startedMs: number;
  /** The customers whose rows have changed after ageing, and those for whom requests still come. */
  readonly #aged = new Set<string>();
  #atWork: ReadonlySet<string> = new Set();
  /** By row, as it was when the row was first seen. In the end, the change log knows the crowd's own rows too. */
  readonly #ofEarlier = new Map<string, boolean>();
  /** By customer: why its check fails. `undefined`: it has held. */
  readonly #checks = new Map<string, string | undefined>();

  /** Create it before the first customer, and after a read of the stores. */
  constructor(context: AttemptContext, crowding: Crowding, attempt: CrowdAttempt, crowd: Crowd, held: HeldWork) {
    const { clock, ends } = context.instance.system;
    const { latest } = context.changeLog;
    this.#context = context;
    this.#crowding = crowding;
    this.#attempt = attempt;
    this.#crowd = crowd;
    this.#held = held;
    this.#judge = new CrowdJudge(context, crowding.observer);
    this.#before = latest;
    this.#changes = new ChangesSince(latest);
    this.#earlierEnds = ends.length;
    this.#startedMs = (latest.atMs ?? Date.now()) - msOf(clock.now());
  }

  /** Resolves with a function that judges the last look, with what controls have learned by then. */
  async after(): Promise<() => CrowdLook> {
    const { instance, changeLog, journeys, recorder } = this.#context;
    const { hasFaults, trial = '' } = this.#attempt;
    const beganMs = recorder.nowMs;
    const pauseMs = maxOf(journeys.map((journey) => journey.pauseMs));
    let look = await this.#settle(hasFaults ? ageingsMax : 0, pauseMs);
    this.workedAt = this.#changedAt;
    // Customers who meet can put each other's jobs off without any fault, as at a lock.
    while ((hasFaults || this.#hasMoved || isAnyUnfinished(look)) && (await this.#hasHeldWorkMoved(look))) {
      instance.system.settler.activity.markChanged();
      look = await this.#settle(0, pauseMs);
    }
    if (hasFaults && (await this.#outlastTimers(look, beganMs))) look = await this.#settle(0, pauseMs);
    if (await this.#awaitHarms(look, beganMs)) look = await this.#settle(0, pauseMs);
    const isBroken = [...look.customers, ...look.ofAll].some(({ finding }) => finding && wouldBeInvalid(finding));
    const passing = hasFaults && !isBroken ? this.#passing : undefined;
    const ms = msOf(this.#changedAt) - beganMs;
    if (passing) recorder.add({ is: 'repaired', trial, ending: '', summary: passing.summary, ms });
    const [{ latest }, { crashes }] = [changeLog, instance];
    return () => this.#judgeAt(latest, crashes);
  }

  /**
   * See `CrowdOutcome`. By now, the change log takes the crowd's own rows for those of an earlier attempt. And the rows
   * of later customers must not pass for a table that grows by itself.
   */
  judgeNow(): CrowdLook {
    return this.#judgeAt(this.#context.changeLog.latest, [], () => false, { growing: [] });
  }

  /** All customers share this wait. Resolves with whether any absence has changed. See `verdict/absences.ts`. */
  async #outlastTimers(look: CrowdLook, beganMs: number): Promise<boolean> {
    const { recorder, outwaited } = this.#context;
    // What has lasted in aged rows may pass in others.
    const how = missesAgedRows(recorder.log) ? 'lasting unaged' : 'lasting';
    const keyOf = (finding: JudgedEnding): string => `${how} ${sortOf(finding)}`;
    const { purpose, isPatient = false } = this.#attempt;
    // The rows of a group's customers are looked at later (`tasks/unserved.ts`), but a sum or a check can't be.
    const isDue = ({ finding }: Assessed): boolean => purpose !== 'group' || finding?.hasFailedCheck === true;
    // What is only to review is waited for only if there is a sign that this helps.
    const openIn = ({ customers, ofAll }: CrowdLook): readonly JudgedEnding[] =>
      absencesIn({ customers: customers.filter(isDue), ofAll }, isPatient || hasSlowRepair(recorder.log));
    const newsIn = (now: CrowdLook): readonly JudgedEnding[] => openIn(now).filter((one) => !outwaited.has(keyOf(one)));
    if (!(await this.#watch(look, beganMs, (now) => newsIn(now).length > 0, 'waiting for a repair'))) return false;
    const left = openIn(await this.#look());
    if (left.length === openIn(look).length) for (const one of left) outwaited.add(keyOf(one));
    return left.length !== openIn(look).length;
  }

  /** See `awaits` of `CrowdAttempt`. */
  #awaitHarms(look: CrowdLook, beganMs: number): Promise<boolean> {
    const isAnyToCome = ({ customers, ofAll }: CrowdLook): boolean => {
      const seen = [...customers, ...ofAll].flatMap(({ finding }) => (finding ? sortOf(finding) : []));
      return this.#attempt.awaits?.some((sort) => !seen.includes(sort)) ?? false;
    };
    return this.#watch(look, beganMs, isAnyToCome, 'waiting for a late effect');
  }

  /** While `isDue`, but no longer than the system's timers take. Resolves with `false` if no wait is called for. */
  async #watch(look: CrowdLook, beganMs: number, isDue: (now: CrowdLook) => boolean, why: string): Promise<boolean> {
    const { instance, recorder } = this.#context;
    const { clock, signal, settler } = instance.system;
    if (!isDue(look)) return false;
    let timersMs = await seeTimers(this.#context);
    if (timersMs <= settler.horizonMs) return false;
    for (let now = look; isDue(now) && recorder.nowMs - beganMs < timersMs;) {
      const lookedAt = clock.now();
      now = await this.#look();
      const pauseMs = Math.max(lookPauseMs.whenCalm, 2 * msOf(clock.now() - lookedAt));
      await recorder.timesheet.during('horizon', () => clock.sleep(pauseMs, signal), why);
      if (recorder.nowMs - beganMs >= timersMs) timersMs = await seeTimers(this.#context);
    }
    return true;
  }

  /** See `held/`. What comes again and again is left to the trial that shows it alone. */
  async #hasHeldWorkMoved(look: CrowdLook): Promise<boolean> {
    if (this.#attempt.purpose === 'group' && this.#atWork.size > 0) return false;
    const inStores = this.#inStores(look);
    if (inStores.waiting.length === 0 && !isAnyUnfinished(look)) return this.#held.outwaitRetries();
    const after = (await this.#held.makeDue(inStores))
      ? 'moved'
      : await this.#held.outwait(inStores, async () => this.#inStores(await this.#look()));
    this.#isHeld = after !== 'moved' && (after.isHeld ?? after.busy) !== undefined;
    this.#hasMoved ||= after === 'moved';
    return after === 'moved';
  }

  #inStores({ customers, observed: { strays } }: CrowdLook): InStores {
    const unfinished = customers.filter(isUnfinished);
    const waiting = [
      ...strays.filter((row) => row.is === 'added' && isWaiting(row)),
      ...unfinished.flatMap(({ customer, changes }) => waitingJobsIn(this.#context, customer, changes)),
    ];
    // The trial of such a customer of a group is made alone next, since its rows were aged. It waits then.
    const claimed = this.#attempt.purpose === 'group' ? [] : unfinished;
    return {
      changes: [...strays, ...unfinished.flatMap(({ changes }) => changes)],
      waiting,
      held: [...claimed.flatMap((one) => claimsIn(this.#context, one.customer.learned, one)), ...jobsIn(waiting)],
    };
  }

  /** The changes of rows that earlier attempts have made. */
  lateAt(snapshot: Snapshot): readonly Change[] {
    return this.#context.changeLog.noise.without(this.#changes.until(snapshot)()).filter(this.#isLate);
  }

  /** A journey may well change what the one before it has left. */
  readonly #isLate = (change: Change): boolean => {
    const isOfEarlier = this.#ofEarlier.get(rowOf(change)) ?? this.#context.changeLog.ownerOf(change) !== undefined;
    this.#ofEarlier.set(rowOf(change), isOfEarlier);
    return isOfEarlier && (change.is === 'added' || !this.#crowding.observer.unowned.includes(groupOf(change)));
  };

  /** Work that advances is awaited. Idle polls and clean-ups neither prolong the wait, nor excuse anything. */
  async #settle(ageings: number, pauseMs: number): Promise<CrowdLook> {
    const { instance, journeys, lasting } = this.#context;
    const { settler, signal, clock } = instance.system;
    const advance = new Advance(journeys);
    const wait = settler.beginWait(this.#crowd);
    wait.markProgress();
    for (let [isFirst, ageingsLeft] = [true, ageings]; ; isFirst = false) {
      await instance.startEndedNodes();
      const busy = await settler.activity.untilQuiet(quietWaitMs, signal);
      signal.throwIfAborted();
      const lookedAt = clock.now();
      const { seen, isTorn, isHorizonOver, isOverdue, calmMs } = await wait.look(() => this.#look());
      const hasAdvanced = advance.isSeenIn(seen);
      if (isFirst || hasAdvanced) this.#changedAt = isFirst ? settler.activity.changedAt : lookedAt;
      if (hasAdvanced) wait.markProgress();
      const open = [...seen.customers, ...seen.ofAll].filter(isUnfinished);
      const mayComeRight = open.length > 0 || seen.observed.strays.some(({ is }) => is === 'added');
      const isCalm = !isTorn && !hasAdvanced && busy === undefined && calmMs >= pauseMs;
      if (isCalm && open.length > 0 && ageingsLeft > 0) {
        ageingsLeft = (await this.#age(seen)) ? ageingsLeft - 1 : 0;
        wait.markProgress();
        continue;
      }
      const [absence] = isCalm && calmMs >= noteAfterMs + pauseMs ? absencesIn(seen) : [];
      this.#passing ??= absence;
      if (absence) this.#context.recorder.suspect(absence);
      // What has outlasted one horizon needs no other after each of its deliveries.
      const mayHurry = isCalm && this.#hasMoved && open.length > 0 && calmMs >= noteAfterMs + pauseMs;
      if (mayHurry && (await this.#held.makeDue(this.#inStores(seen)))) {
        wait.markProgress();
        continue;
      }
      const isPatient = this.#hasMoved || this.#context.recovery.isSlow;
      const isKnown = !isPatient && open.length > 0 && open.every(({ finding }) => lasting.has(finding?.id ?? ''));
      const isOver = mayComeRight ? isHorizonOver || (isKnown && this.#attempt.purpose === 'group') : true;
      if ((mayComeRight ? isCalm : !isTorn && busy === undefined) && isOver) return seen;
      if (!hasAdvanced && (isOverdue || calmMs > patienceMsOf(settler.horizonMs))) return this.#withWorkLeft();
      await wait.pause();
      // A look reads and judges all customers, and the system needs the CPU too.
      if (!isFirst) await clock.sleep(Math.min(quietWaitMs, 2 * msOf(clock.now() - lookedAt)), signal);
    }
  }

  /** Only requests for a customer show that its work goes on. */
  #withWorkLeft(): CrowdLook {
    const { instance, changeLog } = this.#context;
    const { clock, settler } = instance.system;
    const recent = [...this.#crowd.lastSeenAt].filter(([, at]) => msOf(clock.now() - at) < settler.horizonMs);
    this.#atWork = new Set(recent.map(([key]) => key));
    return this.#judgeAt(changeLog.latest, instance.crashes);
  }

  /** A recovery job may wait for rows to be minutes old. Resolves with whether there was anything to age. */
  async #age({ customers, observed }: CrowdLook): Promise<boolean> {
    const { state, settler, signal } = this.#context.instance.system;
    const unfinished = customers.filter(isUnfinished);
    const rows = [...observed.strays, ...unfinished.flatMap(({ changes }) => changes)];
    const ages = this.#context.ages && !missesAgedRows(this.#context.recorder.log);
    if (!ages || (await state.age(rows.filter(({ is }) => is === 'added'))) === 0) return false;
    settler.activity.markChanged();
    await settler.activity.untilQuiet(settler.horizonMs, signal);
    const now = (await this.#look()).observed;
    for (const { key } of unfinished.map(({ customer }) => customer))
      if (!areSameState(observed.effectsOf(key), now.effectsOf(key))) this.#aged.add(key);
    return true;
  }

  async #look(): Promise<CrowdLook> {
    const { changeLog, instance } = this.#context;
    await changeLog.read();
    this.#broken = await brokenSince(this.#context, this.#before);
    for (const { key, check } of this.#crowd.customers) {
      if (check === undefined || (this.#checks.has(key) && this.#checks.get(key) === undefined)) continue;
      const outcome = await check();
      this.#checks.set(key, outcome.is === 'failed' ? outcome.message : undefined);
    }
    return this.#judgeAt(changeLog.latest, instance.crashes);
  }

  #judgeAt(
    snapshot: Snapshot,
    crashes: readonly Crash[],
    isLate = this.#isLate,
    facts: Partial<Observed['crowd']> = {},
  ): CrowdLook {
    const { instance, changeLog, rulings } = this.#context;
    const { state, ends } = instance.system;
    const { hasFaults, purpose } = this.#attempt;
    const { customers } = this.#crowd;
    const changesOf = this.#changes.until(snapshot);
    const observed = this.#crowding.observer.observe(
      (ownerOf) => {
        const changes = changesOf((row) => {
          const owner = ownerOf?.(row);
          return owner && { fromMs: this.#startedMs + msOf(owner.from), toMs: this.#startedMs + msOf(owner.to) };
        });
        return changeLog.noise.without(changes).filter((change) => !isLate(change));
      },
      customers,
      hasFaults,
    );
    const rolesThat = (how: Crash['how']): readonly string[] => [
      ...new Set(crashes.flatMap((crash) => (crash.how === how ? crash.role : []))),
    ];
    const isTooLarge = snapshot.unread.some((one) => one.isTooLarge && !rulings.isIgnored(one.name));
    return this.#judge.judge(observed, customers, {
      leftOut: [...this.#crowding.varying],
      broken: this.#broken,
      ...(this.#isHeld && { isHeld: true }),
      died: rolesThat('died'),
      crashed: rulings.forbidsCrashes ? rolesThat('crashed') : [],
      forgetful: ends
        .slice(this.#earlierEnds)
        .map(({ node }) => instance.roleOf(node))
        .find((role) => (state.survives.get(role) ?? 'a kill') !== 'a kill'),
      // Nothing tells whether a fault of a load has hit the sender just after the email. A trial alone does.
      mayRepeatMail: hasFaults && purpose !== 'group',
      crowd: { ...facts, ...((isTooLarge || !instance.isWhole) && { isPartlyUnseen: true }) },
      of: (key) => ({
        failedCheck: this.#checks.get(key),
        crowd: { ...(this.#aged.has(key) && { isAged: true }), ...(this.#atWork.has(key) && { isAtWork: true }) },
      }),
    });
  }
}
