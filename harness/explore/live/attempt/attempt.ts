import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { noteAfterMs, parkAfterMs } from '../../../run/index.ts';
import { type Assessment, answerOf, hasFailed } from '../../logic/index.ts';
import { type Ageing, ageingOf } from './ageing.ts';
import { disturb } from './between.ts';
import { visitUnderFailures } from './inject.ts';
import { visitWithLag } from './lag.ts';
import { type Reading, read, seenIn } from './look.ts';
import { type Look, nextStep } from './next-step.ts';
import { visitWithOverlap } from './races/overlap.ts';
import { type Raced, visitInRace } from './races/visit.ts';
import { parkingOf, straysIn } from './strays.ts';
import { type Attempt, type AttemptContext, type Outcome, ordersOf, scheduleOf, watchKey } from './types.ts';

/** Recovery may go through several states, each with a timer of its own. */
const ageingsMax = 3;
/** A service that ends more often in one trial is in a crash loop. */
const restartsMax = 3;

async function visitFor(context: AttemptContext, attempt: Attempt, ageing: Ageing): Promise<Raced> {
  const { instance } = context;
  const { learned, trial, retries } = attempt;
  const schedule = scheduleOf(attempt);
  const [first] = trial?.planned ?? [];
  if (first?.kind.failure.name === 'lag') return visitWithLag(instance, learned, first.seam.to, retries);
  if (first?.kind.isUnaimed) {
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
      if (
        finding !== undefined &&
        trial !== undefined &&
        !attempt.isUnjudged &&
        waited.calmMs > Math.max(noteAfterMs, learned.pauseMs)
      )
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
