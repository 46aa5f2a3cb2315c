/** One visit under the failures of a trial, until its ending is clear. `next-step.ts` decides when that is. */
import type { CheckOutcome, Subject } from '../../../../core/evidence/journeys.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import {
  type Assessment,
  answerOf,
  type Change,
  type Entry,
  type Finding,
  hasFailed,
  isAmong,
  leaveSenderInDoubt,
  type Masks,
  type Observation,
  type Oracle,
  type PlannedTrial,
  type Race,
  type Rulings,
  type Schedule,
  type SeenSeam,
  tableOfCall,
} from '../../../explore/index.ts';
import type { Busy } from '../../../journeys/quiet/index.ts';
import { noteAfterMs, parkAfterMs } from '../../stage/patience.ts';
import type { Learned } from '../learn/index.ts';
import type { Recorder } from '../record/index.ts';
import type { JourneySource, Visit } from '../sources/index.ts';
import { type ChangeLog, type Crash, type Instance, killedBy, type LateChange } from '../system/index.ts';
import { disturb } from './between.ts';
import { type Injected, visitUnderFailures } from './inject.ts';
import { type Look, nextStep } from './next-step.ts';
import { visitWithOverlap } from './races/overlap.ts';
import type { SameStart } from './races/same-start.ts';
import type { Orders } from './races/serial-orders.ts';
import { type Raced, visitInRace } from './races/visit.ts';
import { parkingOf, straysIn } from './strays.ts';
import { aboutTables } from './tables.ts';

export interface Attempt {
  readonly learned: Learned;
  /** Absent: without faults. */
  readonly trial?: PlannedTrial;
  /** Of a race, without a trial: one of its orders. */
  readonly schedule?: Schedule;
  readonly retries: boolean;
  /**
   * Both are without ageing. `watched`: for the whole horizon, whatever the state is. `left alone`: until the state is
   * right, for `watchMs` at most.
   */
  readonly mode?: 'watched' | 'left alone';
  readonly watchMs?: number;
  /** Absent: its trial never may. */
  readonly mayPark?: boolean | undefined;
  /** Once it is over, and owns what it has made. */
  readonly beganMs?: number;
}

export type TrialAttempt = Attempt & { readonly trial: PlannedTrial };

export interface Outcome extends Injected, Assessment {
  readonly seen: Observation;
  readonly beganMs: number;
  readonly endedMs: number;
  /** The user's own code went wrong, so the ending says nothing. */
  readonly mistake: string | undefined;
  readonly changes: readonly Change[];
  /** The state was unexpected until its rows were aged. */
  readonly hasAged: boolean;
  /** The ending has stayed for a whole horizon, without ageing. */
  readonly wasWatched: boolean;
  /** It has not stayed for a horizon yet. */
  readonly isParked: boolean;
  /** See `observed` of the log. */
  readonly parking: Entry<'observed'>['parking'];
  /** It has seen a change that may be the work of a parked attempt, and that is not among `late`. */
  readonly mayHaveStirred: boolean;
  readonly seams: readonly SeenSeam[];
  readonly late: readonly LateChange<Attempt>[];
  readonly subject: Subject;
  /** Later customers were served, but left a state that is only to review. */
  readonly laterDifference?: string;
}

export interface AttemptContext {
  readonly instance: Instance;
  readonly changeLog: ChangeLog<Attempt>;
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly source: Pick<JourneySource, 'journeys' | 'checksEverything'>;
  readonly sameStart: SameStart;
  /** Of the races that are learned. */
  readonly orders: ReadonlyMap<Race, Orders>;
  readonly ages: boolean;
  /** It is there once the journeys are learned. */
  readonly oracle: Oracle;
  /** Ids of endings that have stayed for a horizon. They are not waited for again. */
  readonly lasting: Set<string>;
  /** By `watchKey`, the recorded endings that did so without ageing. To confirm one, it only has to come again. */
  readonly watched: ReadonlySet<string>;
  readonly recorder: Recorder;
}

/** Recovery may go through several states, each with a timer of its own. */
const ageingsMax = 3;
/** A service that ends more often in one trial is in a crash loop. */
const restartsMax = 3;

/** A journey with `t.race` has no run without faults but its first serial order. */
export const scheduleOf = ({ schedule, trial, learned: { race } }: Attempt): Schedule | undefined =>
  schedule ?? trial?.schedule ?? (race && { race, order: [0, 1], points: [] });

/** What lasts in one trial may pass in another. */
export const watchKey = ({ trial, retries }: Attempt, finding: Pick<Finding, 'id'> | undefined): string =>
  JSON.stringify([trial?.name, retries, finding?.id]);

const ordersOf = ({ orders }: AttemptContext, attempt: Attempt): Orders | undefined =>
  orders.get(scheduleOf(attempt)?.race as Race);

async function visitFor(context: AttemptContext, attempt: Attempt, ageing: Ageing): Promise<Raced> {
  const { instance } = context;
  const { learned, trial, retries } = attempt;
  const schedule = scheduleOf(attempt);
  const [first] = trial?.planned ?? [];
  if (first?.kind.isBetween) {
    const apart = await disturb(instance, context.changeLog, first, learned.states.at(-1) ?? []);
    return { ...(await visitUnderFailures(instance, learned, [], retries, ageing.ofNewRows)), ...defined({ apart }) };
  }
  if (trial?.overlap !== undefined) return visitWithOverlap(instance, learned, trial.overlap);
  if (schedule === undefined)
    return visitUnderFailures(instance, learned, trial?.planned ?? [], retries, ageing.ofNewRows);
  const raced = await visitInRace(instance, learned, schedule);
  const isShifted = schedule.race.repeated && answerOf(raced.visit.steps) !== ordersOf(context, attempt)?.setUp;
  return isShifted ? { missed: 'it came at another step of the journey', ...raced } : raced;
}

/** Two that both give up are right, unless what they race for has run out. */
function hasRunOut({ sameStart }: AttemptContext, attempt: Attempt, { played }: Raced): boolean {
  const isRestored = scheduleOf(attempt)?.race.repeated === undefined && sameStart.obstacle === undefined;
  return !isRestored && played?.told.every(hasFailed) === true;
}

const isAsWithoutFaults = ({ finding, compared, suspects }: Assessment): boolean =>
  finding === undefined && compared.with.length + compared.without.length + suspects.length === 0;

export async function makeAttempt(context: AttemptContext, attempt: Attempt): Promise<Outcome> {
  const { instance, changeLog, lasting, oracle } = context;
  const { clock, signal, settler, standIns, ends } = instance.system;
  const { learned, trial, mode, watchMs = 0 } = attempt;
  const from = clock.now();
  const earlierMistakes = standIns.mistakes.length;
  const ageing = ageingOf(context, attempt);
  const { timesheet } = context.recorder;
  let settledEnds = ends.length;
  const injected = await timesheet.during('visit', () => visitFor(context, attempt, ageing));
  const { visit } = injected;
  const wait = settler.beginWait();
  let ageings = 0;
  /** The id of the ending with which it could have been parked. */
  let parkable: string | undefined;
  let seenEnds = ends.length;
  let restartsLeft = restartsMax;
  let isGlance = mode === undefined && !settler.activity.background.pollers.isEmpty;
  for (;;) {
    const use = ends.length > settledEnds ? 'boot' : 'settling';
    isGlance &&= use === 'settling';
    const waiting = { whilePending: ageing.once, pollers: isGlance ? 'fed' : 'all' } as const;
    const unsettled = await timesheet.during(use, () => instance.settle(waiting));
    settledEnds = ends.length;
    // A service that has crashed since the first look may take longer to start than a system may stay at work.
    if (ends.length > seenEnds && restartsLeft-- > 0) wait.markProgress();
    seenEnds = ends.length;
    const takeLook = (): Promise<Reading> => timesheet.during('looking', () => read(context, attempt, visit));
    const { seen: reading, isOverdue, ...waited } = await wait.look(takeLook);
    const busy = unsettled ?? (isOverdue ? settler.activity.ongoing : undefined);
    const { changes, late, check } = reading;
    const seen = seenIn(context, attempt, injected, reading, busy);
    const { finding, compared, suspects } = oracle.assess(seen);
    const mistake =
      standIns.mistakes[earlierMistakes] ?? visit.mistake ?? (check?.is === 'error' ? check.message : undefined);
    const strays = straysIn(oracle, learned, finding);
    const look: Look = {
      mayFeedPollers: isGlance && (ageing.hasAged || !isAsWithoutFaults({ finding, compared, suspects })),
      finding,
      isBusy: busy !== undefined,
      hasMistake: mistake !== undefined,
      isWatched: mode === 'watched' && !context.watched.has(watchKey(attempt, finding)),
      mayHaveLateWork: seen.race === undefined && compared.told !== 'success' && waited.calmMs < learned.pauseMs,
      // Until its usual pause is over, the state may be a passing one.
      mayAge: ageings < ageingsMax && waited.calmMs >= learned.pauseMs,
      isKnownToLast: finding !== undefined && lasting.has(finding.id) && waited.calmMs >= learned.pauseMs,
      mayPark: strays.mayPark && waited.calmMs >= Math.max(parkAfterMs, learned.pauseMs),
      ...waited,
      ...(mode === 'left alone' && { isKnownToLast: false, isHorizonOver: msOf(clock.now() - from) > watchMs }),
    };
    isGlance &&= !look.mayFeedPollers;
    let next = nextStep(look);
    if (next === 'age') {
      ageings += 1;
      next = (await ageing.of(changes)) ? 'look again' : nextStep({ ...look, mayAge: false });
    }
    if (next === 'park') {
      parkable ??= finding?.id;
      if (attempt.mayPark !== true) next = nextStep({ ...look, mayAge: false, mayPark: false });
    }
    if (next === 'wait') {
      if (finding !== undefined && trial !== undefined && waited.calmMs > Math.max(noteAfterMs, learned.pauseMs))
        context.recorder.sight(finding, trial);
      await timesheet.during('horizon', () => wait.pause());
      signal.throwIfAborted();
    } else if (next !== 'look again') {
      if (next === 'lasted' && finding !== undefined) lasting.add(finding.id);
      const times = { beganMs: msOf(from), endedMs: msOf(clock.now()) };
      changeLog.close({ owner: { ...attempt, beganMs: times.beganMs }, changes, ids: visit.ids });
      const subject = { ...visit.subject, alone: { from, to: clock.now() } };
      const assessment = { seen, finding, compared, suspects: [...new Set([...suspects, ...reading.lateSuspects])] };
      const { hasAged } = ageing;
      const idle = finding === undefined &&
        hasRunOut(context, attempt, injected) && { missed: 'neither of the two succeeded' };
      return {
        ...idle,
        ...injected,
        ...assessment,
        ...times,
        mistake,
        changes,
        hasAged,
        wasWatched: next === 'lasted' && look.isHorizonOver && !hasAged,
        isParked: next === 'park',
        parking: parkingOf(strays, parkable, finding),
        mayHaveStirred: strays.mayHaveOthers || reading.lateSuspects.length > 0,
        late,
        subject,
        seams: instance.seams.seen,
      };
    }
  }
}

/** Sets the timestamps of the attempt's new rows back, so that recovery jobs come sooner. */
interface Ageing {
  readonly hasAged: boolean;
  /** Resolves with whether there was anything to age. */
  of(changes: readonly Change[]): Promise<boolean>;
  ofNewRows(): Promise<boolean>;
  /** For a target that tells of its unfinished orders, and so is not quiet before its recovery job has come. */
  once(): Promise<void>;
}

function ageingOf({ instance, changeLog, ages }: AttemptContext, { trial, mode }: Attempt): Ageing {
  const { state, settler, standIns } = instance.system;
  let hasEverAged = false;
  const of = async (changes: readonly Change[]): Promise<boolean> => {
    const hasAged = ages && mode === undefined && (await state.age(changes.filter(({ is }) => is === 'added'))) > 0;
    if (hasAged) settler.activity.markChanged();
    hasEverAged ||= hasAged;
    return hasAged;
  };
  const ofNewRows = async (): Promise<boolean> => of(await changeLog.read());
  let isDue = trial !== undefined;
  return {
    get hasAged() {
      return hasEverAged;
    },
    of,
    ofNewRows,
    async once() {
      if (!isDue || standIns.pendingWork() !== undefined) return;
      isDue = false;
      await ofNewRows();
    },
  };
}

interface Reading extends Pick<Outcome, 'changes' | 'late'> {
  /** Suspected bookkeeping in which earlier trials have changed something since. That disturbs nothing. */
  readonly lateSuspects: readonly string[];
  readonly check: CheckOutcome | undefined;
}

async function read(context: AttemptContext, attempt: Attempt, visit: Visit): Promise<Reading> {
  const changed = await readChanges(context, attempt, visit);
  const isAsked = visit.mistake === undefined && ordersOf(context, attempt)?.hasCheck !== false;
  return { ...changed, check: isAsked ? await context.instance.seams.without(() => visit.check?.()) : undefined };
}

export async function readChanges(
  context: AttemptContext,
  attempt: Attempt,
  visit: Visit,
): Promise<Omit<Reading, 'check'>> {
  const { instance, changeLog, oracle } = context;
  const { masks = context.masks, all = [] } = ordersOf(context, attempt) ?? {};
  const usual = [...attempt.learned.states.flat(), ...all.flatMap(({ effects }) => effects)];
  const changes: Change[] = [];
  const late: LateChange<Attempt>[] = [];
  const lateSuspects: string[] = [];
  for (const change of await changeLog.read(visit.ids)) {
    const owner = changeLog.ownerOf(change);
    const effects = owner === undefined ? [] : masks.effectsOf([change]);
    // A journey may well change what the one before it has left.
    if (owner === undefined || (change.is !== 'added' && effects.some((effect) => isAmong(effect, usual))))
      changes.push(change);
    else if (oracle.withoutSuspects(effects).length > 0) late.push({ change, owner, at: instance.system.clock.now() });
    else lateSuspects.push(...oracle.suspectsIn(effects));
  }
  return { changes, late, lateSuspects };
}

function seenIn(
  context: AttemptContext,
  attempt: Attempt,
  { visit, played }: Raced,
  { changes, check }: Reading,
  busy: Busy | undefined,
): Observation {
  const { instance, rulings } = context;
  const { learned, trial: { planned = [], overlap } = {} } = attempt;
  const race = scheduleOf(attempt)?.race;
  const orders = ordersOf(context, attempt);
  const rolesThat = (ended: Crash['how']): readonly string[] => [
    ...new Set(instance.crashes.flatMap(({ node, how }) => (how === ended ? instance.roleOf(node) : []))),
  ];
  return {
    journey: learned.name,
    steps: visit.steps,
    effects: (orders ?? context).masks.effectsOf(changes),
    ...(race &&
      orders && {
        race: {
          actors: race.actors,
          isRepeat: race.repeated !== undefined,
          told: played?.told ?? [null, null],
          orders: orders.all,
        },
      }),
    ...aboutTables(changes, learned, instance.system.settler.activity.background.polls),
    leftOut: instance.system.state.notCompared?.().map(({ name }) => name) ?? [],
    ...(learned.reads?.suspected.length && { changedByReads: learned.reads.suspected }),
    failedCheck: check?.is === 'failed' ? check.message : undefined,
    busy: busy && (instance.isWhole ? busy : { ...busy, kind: 'node-down' }),
    died: rolesThat('died'),
    crashed: rulings.forbidsCrashes ? rolesThat('crashed') : [],
    forgetful: planned
      .map(killedBy)
      .find((role) => (instance.system.state.survives.get(role ?? '') ?? 'a kill') !== 'a kill'),
    unanswered: unansweredStep(attempt, visit),
    mayRepeatMail:
      instance.crashes.length > 0 || overlap?.counts === 'work again' || leaveSenderInDoubt(planned, learned.seams),
    failedCalls: planned.flatMap(({ kind, seam }) =>
      kind.isBetween ? [] : tableOfCall(seam.to, seam.view?.path ?? ''),
    ),
  };
}

/** A node may take longer to start again, and an outage may last longer, than the customer keeps trying. */
function unansweredStep({ trial, retries }: Attempt, { steps, mayRetry }: Visit): string | undefined {
  const mayOutlastRetries = trial?.planned.some(({ kind }) => kind.isLong ?? kind.failure.name === 'crash-point');
  if (!retries || !mayRetry || mayOutlastRetries) return undefined;
  // GraphQL reports its errors with 200.
  return steps.find(({ outcome, status = 500 }) => outcome === 'no answer' && (status >= 500 || status < 300))?.name;
}
