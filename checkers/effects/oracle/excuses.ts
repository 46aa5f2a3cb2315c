/**
 * The signs by which a breach of a law is in doubt, and so only to review. Each belongs to one of five doubts. An
 * excuse never makes an ending pass. It is printed with the ending, and `overrule` in the accept file takes it away.
 *
 * `npm run docs` writes docs/reference/endings.md from this table.
 */

import { endingKinds } from '../../../core/evidence/exploration.ts';
import { type Effect, isAmong, isBlob, isMasked, isNewRecord, stepInWords } from '../model/index.ts';
import { belongsToOne, hasRole, isMoney, matters, mayStillRun, roleOfColumn } from '../roles/index.ts';
import { isCode, mayBeCode } from './compensation.ts';
import { crowdExcuses } from './crowd-excuses.ts';
import {
  type Breach,
  doubts,
  type Excuse,
  type Facts,
  type Reach,
  type SecondTryFacts,
  type Violation,
} from './facts.ts';
import { isMainWork, isStoredAsFailed } from './money.ts';
import { hasFailed, hasSeveralWrites, hasUnknownAnswer, isAlone } from './serial-orders.ts';
import { lacking } from './summary.ts';
import { movesOnly } from './unawaited.ts';

const [notOver, madeUpFor, noMatter, notPromised, notThis] = doubts;

function isIn(reach: Reach, { kind, isOfRows, isLeftOver }: Breach): boolean {
  if (typeof reach !== 'string') return reach.includes(kind);
  const isAbsence = endingKinds[kind].isAbsence === true || kind === 'lost update' || isLeftOver === true;
  return reach === 'all' || (isOfRows && (reach === 'rows' || isAbsence));
}

export const excusesFor = (breach: Breach, facts: Facts): readonly Excuse[] =>
  excuses.filter(({ reach, applies }) => isIn(reach, breach) && applies(breach, facts));

/** No later work takes back a second row or call. After a race, a service may still notice its mistake. */
const isForGood = ({ isFinal }: Breach, { race }: Facts): boolean => isFinal === true && race === undefined;

/** A customer can also do without a call that moves no money, though a second one may do harm. */
export const isDispensable = ({ effects = [] }: Violation, { missing }: Facts): boolean =>
  effects.every(
    (one) => !(one.isUsed || matters(one)) || (one.kind === 'call' && missing.includes(one) && !isMoney(one)),
  );

/** A violation with `columns` is a lost write, and any other a lost row. */
function isOnTheSide({ effects = [], columns }: Violation, facts: Facts): boolean {
  if (facts.race !== undefined) return false;
  const isAside = (one: Effect): boolean => !isMoney(one) && isAmong(one, facts.onTheSide ?? []);
  // A cursor can't move on to a row that is missing.
  const followers = facts.missing.some(isAside) ? facts.followers : [];
  return effects.every((one) => (columns === undefined ? isAside(one) : movesOnly(one, followers)));
}

/** Any masked value may be a part of its key, except a time, and the `_id` that MongoDB adds by itself. */
const hasOnlyOwnId = (row: Effect): boolean =>
  row.cells.get('id')?.includes('$') === true &&
  [...row.cells.keys()].every(
    (column) => !isMasked(row, column) || column === '_id' || roleOfColumn(row, column) === 'stamp',
  );

/** Ageing would have ended a lock that has a time, but it reaches only the customer's own rows. */
function mayPass({ hasExpiringKey, locks, left }: SecondTryFacts, unaged: readonly string[] = []): boolean {
  if (hasExpiringKey) return true;
  return locks.length > 0
    ? locks.some(({ hasTime, row }) => hasTime && (row.is === 'changed' || unaged.includes(row.table)))
    : left.every((one) => one.kind !== 'mail' && hasRole(one, 'notice'));
}

export const excuses: readonly Excuse[] = [
  {
    id: 'compensation',
    doubt: madeUpFor,
    reach: 'rows',
    because: 'this customer also has an unusual row or call, which may make up for it',
    example: 'The invoice is missing, and there is a refund.',
    applies: ({ mayCompensate = [] }) => mayCompensate.length > 0,
  },
  {
    id: 'waiting-message',
    doubt: notOver,
    reach: 'rows',
    because: "a message or a job still waits, and a clock that the harness can't set may deliver it",
    example: 'The email is missing, and the broker has got no acknowledgement for its message.',
    applies: (breach, facts) =>
      !isForGood(breach, facts) && (facts.isHeld === true || (!facts.isJobStuck && facts.extra.some(mayStillRun))),
  },
  {
    id: 'still-at-work',
    doubt: notOver,
    reach: 'all',
    because: 'the system was still at work',
    example: 'A worker still retries the charge when the wait ends.',
    applies: (breach, facts) =>
      facts.busy === undefined
        ? facts.crowd?.isAtWork === true && isIn('absences', breach)
        : !isForGood(breach, facts) && !breach.isOfAll && breach.kind !== 'stuck',
    summaryOf: ({ summary }, { busy }) => (busy === undefined ? summary : undefined),
  },
  {
    id: 'expiring-hold',
    doubt: notOver,
    reach: ['orphaned'],
    because: 'the hold has a time in the future, at which it may end by itself',
    example: 'The order has failed, and its reservation has `expires_at=+15m`.',
    applies: ({ stays }) =>
      stays !== undefined &&
      hasRole(stays, 'hold') &&
      stays.cells.values().some((value) => /^\+\d+[smhd]$/.test(value)),
  },
  {
    id: 'pending-retry',
    doubt: notOver,
    reach: 'absences',
    because: 'a name suggests that the work will be tried again',
    example: 'The email is missing, and its job has `attempts=1`.',
    applies: (_, { isRetrying }) => isRetrying === true,
  },
  {
    id: 'failed-decline',
    doubt: notThis,
    reach: ['lost', 'doubled', 'torn'],
    because: 'the purchase is complete, and the failure hit the attempt with the declined card',
    example: 'One booking is paid, and that of the declined card stays `pending`.',
    applies: (_, { hasOnlyCopyFailed, extra }) =>
      hasOnlyCopyFailed === true && !extra.some((one) => one.kind === 'call' && isMoney(one)),
  },
  {
    id: 'not-aged',
    doubt: notOver,
    reach: 'absences',
    because: "an unfinished row in SQLite can't be aged, so a job may still recover it",
    example: 'The email is missing, and its row in `outbox` has a `claimed_at`.',
    applies: (_, { race, extra, unaged = [] }) =>
      race === undefined && extra.some(({ is, table }) => is === 'added' && unaged.includes(table)),
  },
  {
    id: 'work-item',
    doubt: noMatter,
    reach: ['lost'],
    because: 'the row may be only a job, by its role or since an idle worker polls its table',
    example: 'The email is sent, and its row in `jobs` stays `running`.',
    applies: ({ effects = [], columns }, { polled = [] }) =>
      columns !== undefined &&
      effects.every((row) => row.is === 'added' && (polled.includes(row.table) || hasRole(row, 'job'))),
  },
  {
    id: 'only-a-stamp',
    doubt: noMatter,
    reach: ['lost'],
    because: 'only a time is missing, or a value that differs in every run',
    example: '`users.last_seen` is not set.',
    applies: ({ effects: [effect] = [], columns }) =>
      effect !== undefined && columns?.every((column) => isMasked(effect, column)) === true,
  },
  {
    id: 'only-a-cursor',
    doubt: noMatter,
    reach: ['lost'],
    because: 'the number may be only a cursor, since no answer waits for it and it caught up with the next customer',
    example: 'The message is stored, and `streams.position` still names the one before it.',
    applies: ({ effects = [], columns }, { cursors }) =>
      columns !== undefined && effects.every((one) => movesOnly(one, cursors)),
  },
  {
    id: 'other-body',
    doubt: notPromised,
    reach: ['lost', 'lost update'],
    because: 'a response said something unusual, which may be a refusal',
    example: 'The status is 200, and the body has `"ok": false`.',
    applies: (_, facts) => (facts.race === undefined ? facts.saysOtherwise === true : hasUnknownAnswer(facts.race)),
  },
  {
    id: 'several-steps',
    doubt: notPromised,
    reach: ['doubled', 'lost', 'lost update'],
    because: 'the loser of a race of several steps rightly keeps its first ones',
    example: 'Both fill a cart, and only one can check out.',
    applies: ({ effects }, { race }) => race !== undefined && effects !== undefined && hasSeveralWrites(race),
  },
  {
    id: 'went-on',
    doubt: notThis,
    reach: ['torn'],
    because: 'the journey went on after a step without an answer, and a later step may write a part of the same',
    example: 'The first record is lost with its collection, and the next read creates that collection.',
    applies: ({ effects }, facts) =>
      effects === undefined &&
      facts.race === undefined &&
      facts.oddStep?.outcome === 'no answer' &&
      stepInWords(facts.oddStep) !== facts.steps.at(-1),
  },
  {
    id: 'unrelated-step',
    doubt: notPromised,
    reach: ['paid for nothing'],
    because: 'the missing work may have nothing to do with the payment',
    example: 'A donation leaves no row, and the next step subscribes to a newsletter.',
    applies: (_, facts) => facts.race === undefined && facts.debt?.isGuessed === true,
    summaryOf: ({ summary }) => summary,
  },
  {
    id: 'only-a-notice',
    doubt: noMatter,
    reach: ['paid for nothing', 'locked out', 'doubled'],
    because: 'by its name it may be only a notification, a session or a query',
    example: 'After a payment, only the thank-you page adds a row to `sessions`.',
    applies: (violation, facts) =>
      facts.race === undefined && facts.again
        ? isDispensable(violation, facts)
        : violation.kind !== 'doubled' && !facts.missing.some(isMainWork),
    summaryOf: ({ summary }, facts) => (facts.race === undefined && facts.debt && !facts.again ? summary : undefined),
  },
  {
    id: 'other-failure',
    doubt: notPromised,
    reach: ['paid for nothing'],
    because: 'by its name the row that has failed may not be the purchase',
    example: 'The card is charged, and a row in `exports` says `failed`.',
    applies: ({ effects = [] }, facts) =>
      facts.race === undefined &&
      !(facts.debt || facts.hasLeft || effects.some(({ table }) => facts.failedCalls?.includes(table))) &&
      !facts.unfamiliar.some((one) => isStoredAsFailed(one) && hasRole(one, 'purchase', 'money')),
  },
  {
    id: 'passing-lock',
    doubt: notOver,
    reach: ['locked out'],
    because: 'what refuses the second try may be a lock that expires, or a token that can be had again',
    example: 'The first try has left only a key in Redis, a used token, or nothing that is compared.',
    applies: (_, facts) => facts.race === undefined && facts.again !== undefined && mayPass(facts.again, facts.unaged),
  },
  {
    id: 'on-the-side',
    doubt: noMatter,
    reach: ['locked out', 'lost'],
    because: 'the row may be only a status, since it is about earlier work and no answer waits for it',
    example: 'The message is stored once, but the presence of its sender is not.',
    applies: isOnTheSide,
  },
  {
    id: 'mail-in-doubt',
    doubt: notPromised,
    reach: ['doubled'],
    because: "its sender can't know whether the first email arrived",
    example: "The server's reply to an email is lost.",
    applies: ({ effects = [] }, { mayRepeatMail, race }) =>
      race === undefined && mayRepeatMail === true && effects[0]?.kind === 'mail',
  },
  {
    id: 'abandoned-try',
    doubt: noMatter,
    reach: ['doubled'],
    because: 'one of the two rows has stayed in an earlier state, and each try may have a row of its own',
    example: 'One row in `payment_attempts` is `succeeded`, and another for the same order stays `started`.',
    applies: ({ effects = [], isLeftOver }, { polled = [] }) =>
      isLeftOver === true && effects.every((row) => polled.includes(row.table) || !hasOnlyOwnId(row)),
  },
  {
    id: 'orphaned-upload',
    doubt: noMatter,
    reach: ['doubled'],
    because: 'a second object or file may be an orphan that no customer sees',
    example: 'An upload is repeated under a new key, and only that key is stored.',
    applies: ({ effects = [] }) => effects.length > 0 && effects.every(isBlob),
  },
  {
    id: 'number-is-code',
    doubt: noMatter,
    reach: ['doubled', 'lost update'],
    because: 'the number may be a code or a position, by its name or because it is small',
    example: '`status` is 2 instead of 1.',
    applies: ({ effects: [effect] = [], columns = [] }, { race }) =>
      effect !== undefined && columns.some((column) => (race ? isCode(effect, column) : mayBeCode(effect, column))),
  },
  {
    id: 'names-nothing',
    doubt: noMatter,
    reach: ['doubled'],
    because: 'by its name the number may be a count or a position, which two may share',
    example: 'Two webhooks have the same `open_issues_count`.',
    applies: ({ effects, columns = [] }) => effects === undefined && !columns.some(belongsToOne),
  },
  {
    id: 'told-apart',
    doubt: notPromised,
    reach: ['doubled'],
    because: 'one of the two got another answer or another row than in any order, so may not have got it',
    example: 'Both bookings name the same slot, and the second is `waiting`.',
    applies: ({ effects: harmed }, { race, extra }) =>
      race !== undefined &&
      harmed === undefined &&
      (race.told.some(hasFailed) ||
        hasUnknownAnswer(race) ||
        extra.some((one) => isNewRecord(one) && !race.orders.some(({ effects }) => isAmong(one, effects)))),
  },
  {
    id: 'route-only-asks',
    doubt: noMatter,
    reach: ['doubled', 'refused but done', 'paid for nothing'],
    because: 'the name of the route suggests a query',
    example: '`POST /tax/estimates` took effect, and the customer was refused.',
    applies: ({ effects, kind }, { race }) =>
      (kind !== 'doubled' || race !== undefined) && effects?.every((one) => hasRole(one, 'query')) === true,
    summaryOf: ({ summary }, { race }) => (race === undefined ? summary : undefined),
  },
  {
    id: 'merged-requests',
    doubt: notPromised,
    reach: ['lost', 'lost update'],
    because: 'a service may merge equal requests that overlap',
    example: 'A double click on "add to cart" adds one item.',
    applies: (_, facts) => facts.race?.isRepeat === true && facts.race.alike.some(isAlone) && lacking(facts).length > 0,
    summaryOf: (_, { failedCheck }) =>
      failedCheck === undefined ? 'the two had the effect of one; one after the other, each has its own' : undefined,
  },
  {
    id: 'volatile-store',
    doubt: notPromised,
    reach: 'all',
    because: 'the store that was killed has persistence disabled',
    example: 'A Redis without `appendonly yes` loses a job.',
    // To lose data doubles nothing, and ends no service.
    applies: ({ kind }, { forgetful }) => forgetful !== undefined && kind !== 'doubled' && kind !== 'crashed',
    summaryOf: ({ summary }, { forgetful }) =>
      `${summary}; but ${forgetful} has persistence disabled (set appendonly yes)`,
  },
  ...crowdExcuses,
];
