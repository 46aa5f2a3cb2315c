/**
 * Trials share one instance, and one that breaks it would make every later ending wrong. So trials are *suspects* until
 * a customer is served as usual. Mostly the next trial that passes shows that. If none does, a *probe* is sent: a
 * customer without faults. If that fails too, the system is reset, and each suspect is made again alone.
 */

import { isOpen, keptLocksIn } from '../../../../checkers/effects/index.ts';
import { wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Learned } from '../../../learn/index.ts';
import { endsNode } from '../../../plan/index.ts';
import { noteAfterMs } from '../../../runs/index.ts';
import { likelyOutagesIn, standingIn } from '../../verdict/index.ts';
import { type Outcome, seeTimers, type Task, type TrialAttempt } from '../attempt/index.ts';
import { claimOfOutage } from '../record/index.ts';
import { learnTokens } from './bookkeeping.ts';
import { controlled, customersToMendPools } from './controls.ts';
import { isDisturbed, isKnownOutage, keep, resetAfter } from './keep.ts';
import type { Lane } from './lane.ts';
import { withoutFaults } from './noise-controls.ts';

/** So many endings in a row may wait for a trial that passes. If the system is broken, all are made again. */
const unprobedMax = 4;

export const isServed = ({ compared, finding }: Outcome): boolean => compared.told === 'success' && !isOpen(finding);

/** Makes an attempt, and records its ending. `mayRepeat`: another will follow if late work has disturbed this one. */
export async function* makeAmongSuspects(lane: Lane, attempt: TrialAttempt, mayRepeat: boolean): Task<Outcome> {
  const { instances, recorder } = lane;
  const { canReset } = instances.options;
  yield* probeBefore(lane, attempt);
  const outcome = yield* controlled(lane, attempt);
  const isProbed = needsProbe(lane, attempt, outcome) && !instances.needsResetAfter(outcome);
  const isHasty = isProbed && likelyOutagesIn(recorder.log).some(({ trial }) => trial.name === attempt.trial.name);
  const stuck = isProbed
    ? yield* probe(lane, attempt.learned, outcome, { isHasty, trial: attempt.trial.name })
    : undefined;
  // The run that has recorded it has shown that this trial causes it alone.
  if (stuck && isKnownOutage(lane, stuck.finding, attempt.trial.name) && !lane.suspects.some((one) => one.unprobed))
    return yield* keep(lane, attempt, stuck);
  // After a reset, no probe could tell any more whether a suspect had broken the system.
  const losesSuspects = instances.needsResetAfter(outcome) && lane.suspects.some(({ unprobed }) => unprobed);
  if (canReset && (stuck !== undefined || losesSuspects)) {
    yield* findCulprit(lane, attempt);
    return yield* makeAndProbe(lane, attempt, isHasty);
  }
  if (stuck !== undefined) {
    const names = [...new Set([lane.suspects.at(-1)?.attempt.trial.name ?? [], attempt.trial.name].flat())];
    recorder.doubt(`after ${names.join(' or ')}, ${stuck.laterDifference ?? stuck.finding?.summary}`, names);
    return yield* keep(lane, attempt, stuck);
  }
  const earlier = isProbed || isServed(outcome) ? [] : lane.suspects;
  lane.suspects = [...earlier, { attempt, ...(!isProbed && isOpen(outcome.finding) && { unprobed: outcome }) }];
  yield* mayRepeat && isDisturbed(outcome) ? resetAfter(lane, attempt, outcome) : keep(lane, attempt, outcome);
  return outcome;
}

/** The same with a probe in any case, so that the ending is certainly this attempt's. */
export async function* makeAndProbe(lane: Lane, attempt: TrialAttempt, isHasty = false): Task<Outcome> {
  const first = yield* controlled(lane, { ...attempt, purpose: 'repetition' });
  const stuck = lane.instances.needsResetAfter(first)
    ? undefined
    : yield* probe(lane, attempt.learned, first, { isHasty });
  if (stuck?.laterDifference !== undefined)
    lane.recorder.doubt(
      `after ${attempt.trial.name}, ${stuck.laterDifference}; if that comes without a fault too, ignore it in the accept file`,
      [attempt.trial.name],
    );
  return yield* keep(lane, attempt, stuck ?? first);
}

/** Probes first if this attempt could hide the damage: it restarts a node, or is of another journey. */
async function* probeBefore(lane: Lane, { learned, trial }: TrialAttempt): Task {
  const isOfSameJourney = lane.suspects.findLast((one) => one.unprobed)?.attempt.learned === learned;
  if (!isOfSameJourney || trial.planned.some(({ kind }) => endsNode(kind) || kind.isUnaimed))
    yield* probeUnprobed(lane);
}

/** Returns whether one of them has broken the system. Its ending is another then. */
export async function* probeUnprobed(lane: Lane): Task<boolean> {
  const { attempt, unprobed } = lane.suspects.findLast((one) => one.unprobed) ?? {};
  if (attempt === undefined || unprobed === undefined || !lane.instances.options.canReset) return false;
  const isBroken = (yield* probe(lane, attempt.learned, unprobed)) !== undefined;
  if (isBroken) yield* findCulprit(lane);
  else lane.suspects = [];
  return isBroken;
}

/** Each of these journeys runs once more without faults. */
export async function* probeSuspects(lane: Lane, journeys: readonly Learned[]): Task {
  for (const learned of journeys) {
    const outcome = yield* withoutFaults(lane, learned, 'probe');
    const isUsual = outcome.compared.told === 'success' && outcome.finding === undefined;
    if (isUsual || (yield* probe(lane, learned, outcome)) === undefined) continue;
    if (!(yield* findCulprit(lane)))
      lane.recorder.doubt(`after the last trial, ${learned.name} no longer worked without faults`, 'any trial');
  }
}

function needsProbe(lane: Lane, { trial }: TrialAttempt, outcome: Outcome): boolean {
  const { missed, finding, compared } = outcome;
  if (missed !== undefined || (compared.told !== 'success' && trial.planned.some(({ kind }) => kind.isUnaimed)))
    return true;
  // Otherwise its outage would be met by a later trial, and each suspect made again.
  if (lane.options.isKnownAt?.(trial.name)) return true;
  // A lock that did this customer no harm may block all later ones.
  if (!isOpen(finding)) return keptLocksIn(outcome).length > 0;
  const isNew = !standingIn(lane.recorder.log).some(({ ending }) => ending.id === finding.id);
  const { canReset } = lane.instances.options;
  const waiting = lane.suspects.filter(({ unprobed }) => unprobed !== undefined).length;
  // A finding is confirmed next. And without a reset, nothing can be made again.
  return (isNew && (wouldBeInvalid(finding) || !canReset)) || waiting >= (canReset ? unprobedMax : 1);
}

export interface Patience {
  /** A fault on the same link has caused an outage, which has been waited out. */
  readonly isHasty?: boolean;
  /** A run waits out an outage that is known for this trial only once, to see whether it is still there. */
  readonly trial?: string;
  /** The fault itself has waited for the system to recover, in vain. */
  readonly isWaitedOut?: boolean;
}

/** Returns `undefined` if the next customer is served as usual, and otherwise `before` with that as its ending. */
export async function* probe(
  lane: Lane,
  learned: Learned,
  before: Outcome,
  { isHasty = false, trial = '', isWaitedOut = false }: Patience = {},
): Task<Outcome | undefined> {
  const context = await lane.instances.open();
  const { instance, oracle, recorder, outwaited } = context;
  const { clock, signal, settler } = instance.system;
  // Each step may have to be compiled.
  const compileMs = instance.isColdFor(learned.name) ? learned.steps.length * instance.compilation.patienceMs : 0;
  const patienceMs = Math.max(settler.horizonMs, isHasty ? 0 : (lane.load?.recoverWithinMs ?? 0));
  const beganAt = clock.now();
  const waitedMs = (): number => msOf(clock.now() - beganAt);
  let last = yield* withoutFaults(lane, learned, 'probe');
  if (lane.load && (await learnTokens(lane, learned, last))) last = yield* withoutFaults(lane, learned, 'probe');
  const outageBy = ({ finding, compared }: Outcome): Outcome['finding'] =>
    oracle.assess({ ...before.seen, laterCustomers: finding?.summary ?? compared.steps.at(-1) ?? 'no answer' }).finding;
  const isOld = (outage: Outcome['finding']): boolean =>
    isKnownOutage(lane, outage, trial) && (isWaitedOut || isWaitedOutInAnyLane(lane, outage?.id ?? ''));
  // A circuit breaker may stay open for a minute. An outage that has outlasted such timers once needn't do so again.
  const timersMs = isServed(last) || isHasty || isWaitedOut ? 0 : await seeTimers(context);
  const lasting = (): string => `lasting ${outageBy(last)?.summary}`;
  const isInTime = (): boolean =>
    waitedMs() <= compileMs + Math.max(patienceMs, outwaited.has(lasting()) || mayDrift(lane, last) ? 0 : timersMs);
  let isLong = false;
  for (
    let made = 1;
    !isServed(last) && (made < customersToMendPools || (isInTime() && !isOld(outageBy(last))));
    made += 1
  ) {
    const text = `customers are not served after a fault; waiting for the system to recover`;
    isLong ||= made > customersToMendPools && waitedMs() > noteAfterMs && !mayDrift(lane, last);
    if (isLong) recorder.announce({ name: text, text });
    await clock.sleep(Math.min(100 * made, 2000), signal);
    last = yield* withoutFaults(lane, learned, 'probe');
  }
  if (isLong && isServed(last))
    recorder.notice(
      `after a fault, customers were not served for ${(waitedMs() / 1000).toFixed(1)} s, until the system recovered`,
    );
  if (isServed(last)) return undefined;
  if (waitedMs() > timersMs && !isHasty) outwaited.add(lasting());
  if (mayDrift(lane, last))
    return { ...before, laterDifference: `later customers are served, but ${last.finding?.summary}` };
  // A race in which neither succeeds has been played all the same.
  const { missed: _, ...played } = before;
  const outage = outageBy(last);
  if (isKnownOutage(lane, outage, trial)) lane.options.claim?.(claimOfOutage(outage?.id ?? ''));
  return { ...(before.seen.race?.told.includes(null) === false ? played : before), finding: outage };
}

/** A state may also drift with the number of customers, so what is no harm in a trial is none in a probe. */
function mayDrift({ load }: Lane, { finding, compared }: Outcome): boolean {
  // But work that still fails for customers without faults is an outage, even if it is tried again.
  const isFailing = load !== undefined && finding?.excuses?.some(({ id }) => id === 'pending-retry');
  return (
    compared.told === 'success' && finding?.kind === 'review' && !finding.ruling && !finding.seen.busy && !isFailing
  );
}

const isWaitedOutInAnyLane = ({ recorder, options }: Lane, id: string): boolean =>
  standingIn(recorder.log).some(({ ending }) => ending.id === id) || options.isTaken?.(claimOfOutage(id)) === true;

/** The system no longer serves customers. Returns whether one of the suspects has an ending when it is made alone. */
export async function* findCulprit(lane: Lane, except?: TrialAttempt): Task<boolean> {
  // An ending may be the work of the attempt before it.
  const others = lane.suspects.filter(({ attempt, unprobed }, at, all) => {
    const next = all[at + 1];
    return unprobed !== undefined || (next ? next.unprobed !== undefined : attempt.trial !== except?.trial);
  });
  yield 'reset';
  let isFound = false;
  for (const { attempt, unprobed } of others) {
    const again = yield* makeAndProbe(lane, attempt);
    if (unprobed !== undefined && (again.missed ?? again.mistake) === undefined)
      lane.recorder.add({ is: 'withdrawn', attempts: [unprobed.number] });
    isFound ||= again.finding !== undefined;
  }
  return isFound;
}
