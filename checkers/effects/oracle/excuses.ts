/**
 * Every guess by which a broken promise is only to review. An excuse never makes an ending allowed. It is printed with
 * the ending, and `overrule` in the accept file takes it away.
 *
 * `npm run docs` writes docs/reference/endings.md from this table.
 */

import { type Effect, isAmong, isBlob, isMasked, isNewRecord, isWaiting, stepInWords } from '../model/index.ts';
import {
  matters,
  namesAppointment,
  namesMoment,
  namesNotice,
  namesNumber,
  namesPurchase,
  namesQuery,
  namesState,
} from '../policy/index.ts';
import { mayBeCode } from './compensation.ts';
import { crowdExcuses } from './crowd-excuses.ts';
import type { Excuse, Facts, Violation } from './facts.ts';
import { isMainWork, isStoredAsFailed } from './payments.ts';
import { rules } from './rules.ts';
import { hasFailed, hasSeveralWrites, hasUnknownAnswer, isAlone } from './serial-orders.ts';
import { isMoney } from './summary.ts';
import { movesOnly } from './unawaited.ts';

const ofRaces = ['two-winners', 'surplus-row', 'lost-row', 'lost-update', 'stale-key'];
const ofCustomers = ['paid-for-nothing', 'orphaned-money', 'locked-out'];
const ofStoppedWork = [...ofCustomers, 'unfinished-copy', 'lost-row', 'lost-write', 'lost-update', 'torn-transaction'];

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
  [...row.cells.keys()].every((column) => !isMasked(row, column) || column === '_id' || namesMoment(column));

/** The first that applies decides whether later rules are asked. */
export const excuses: readonly Excuse[] = [
  {
    id: 'compensation',
    rules: [
      ...ofRaces,
      ...ofCustomers,
      'doubled-by-retry',
      'lost-write',
      'doubled-step',
      'refused-but-done',
      'torn-transaction',
    ],
    because: 'a row or a call for this customer that no allowed ending has may make up for it',
    example: 'The invoice is missing, and there is a refund.',
    applies: ({ mayCompensate = [] }) => mayCompensate.length > 0,
  },
  {
    id: 'waiting-message',
    rules: [...ofRaces, ...ofCustomers, 'unfinished-copy', 'lost-write', 'doubled-step', 'torn-transaction'],
    because: "a message or a job still waits, and a clock that the harness can't set may deliver it",
    example: 'The email is missing, and the broker has got no acknowledgement for its message.',
    applies: (_, { extra, isJobStuck, isHeld }) => isHeld === true || (!isJobStuck && extra.some(isWaiting)),
  },
  {
    id: 'pending-retry',
    rules: ofStoppedWork,
    because: 'a name suggests that the work will be tried again',
    example: 'The email is missing, and its job has `attempts=1`.',
    applies: (_, { isRetrying }) => isRetrying === true,
  },
  {
    id: 'failed-decline',
    rules: ['lost-row', 'lost-write', 'doubled-row', 'unfinished-copy', 'doubled-step', 'torn-transaction'],
    because: 'the purchase is complete, and the failure hit the attempt with the declined card',
    example: 'One booking is paid, and that of the declined card stays `pending`.',
    applies: (_, { hasOnlyCopyFailed, extra }) =>
      hasOnlyCopyFailed === true && !extra.some((one) => one.kind === 'call' && isMoney(one)),
  },
  {
    id: 'not-aged',
    rules: ofStoppedWork,
    because: "an unfinished row in SQLite can't be aged, so a job may still recover it",
    example: 'The email is missing, and its row in `outbox` has a `claimed_at`.',
    applies: (_, { race, extra, unaged = [] }) =>
      race === undefined && extra.some(({ is, table }) => is === 'added' && unaged.includes(table)),
  },
  {
    id: 'work-item',
    rules: ['lost-write'],
    because: 'the row may be only a job, since an idle worker polls its table',
    example: 'The email is sent, and its row in `jobs` stays `running`.',
    applies: ({ effects = [] }, { polled = [] }) =>
      effects.every(({ is, table }) => is === 'added' && polled.includes(table)),
  },
  {
    id: 'only-a-stamp',
    rules: ['lost-write'],
    because: 'only a time is missing, or a value that differs in every run',
    example: '`users.last_seen` is not set.',
    applies: ({ effects: [effect] = [], columns = [] }) =>
      effect !== undefined && columns.every((column) => isMasked(effect, column)),
  },
  {
    id: 'only-a-cursor',
    rules: ['lost-write'],
    because: 'the number may be only a cursor, since no answer waits for it and it caught up with the next customer',
    example: 'The message is stored, and `streams.position` still names the one before it.',
    applies: ({ effects = [] }, { cursors }) => effects.every((one) => movesOnly(one, cursors)),
  },
  {
    id: 'other-body',
    rules: ['lost-row', 'lost-write', 'lost-update'],
    because: 'a response said something unusual, which may be a refusal',
    example: 'The status is 200, and the body has `"ok": false`.',
    applies: (_, facts) => (facts.race === undefined ? facts.saysOtherwise === true : hasUnknownAnswer(facts.race)),
  },
  {
    id: 'several-steps',
    rules: ['surplus-row', 'lost-row', 'lost-update', 'doubled-step'],
    because: 'the loser of a race of several steps rightly keeps its first ones',
    example: 'Both fill a cart, and only one can check out.',
    applies: (_, { race }) => race !== undefined && hasSeveralWrites(race),
  },
  {
    id: 'went-on',
    rules: ['torn-transaction'],
    because: 'the journey went on after a step without an answer, and a later step may write a part of the same',
    example: 'The first record is lost with its collection, and the next read creates that collection.',
    applies: (_, facts) =>
      facts.race === undefined &&
      facts.oddStep?.outcome === 'no answer' &&
      stepInWords(facts.oddStep) !== facts.steps.at(-1),
  },
  {
    id: 'unrelated-step',
    rules: ['paid-for-nothing'],
    because: 'the missing work may have nothing to do with the payment',
    example: 'A donation leaves no row, and the next step subscribes to a newsletter.',
    applies: (_, facts) => facts.race === undefined && facts.debt?.isGuessed === true,
    summaryOf: ({ summary }) => summary,
  },
  {
    id: 'only-a-notice',
    rules: ['paid-for-nothing', 'locked-out', 'doubled-by-retry'],
    because: 'by its name it may be only a notification, a session or a query',
    example: 'After a payment, only the thank-you page adds a row to `sessions`.',
    applies: (violation, facts) =>
      facts.race === undefined && facts.again ? isDispensable(violation, facts) : !facts.missing.some(isMainWork),
    summaryOf: ({ summary }, facts) => (facts.race === undefined && facts.debt && !facts.again ? summary : undefined),
  },
  {
    id: 'other-failure',
    rules: ['paid-for-nothing'],
    because: 'by its name the row that has failed may not be the purchase',
    example: 'The card is charged, and a row in `exports` says `failed`.',
    applies: ({ effects = [] }, facts) =>
      facts.race === undefined &&
      !(facts.debt || facts.hasLeft || effects.some(({ table }) => facts.failedCalls?.includes(table))) &&
      !facts.unfamiliar.some((one) => isStoredAsFailed(one) && namesPurchase(one.table)),
  },
  {
    id: 'passing-lock',
    rules: ['locked-out'],
    because: 'what refuses the second try may be a lock that expires, or a token that can be had again',
    example: 'The first try has left only a key in Redis, a used token, or nothing that is compared.',
    applies: (_, facts) =>
      facts.race === undefined &&
      (facts.again?.hasExpiringKey === true || facts.again?.left.every(({ table }) => namesNotice(table)) === true),
  },
  {
    id: 'on-the-side',
    rules: ['locked-out', 'lost-row', 'lost-write'],
    because: 'the row may be only a status, since it is about earlier work and no answer waits for it',
    example: 'The message is stored once, but the presence of its sender is not.',
    applies: isOnTheSide,
  },
  {
    id: 'mail-in-doubt',
    rules: ['doubled-row'],
    because: "its sender can't know whether the first email arrived",
    example: "The server's reply to an email is lost.",
    applies: ({ effects = [] }, { mayRepeatMail }) => mayRepeatMail === true && effects[0]?.kind === 'mail',
  },
  {
    id: 'abandoned-try',
    rules: ['unfinished-copy'],
    because:
      'each try may have a row of its own, since no `id` shows that the two are the same, or a worker polls their table',
    example: 'One row in `payment_attempts` is `succeeded`, and another for the same order stays `started`.',
    applies: ({ effects = [] }, { polled = [] }) =>
      effects.every((row) => polled.includes(row.table) || !hasOnlyOwnId(row)),
  },
  {
    id: 'orphaned-upload',
    rules: ['doubled-row', 'surplus-row'],
    because: 'a second object or file may be an orphan that no customer sees',
    example: 'An upload is repeated under a new key, and only that key is stored.',
    applies: ({ effects = [] }) => effects.length > 0 && effects.every(isBlob),
  },
  {
    id: 'number-is-code',
    rules: ['doubled-step', 'doubled-by-retry', 'lost-update'],
    because: 'the number may be a code or a position, by its name or because it is small',
    example: '`status` is 2 instead of 1.',
    applies: ({ effects: [effect] = [], columns = [] }, { race }) =>
      effect !== undefined && columns.some((column) => (race ? namesState(column) : mayBeCode(effect, column))),
  },
  {
    id: 'names-nothing',
    rules: ['same-number'],
    because: 'by its name the number may be a count or a position, which two may share',
    example: 'Two webhooks have the same `open_issues_count`.',
    applies: ({ columns = [] }) => !columns.some((name) => namesNumber(name) || namesAppointment(name)),
  },
  {
    id: 'told-apart',
    rules: ['same-number'],
    because: 'one of the two got another answer or another row than in any order, so may not have got it',
    example: 'Both bookings name the same slot, and the second is `waiting`.',
    applies: (_, { race, extra }) =>
      race !== undefined &&
      (race.told.some(hasFailed) ||
        hasUnknownAnswer(race) ||
        extra.some((one) => isNewRecord(one) && !race.orders.some(({ effects }) => isAmong(one, effects)))),
  },
  {
    id: 'route-only-asks',
    rules: ['surplus-row', 'refused-but-done', 'paid-for-nothing'],
    because: 'the name of the route suggests a query',
    example: '`POST /tax/estimates` took effect, and the customer was refused.',
    applies: ({ effects = [] }) => effects.every(({ kind, table }) => kind === 'call' && namesQuery(table)),
    summaryOf: ({ summary }, { race }) => (race === undefined ? summary : undefined),
  },
  {
    id: 'merged-requests',
    rules: ['lost-row'],
    because: 'a service may merge equal requests that overlap',
    example: 'A double click on "add to cart" adds one item.',
    applies: (_, { race }) => race?.isRepeat === true && race.alike.some(isAlone),
    summaryOf: (_, { failedCheck }) =>
      failedCheck === undefined ? 'the two had the effect of one; one after the other, each has its own' : undefined,
  },
  {
    id: 'volatile-store',
    // To lose data doubles nothing, and ends no service.
    rules: rules.flatMap(({ id, kind }) => (['doubled', 'crashed', 'died'].includes(kind) ? [] : id)),
    because: 'the store that was killed has persistence disabled',
    example: 'A Redis without `appendonly yes` loses a job.',
    applies: (_, { forgetful }) => forgetful !== undefined,
    summaryOf: ({ summary }, { forgetful }) =>
      `${summary}; but ${forgetful} has persistence disabled (set appendonly yes)`,
  },
  ...crowdExcuses,
];
