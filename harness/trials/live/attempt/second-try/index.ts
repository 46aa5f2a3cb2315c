/**
 * The customer tries again: once a failed step has been judged, its request is sent a second time. See
 * `checkers/effects/oracle/second-try.ts` for what that shows.
 */

import {
  areSameState,
  isRecord,
  matters,
  mayTryAgain,
  type SecondTry,
  withoutPolls,
} from '../../../../../checkers/effects/index.ts';
import { isRead } from '../../../../../core/evidence/steps.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { stepOfCopy } from '../../../../customers/index.ts';
import { type Breakage, rowOf, stampOfKey } from '../../../../learn/index.ts';
import { ageingOf } from '../ageing.ts';
import { brokenSince } from '../invariants.ts';
import { readChanges } from '../look.ts';
import type { Attempt, AttemptContext, Outcome } from '../types.ts';
import { isVoid, type Kept, type KeptRequests, namedBy } from './request.ts';

/** Each connection of a pool may be broken. */
const errorsMax = 4;

/** `reopen` lets the change log count from the beginning of the attempt again. */
export async function tryAgain(
  context: AttemptContext,
  attempt: Attempt,
  first: Outcome,
  requests: KeptRequests,
  reopen: () => void,
): Promise<Outcome> {
  const { instance, changeLog, oracle, source } = context;
  const { visit, finding, seen } = first;
  const steps = withoutPolls(visit.steps);
  const isRefused = first.compared.told === 'another answer';
  const at = steps.findIndex(({ outcome }, step) =>
    isRefused ? outcome === 'refused' && attempt.learned.steps[step]?.outcome === 'ok' : outcome === 'no answer',
  );
  const kept = requests.failedIn(steps[at]?.name ?? '');
  // A check of all customers would not know of the second try.
  if (kept === undefined || source.checksEverything || (first.missed ?? first.mistake) !== undefined) return first;
  const hasGoneOn = steps
    .slice(at + 1)
    .some(({ name, outcome }) => name === steps[at]?.name || (!isRead(name) && outcome !== 'refused'));
  // The journey's own retry tries an expected state.
  if (hasGoneOn || first.hadCompany || !mayTryAgain(seen, first) || (visit.mayRetry && finding === undefined))
    return first;
  const [before = [], after = [], now = []] = [...attempt.learned.states.slice(at, at + 2), seen.effects].map((state) =>
    oracle.withoutSuspects(state).filter(isRecord),
  );
  const names = namedBy(kept.request, before, first.changes, visit.ids);
  const wasDone = areSameState(now.filter(matters), after.filter(matters));
  // It changes nothing, or would only make a second object.
  if (areSameState(before, after) || (wasDone && names === undefined && finding === undefined)) return first;

  reopen();
  const { mistakes } = instance.system.standIns;
  const earlierMistakes = mistakes.length;
  const retry = { ...kept, context, attempt, first, step: { at, ...defined({ names }) } };
  context.secondTry.isUnderWay = true;
  const second = await instance
    .optionally(() => makeRetry(retry, wasDone))
    .finally(() => {
      context.secondTry.isUnderWay = false;
    });
  changeLog.close({ owner: attempt, changes: second.changes, ids: visit.ids });
  // The check is asked again in the end, but it may rightly object to a request that its journey has not sent.
  const { recheck, ...unchecked } = visit;
  const holds = (await instance.seams.without(() => recheck?.()))?.is === 'held';
  const last = mistakes.length > earlierMistakes ? first : second;
  const excuses = last.finding === undefined ? finding?.excuses?.map(({ id }) => id) : undefined;
  return { ...last, ...defined({ excuses }), visit: holds ? visit : unchecked };
}

interface Retry extends Kept {
  readonly context: AttemptContext;
  readonly attempt: Attempt;
  readonly first: Outcome;
  readonly step: Pick<SecondTry, 'at' | 'names'>;
}

/** `wasDone`: the first try had done all its work. */
async function makeRetry(retry: Retry, wasDone: boolean): Promise<Outcome> {
  const { instance, lasting } = retry.context;
  const { settler, signal } = instance.system;
  const failedAt = settler.activity.changedAt;
  let outcome = await send(retry);
  if (outcome.course?.lacksRow && !isKnownToLast(retry, outcome)) {
    // A lease may have to run out first.
    await ageingOf(retry.context, retry.attempt).of(outcome.changes);
    await expireLocks(retry);
    await settler.outlastTimers(failedAt, signal);
    outcome = await send(retry);
    if (outcome.finding !== undefined) lasting.add(`again ${outcome.finding.id}`);
  }
  return outcome.course?.doubled === undefined ? outcome : withControl(retry, outcome, wasDone);
}

/** Ageing moves the times in rows back. A lock that is a key gets the same, if it ends within that time. */
async function expireLocks({ context, attempt, first }: Retry): Promise<void> {
  const { state } = context.instance.system;
  const held = first.changes.filter(({ table }) => first.locks?.some(({ names }) => names.includes(table)));
  if (!context.ages || attempt.mode !== undefined || held.length === 0) return;
  const keys = (await state.expiring?.())?.filter((key) => held.some((one) => rowOf(one) === rowOf(key))) ?? [];
  await state.age(keys.flatMap((key) => stampOfKey(key, Date.now())));
}

function isKnownToLast(retry: Retry, { finding }: Outcome): boolean {
  return retry.attempt.mode === undefined && retry.context.lasting.has(`again ${finding?.id}`);
}

/** Would two clean clicks double it as well? A third try follows one that has succeeded, and so shows that. */
async function withControl(retry: Retry, second: Outcome, wasDone: boolean): Promise<Outcome> {
  const { recorder, rulings } = retry.context;
  const again = second.seen.secondTry as SecondTry;
  // Without a key, the second try was such a click already. A third might only be refused for lack of funds.
  const third = wasDone && again.names !== 'a key' ? undefined : await send(retry);
  const isGuarded =
    again.told.outcome === 'ok' &&
    third?.seen.secondTry?.told.status !== 429 &&
    third?.course?.doubled === second.course?.doubled;
  const name = `${again.told.name} repeated`;
  if (!isGuarded && again.names !== undefined && second.late.length === 0 && !rulings.isIgnored(name))
    recorder.ask([
      {
        name,
        text: `if a customer sends ${again.told.name} again, ${second.course?.doubled}; if that step may be repeated, ignore "${name}"; if not, it lacks a guard`,
      },
    ]);
  return { ...judged(retry, second, { ...again, isGuarded }), changes: (third ?? second).changes };
}

async function send(retry: Retry): Promise<Outcome> {
  const { request, deliver } = retry;
  const { steps, seams } = retry.attempt.learned;
  const name = steps[retry.step.at]?.name ?? '';
  const usual = seams.find((seam) => seam.from === clients && seam.name === name)?.record;
  for (let errors = 1; ; errors += 1) {
    const got = await deliver();
    const told = stepOfCopy(name, got);
    const outcome = await settled(retry, {
      ...retry.step,
      told,
      ...(isVoid(request, got, usual) && { isVoid: true }),
    });
    const hasChanged = !areSameState(outcome.seen.secondTry?.effects ?? [], retry.first.seen.effects);
    if ((told.status ?? 0) < 500 || !outcome.course?.lacksRow || hasChanged || errors === errorsMax) return outcome;
  }
}

async function settled(retry: Retry, sent: Omit<SecondTry, 'effects'>): Promise<Outcome> {
  const { instance, masks, oracle } = retry.context;
  const { settler, clock } = instance.system;
  const { pauseMs, steps } = retry.attempt.learned;
  const { first } = retry;
  settler.activity.markChanged();
  for (const wait = settler.beginWait(); ; await wait.pause()) {
    const busy = await instance.settle({ pollers: 'fed' });
    const look = await wait.look(() => readChanges(retry.context, retry.attempt, first.visit));
    const { changes, late } = look.seen;
    const now = { ...first, changes, late, endedMs: msOf(clock.now()) };
    const restless = { ...first.seen, busy: busy ?? (look.isOverdue ? settler.activity.ongoing : undefined) };
    if (busy !== undefined || look.isOverdue) return { ...now, ...oracle.assess(restless), seen: restless };
    const broken = await brokenSince(retry.context, retry.context.changeLog.before, first.visit.ids);
    const outcome = judged(retry, now, { ...sent, effects: masks.effectsOf(changes) }, broken);
    const isAccepted = sent.told.outcome === 'ok';
    const isFinal = outcome.course?.isComplete === true && sent.at === steps.length - 1;
    // What has been accepted may be done by a job, which the next trial must not be blamed for.
    const mayCome = outcome.course?.isComplete !== true && outcome.course?.doubled === undefined;
    const limitMs = mayCome && !isKnownToLast(retry, outcome) ? settler.horizonMs : pauseMs;
    if (!look.isTorn && (isFinal || !isAccepted || look.calmMs >= limitMs)) {
      if (isAccepted && mayCome && !outcome.course?.lacksRow) retry.context.lasting.add(`again ${outcome.finding?.id}`);
      return outcome;
    }
  }
}

function judged({ context, first }: Retry, outcome: Outcome, secondTry: SecondTry, broken?: Breakage): Outcome {
  const { oracle, instance } = context;
  const seen = { ...first.seen, ...broken, secondTry };
  const { finding, course, completed, suspects } = oracle.assess(seen);
  const isNews = finding !== undefined && finding.id !== first.finding?.id;
  const alone = first.subject.alone && { ...first.subject.alone, to: instance.system.clock.now() };
  return {
    ...outcome,
    seen,
    finding,
    course,
    completed,
    findingInStores: finding && first.findingInStores,
    suspects: [...new Set([...first.lateSuspects, ...suspects])],
    subject: isNews && alone ? { ...first.subject, alone } : first.subject,
  };
}
