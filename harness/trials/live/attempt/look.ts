/** One look at the state during an attempt, as the oracle takes it. */

import { type Change, isAmong, lineOf, minus, type Observation, tablesOf } from '../../../../checkers/effects/index.ts';
import type { CheckOutcome } from '../../../../core/evidence/journeys.ts';
import type { Busy } from '../../../../core/evidence/steps.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { Visit } from '../../../customers/index.ts';
import {
  aboutTables,
  type Breakage,
  type Crash,
  failedCallsOf,
  keysThatStay,
  killedBy,
  type LateChange,
  type Learned,
  rowsInsertedBy,
} from '../../../learn/index.ts';
import { isSentTwice, leaveSenderInDoubt, type PlannedFailure } from '../../../plan/index.ts';
import { withoutErrorLogs } from './error-logs.ts';
import type { Injected } from './inject.ts';
import { brokenSince, withCheck } from './invariants.ts';
import { sameNumbersIn } from './races/numbers.ts';
import { type Attempt, type AttemptContext, type Outcome, ordersOf, scheduleOf } from './types.ts';

export interface Reading extends Pick<Outcome, 'changes' | 'late' | 'lateSuspects'> {
  readonly check: CheckOutcome | undefined;
  readonly broken?: Breakage | undefined;
}

export async function read(context: AttemptContext, attempt: Attempt, visit: Visit): Promise<Reading> {
  const changed = await readChanges(context, attempt, visit);
  const isAsked = visit.mistake === undefined && ordersOf(context, attempt)?.hasCheck !== false;
  const broken =
    visit.mistake === undefined ? await brokenSince(context, context.changeLog.before, visit.ids) : undefined;
  return {
    ...changed,
    broken,
    check: isAsked ? await context.instance.seams.without(() => visit.check?.()) : undefined,
  };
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
    // An exploration has races, in which an old value that comes back is a stale cache.
    if (context.load && changeLog.noise.isRefill(change)) continue;
    // In a second try, its own rows have an owner already.
    const owner = [changeLog.ownerOf(change)].find((one) => one !== attempt);
    const effects = owner === undefined ? [] : masks.effectsOf([change]);
    // A journey may well change what the one before it has left.
    if (owner === undefined || (change.is !== 'added' && effects.some((effect) => isAmong(effect, usual))))
      changes.push(change);
    else if (oracle.withoutSuspects(effects).length > 0) late.push({ change, owner, at: instance.system.clock.now() });
    else lateSuspects.push(...oracle.suspectsIn(effects));
  }
  return { changes: withoutErrorLogs(context, attempt, changes), late, lateSuspects };
}

/** What the oracle must know of any customer of this journey who has made these changes. */
export function circumstancesOf(
  { instance, changeLog, masks, source, load }: AttemptContext,
  learned: Learned,
  changes: readonly Change[],
): Omit<Observation, 'steps' | 'effects'> {
  const { state, settler } = instance.system;
  const { durations, cursors } = changeLog.noise;
  // A delayed message that only a fault causes is a retry. It is waited for, and what it then does is compared.
  const retries = state.delayedTopics?.difference(new Set(tablesOf(learned.states.flat())));
  const bookkeeping = new Set([...changeLog.noise.bookkeeping, ...(retries ?? [])]);
  const { followers } = masks.references;
  const webhooks = learned.seams.filter(({ from }) => from !== clients && instance.nodesOf(from) === 0).length;
  return {
    journey: learned.name,
    suite: source.suite?.name,
    ...aboutTables(changes, learned, settler.activity.background.polls),
    leftOut: state.notCompared?.().map(({ name }) => name) ?? [],
    unmasked: masks.unmaskedIn(learned.states.flat()),
    ...(learned.reads?.suspected.length && { changedByReads: learned.reads.suspected }),
    ...(durations.size > 0 && { durations: [...durations] }),
    ...(bookkeeping.size > 0 && { bookkeeping: [...bookkeeping] }),
    ...(followers.length > 0 && { followers, cursors: followers.filter((name) => cursors.has(name)) }),
    ...(learned.repeats && { repeats: learned.repeats.usual.map(lineOf) }),
    ...(webhooks > 0 && { webhooks }),
    ...(load && { judgedBy: load.judgedBy(learned) }),
    unaged: state.sqlite?.tablesWithTimes().filter((name) => changes.some(({ table }) => table === name)),
  };
}

/** A command that fails without faults too says nothing by failing. */
export const failedTestOf = (
  { failedExit }: Learned,
  visit: { readonly failedTest?: string | undefined },
): string | undefined => (failedExit === undefined ? visit.failedTest : undefined);

export function seenIn(
  context: AttemptContext,
  attempt: Attempt,
  { visit, played, overwritten, takeover, deadLetters, hasOutlastedPolls, stoppedJob }: Injected,
  { changes, check, broken }: Reading,
  busy: Busy | undefined,
): Observation {
  const { instance, rulings } = context;
  const { learned, trial: { planned = [] } = {} } = attempt;
  const race = scheduleOf(attempt)?.race;
  const orders = ordersOf(context, attempt);
  const rolesThat = (ended: Crash['how']): readonly string[] => [
    ...new Set(instance.crashes.flatMap(({ node, how }) => (how === ended ? instance.roleOf(node) : []))),
  ];
  const { drift } = context.changeLog.noise;
  const effects = minus((orders ?? context).masks.effectsOf(changes), drift.get(learned.name) ?? []);
  const unheard = planned.flatMap((failure) => (isUnheard(failure) ? rowsInsertedBy(failure.seam, learned) : []));
  const staying = race ? [] : keysThatStay(learned, { steps: visit.steps, changes, effects }, context.changeLog.latest);
  return {
    ...circumstancesOf(context, learned, changes),
    steps: visit.steps,
    failedTest: hasOutlastedPolls ? undefined : failedTestOf(learned, visit),
    effects: [...effects, ...staying],
    ...(race &&
      orders && {
        race: {
          actors: race.actors,
          isRepeat: isSentTwice(race),
          told: played?.told ?? [null, null],
          orders: orders.all,
        },
      }),
    ...(orders?.numbered.size && { sameNumbers: sameNumbersIn(changes, orders.numbered) }),
    ...(overwritten && { overwritten }),
    ...(stoppedJob && { stoppedJob }),
    ...(deadLetters && { deadLetters }),
    ...(takeover && context.load && { isOfTakeover: true }),
    ...(takeover?.hasOutwaitedPause && context.load && { hasOutwaitedPause: true }),
    ...withCheck(check, broken),
    busy: busy && (instance.isWhole ? busy : { ...busy, kind: 'node-down' }),
    died: [...rolesThat('died'), ...instance.lifeless],
    ...(instance.lifeless.length > 0 && { hasNoExit: true }),
    crashed: rulings.forbidsCrashes ? rolesThat('crashed') : [],
    forgetful: planned
      .map(killedBy)
      .find((role) => (instance.system.state.survives.get(role ?? '') ?? 'a kill') !== 'a kill'),
    ...(planned[0]?.kind.name === 'leave' && { hasLeft: true }),
    unanswered: unansweredStep(attempt, visit),
    mayRepeatMail: mayRepeatMail(context, attempt),
    failedCalls: failedCallsOf(planned, instance.system.standIns.calls),
    ...(unheard.length > 0 && { unheard }),
    ...(attempt.trial?.compensations && { compensations: attempt.trial.compensations }),
  };
}

/** The callee has done its work, and a service that has called it doesn't know that. */
const isUnheard = ({ kind: { failure }, seam }: PlannedFailure): boolean =>
  seam.from !== clients &&
  seam.view?.protocol?.startsWith('http') === true &&
  (failure.name === 'lost-response' || (failure.name === 'error' && [502, 504].includes(failure.status ?? 0)));

function mayRepeatMail({ instance }: AttemptContext, { learned, trial }: Attempt): boolean {
  const { planned = [], overlap } = trial ?? {};
  const crashed = instance.crashes.map(({ node }) => instance.roleOf(node));
  // In a race nothing fails, so only a sender that has given up waiting doesn't know what it has done.
  // The same holds for a request that is only late: if its response arrives, its sender knows.
  const isOnlySlow = planned.length > 0 && planned.every(({ kind }) => kind.failure.name === 'hold');
  if (isOnlySlow || (overlap !== undefined && overlap.counts !== 'work again'))
    return crashed.length > 0 || instance.seams.seen.some(({ record }) => record?.outcome !== 'completed');
  const ended = [...crashed, ...planned.flatMap((failure) => endedBy(failure))];
  return leaveSenderInDoubt(planned, learned.seams, instance.system.standIns.calls, ended);
}

const endedBy = ({ kind: { failure }, seam }: PlannedFailure): readonly string[] =>
  failure.name === 'crash-point' ? [failure.node === 'caller' ? seam.from : seam.to] : [];

/** A node may take longer to start again, and an outage may last longer, than the customer keeps trying. */
function unansweredStep({ trial, retries }: Attempt, { steps, mayRetry }: Visit): string | undefined {
  const mayOutlastRetries = trial?.planned.some(
    ({ kind }) => kind.isLong ?? ['crash-point', 'pause-leader'].includes(kind.failure.name),
  );
  if (!retries || !mayRetry || mayOutlastRetries) return undefined;
  // GraphQL reports its errors with 200.
  return steps.find(({ outcome, status = 500 }) => outcome === 'no answer' && (status >= 500 || status < 300))?.name;
}
