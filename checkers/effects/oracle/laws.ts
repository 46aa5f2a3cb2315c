/**
 * What a system promises its customers, whatever fails. Every law is asked about every ending, so their order here
 * decides nothing. They know roles and no names, and leave all guesses to `excuses.ts`.
 *
 * `npm run docs` writes docs/reference/endings.md from this table.
 */

import type { EndingKind } from '../../../core/evidence/exploration.ts';
import type { FixName } from '../../../core/evidence/fixes.ts';
import { danglingReferences } from './dangling.ts';
import type { Finder } from './facts.ts';
import { lostRows, refusedButDone, tornTransaction } from './losses.ts';
import { lostWrites } from './lost-writes.ts';
import { orphanedMoney } from './orphans.ts';
import { paidForNothing } from './paid-for-nothing.ts';
import { lostUpdates, rowsLostInRace, sameNumbers, staleKeys, stepsOfBoth, surplusRows, twoWinners } from './races.ts';
import { oddReadsInWords } from './read-back.ts';
import { blockedByLock, doubledByRetry, lockedOut } from './second-try.ts';
import { doubledRefunds, doubledRows, doubledSteps, unfinishedCopies } from './surplus.ts';
import { partlyUndone } from './undone.ts';

/** One way to break a law. */
export interface Way extends Finder {
  readonly kind: EndingKind;
  readonly fix: FixName;
  /** Whole sentences, for the manual. */
  readonly means: string;
  readonly example: string;
}

export interface Law {
  readonly name: string;
  readonly ways: readonly Way[];
  /** An ending that is wholly undone keeps it, since nothing of its work is left. */
  readonly allowsUndoing?: true;
  /** It is about the rows of a customer. Only there can they be another's, or be made up for. */
  readonly isOfRows?: true;
}

export const restless = 'the system never comes to rest';

const atMostOnce: Law = {
  name: 'At most once',
  isOfRows: true,
  ways: [
    {
      kind: 'doubled',
      fix: 'idempotency-key',
      means:
        'A row, a call or an email is there more often than without faults. That includes a copy that stays unfinished, and one whose key differs only in a number, as `order-7:2` does.',
      example: 'The response to a charge is lost, and the API charges again without a key.',
      afterFailure: (facts) => [...doubledRows(facts), ...unfinishedCopies(facts)],
    },
    {
      kind: 'doubled',
      fix: 'idempotency-key',
      means: 'One payment is refunded twice. That needs no run without faults to compare with.',
      example: 'The response to a refund is lost, and the retry has a new key.',
      afterFailure: doubledRefunds,
    },
    {
      kind: 'doubled',
      fix: 'idempotency-key',
      means: 'A number or a time has moved twice by the amount by which it should move once.',
      example: 'The stock has moved by -2 instead of -1.',
      afterFailure: doubledSteps,
    },
    {
      kind: 'doubled',
      fix: 'one-transaction',
      means:
        "The customer's second try doubles something, although it has an idempotency key or names an existing object, and although a repetition without a fault doubles nothing.",
      example: 'The member is added, the invitation stays open, and the customer accepts it again.',
      afterSecondTry: doubledByRetry,
    },
  ],
};

const acknowledgedIsDone: Law = {
  name: 'What was acknowledged is done',
  isOfRows: true,
  allowsUndoing: true,
  ways: [
    {
      kind: 'lost',
      fix: 'outbox',
      means: 'The customer saw success, and a row, a call or an email is missing.',
      example: 'The API answers 201, and is killed before it publishes the event for the invoice.',
      afterFailure: lostRows,
    },
    {
      kind: 'lost',
      fix: 'one-transaction',
      means: 'The customer saw success, and a row stays in an earlier state, or a number has not moved.',
      example: 'The order is stored, the error of the debit is swallowed, and the balance has not moved.',
      afterFailure: lostWrites,
    },
  ],
};

const allOrNothing: Law = {
  name: 'All or nothing',
  isOfRows: true,
  allowsUndoing: true,
  ways: [
    {
      kind: 'orphaned',
      fix: 'compensation',
      means: 'Money stays in your own tables, although the purchase is stored as failed or the customer was refused.',
      example: 'The response to a charge is lost, the order is marked `failed`, and nothing refunds the charge.',
      afterFailure: orphanedMoney,
    },
    {
      kind: 'orphaned',
      fix: 'compensation',
      means:
        'Only a part is undone. All money is returned or the purchase has failed, but the purchase, a delivery, a hold, or a moved stock or balance stays.',
      example: 'The payment is refunded, and a webhook makes the order all the same.',
      afterFailure: partlyUndone,
      afterSecondTry: partlyUndone,
    },
    {
      kind: 'paid for nothing',
      fix: 'reconciliation',
      means:
        'A provider keeps money, but your system has given up the purchase, or waits for a customer who may never return.',
      example: 'Only the thank-you page creates the order, and the customer closes the tab.',
      afterFailure: paidForNothing,
    },
    {
      kind: 'refused but done',
      fix: 'reconciliation',
      means:
        'A call to a stand-in seemed to fail but took effect, and the customer got a 4xx other than 408, 409 and 429.',
      example: 'A charge times out after its effect, and the API says that the card was declined.',
      afterFailure: refusedButDone,
    },
    {
      kind: 'locked out',
      fix: 'lease',
      means: 'A fault has left a lock behind, and a step fails even at a second try.',
      example: 'A worker is killed while its name is in `orders.locked_by`, and each try to cancel the order gets 409.',
      afterSecondTry: blockedByLock,
    },
    {
      kind: 'locked out',
      fix: 'one-transaction',
      means: 'A step got no answer, and even after a second try one of its rows is missing.',
      example: 'A team is stored without its owner, and each further try gets 409.',
      afterSecondTry: lockedOut,
    },
    {
      kind: 'torn',
      fix: 'one-transaction',
      means: 'Of two rows that one transaction writes without faults, only one is there.',
      example: 'After a deadlock, the API repeats only its last INSERT, and leaves a line without its order.',
      afterFailure: tornTransaction,
    },
    {
      kind: 'torn',
      fix: 'outbox',
      means: "The rows say that the work is finished, but an object or a file that they name doesn't exist.",
      example: 'The row of a release is committed, and the API is killed before it uploads the archive.',
      afterFailure: danglingReferences,
    },
  ],
};

const raceEqualsOrder: Law = {
  name: 'A race equals some order',
  isOfRows: true,
  ways: [
    {
      kind: 'two winners',
      fix: 'lock-or-constraint',
      means: 'Both requests succeed. One after the other, only one does.',
      example: 'Ann and Bob both get the last seat.',
      afterRace: twoWinners,
    },
    {
      kind: 'doubled',
      fix: 'lock-or-constraint',
      means: 'There are more rows or calls than in any order, or a number has moved further.',
      example: 'A double click passes the check for a used key in both requests, and pays twice.',
      afterRace: (facts) => [...surplusRows(facts), ...stepsOfBoth(facts)],
    },
    {
      kind: 'doubled',
      fix: 'lock-or-constraint',
      means: 'Two customers get the same number or slot. One after the other, each gets its own.',
      example: 'Both read the highest invoice number, and add 1.',
      always: sameNumbers,
    },
    {
      kind: 'lost',
      fix: 'outbox',
      means: 'There are fewer rows or calls than in any order that has these answers.',
      example: 'Both requests succeed, and only one invoice is stored.',
      afterRace: rowsLostInRace,
    },
    {
      kind: 'lost update',
      fix: 'lock-or-constraint',
      means: 'Both requests succeed, but a column shows the change of only one.',
      example: 'Two deposits of 10 both read a balance of 0, and leave 10.',
      afterRace: lostUpdates,
    },
    {
      kind: 'stale',
      fix: 'expiry',
      means: 'A cache keeps the value from before a write, which it does in no order.',
      example: 'A writer deletes the key before its COMMIT, and a reader puts the old row back.',
      afterRace: staleKeys,
    },
  ],
};

const readsAgree: Law = {
  name: 'Reads agree with the stores',
  ways: [
    {
      kind: 'unreadable',
      fix: 'one-transaction',
      means: "A read of the customer's data still gets a 5xx.",
      example: 'An order is left without its address, and its page fails.',
      afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'failing'),
    },
    {
      kind: 'stale',
      fix: 'expiry',
      means: 'The rows are up to date, but the customer still reads an earlier state.',
      example: 'The response to a COMMIT is lost, so the API keeps the unpaid order in its cache.',
      afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'stale'),
    },
  ],
};

const systemRecovers: Law = {
  name: 'The system recovers',
  ways: [
    {
      kind: 'stuck',
      fix: 'error-handling',
      means:
        'After one failed request, a periodic job never comes again, or its service exits and has no restart policy.',
      example: 'A clean-up in `setInterval` has no `catch`, so one error of the database ends the server.',
      always: ({ stoppedJob: summary }) => summary !== undefined && { summary, isOfAll: true, isFinal: true },
    },
    {
      kind: 'stuck',
      fix: 'error-handling',
      means: 'The fault is over, but new customers are still refused or harmed.',
      example: 'The database was restarted, and the API never connects again.',
      always: ({ laterCustomers: got }) =>
        got && { summary: `the system does not recover: for later customers, ${got}`, isOfAll: true },
    },
    {
      kind: 'stuck',
      fix: 'idempotency-key',
      means: 'The services never stop working on this customer.',
      example: 'A job fails on its own duplicate key, and is retried for ever.',
      always: ({ busy, failedCheck }) =>
        busy?.kind === 'work' && `${restless}${failedCheck === undefined ? `: ${busy.text}` : `, and ${failedCheck}`}`,
    },
    {
      kind: 'deposed',
      fix: 'step-down',
      means: 'A leader that was paused and replaced keeps working long after it woke.',
      example: "The lease is renewed without a check of its owner, so the old leader renews its successor's.",
      always: ({ formerLeader }) => formerLeader && { summary: formerLeader, isOfAll: true },
    },
    {
      kind: 'crashed',
      fix: 'error-handling',
      means: 'A service exits by itself, and your accept file has `crashes: invalid`.',
      example: 'A reset connection raises an error that nothing catches.',
      always: ({ crashed = [], failedCheck }) =>
        crashed.length > 0 && !failedCheck && { summary: `${crashed.join(', ')} crashes`, isOfAll: true },
    },
  ],
};

export const laws: readonly Law[] = [
  atMostOnce,
  acknowledgedIsDone,
  allOrNothing,
  raceEqualsOrder,
  readsAgree,
  systemRecovers,
];

export const ownLaws: Law = {
  name: 'Your own laws',
  ways: [
    {
      kind: 'check',
      fix: 'one-transaction',
      means:
        "A query of [`invariants.sql`](../guides/invariants.md) returns a new row, or the journey's `check` or `checkAll` fails.",
      example: 'A check finds the invoice of another order.',
      always: ({ failedCheck }) => failedCheck,
    },
  ],
};
