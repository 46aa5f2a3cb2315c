/**
 * The rules that name how an ending differs from the nearest allowed one. They use evidence alone; guesses are in
 * `excuses.ts`. The first rule that finds something without an excuse names the ending, unless a later one finds a
 * broken promise that does more harm.
 *
 * `npm run docs` writes docs/reference/endings.md from this table.
 */

import type { EndingKind } from '../../../core/evidence/exploration.ts';
import type { FixName } from '../../../core/evidence/fixes.ts';
import { linesOf, tablesOf } from '../model/index.ts';
import { danglingReferences } from './dangling.ts';
import type { Facts, FailureFacts, Found, RaceFacts, SecondTryFacts } from './facts.ts';
import {
  doubledCompensations,
  doubledRows,
  doubledSteps,
  halfDone,
  lostRows,
  otherAnswer,
  otherState,
  refusedButDone,
  tornTransaction,
  unfinished,
  unfinishedCopies,
} from './failure-rules.ts';
import { lostWrites } from './lost-writes.ts';
import { orphanedEffects, orphanedMoney } from './orphans.ts';
import { paidForNothing } from './paid-for-nothing.ts';
import {
  credentialUsedTwice,
  lostUpdates,
  rowsLostInRace,
  staleKeys,
  stepsOfBoth,
  surplusRows,
  twoWinners,
  unlikeAnyOrder,
} from './race-rules.ts';
import { oddReadsInWords } from './read-back.ts';
import { doubledByRetry, lockedOut } from './second-try.ts';
import { differenceIn, listed, worstFirst } from './summary.ts';

export interface Rule {
  readonly id: string;
  readonly kind: EndingKind;
  readonly fix: FixName;
  /** Whole sentences, for the manual. */
  readonly means: string;
  readonly example: string;
  /** For what the state doesn't show. */
  always?(facts: Facts): Found;
  afterFailure?(facts: FailureFacts): Found;
  /** Is asked only if no serial order allows the ending. */
  afterRace?(facts: RaceFacts): Found;
  /** Is asked only if no promise was broken before it. */
  afterSecondTry?(facts: FailureFacts, again: SecondTryFacts): Found;
}

const restless = 'the system never comes to rest';

export const rules: readonly Rule[] = [
  {
    id: 'no-recovery',
    kind: 'stuck',
    fix: 'error-handling',
    means:
      'The fault is over, but new customers are still refused or harmed after two minutes, or after the time that you state. A passing fault must not cause a lasting outage.',
    example: 'The database was restarted, and the API never connects again.',
    always: ({ laterCustomers: got }) => got && `the system does not recover: for later customers, ${got}`,
  },
  {
    id: 'no-step-down',
    kind: 'deposed',
    fix: 'step-down',
    means:
      'A leader that was paused and replaced keeps working, and its writes are still refused long after it woke. It may block the next takeover.',
    example: "The lease is renewed without a check of its owner, so the old leader renews its successor's.",
    always: ({ formerLeader }) => formerLeader,
  },
  {
    id: 'late-repair',
    kind: 'repaired',
    fix: 'lease',
    means:
      'A stored run says that the data were wrong for longer than its horizon, and were then repaired. Run again, since a new run waits for the repair.',
    example: 'The horizon is 5 s, and a sweeper sends the missing email after 20 s.',
    always: (facts) =>
      facts.repairedAfterMs !== undefined &&
      `${facts.failedCheck ?? differenceIn(facts)}, until it is repaired after ${Math.ceil(facts.repairedAfterMs / 1000)} s; raise --horizon`,
  },
  // Before those that an entry may accept without naming the crash.
  {
    id: 'crash',
    kind: 'crashed',
    fix: 'error-handling',
    means: 'A service exited by itself. That counts as a bug because your accept file has `crashes: invalid`.',
    example: 'A reset connection raises an error that nothing catches.',
    always: ({ crashed = [], failedCheck }) => crashed.length > 0 && !failedCheck && `${crashed.join(', ')} crashes`,
  },
  {
    id: 'doubled-row',
    kind: 'doubled',
    fix: 'idempotency-key',
    means:
      "A row, a call or an email exists more often than it ever does without faults, so the work was done twice. Keys that differ only in a number beside the customer's id, as `order-7:1` and `order-7:2` do, count as equal.",
    example: 'The response to a charge is lost, and the API charges again without a key.',
    afterFailure: doubledRows,
  },
  {
    id: 'unfinished-copy',
    kind: 'doubled',
    fix: 'idempotency-key',
    means:
      'A row is finished as usual, and beside it stays another in a state that the first has passed through. It was inserted twice, and only one of the two was updated.',
    example: 'The response to an insert is lost, and order 7 is there as `paid` and again as `pending`.',
    afterFailure: unfinishedCopies,
  },
  {
    id: 'doubled-compensation',
    kind: 'doubled',
    fix: 'idempotency-key',
    means:
      'One fault causes one refund, but a second fault at the refund causes more. Undoing work must be safe to retry too.',
    example: 'Inventory never answers, so the order is refunded. That response is lost, and the retry has a new key.',
    afterFailure: doubledCompensations,
  },
  {
    id: 'death',
    kind: 'died',
    fix: 'error-handling',
    means:
      'A service exited and has no restart policy, or it stopped listening for good. No check failed, and in production something else may restart it.',
    example: 'A worker exits when the broker closes its connection.',
    always: ({ died = [], hasNoExit, failedCheck }) =>
      died.length > 0 &&
      !failedCheck &&
      `${died.join(', ')} ${hasNoExit ? 'stops listening for good, although its process lives on, as under a file watcher' : 'ends, and has no restart policy'}`,
  },
  {
    id: 'endless-work',
    kind: 'stuck',
    fix: 'idempotency-key',
    means: 'The services never stop working on this customer, so the work will never be finished.',
    example: 'A job fails on its own duplicate key, and is retried for ever.',
    always: ({ busy, failedCheck }) =>
      busy?.kind === 'work' && `${restless}${failedCheck === undefined ? `: ${busy.text}` : `, and ${failedCheck}`}`,
  },
  {
    id: 'no-rest',
    kind: 'review',
    fix: 'error-handling',
    means:
      "The system never became quiet, for another reason than endless work. Its data may still change, so they can't be judged.",
    example: 'A service that was killed is not ready again in time.',
    always: ({ busy }) => busy && `${restless}: ${busy.text}`,
  },
  {
    id: 'two-winners',
    kind: 'two winners',
    fix: 'lock-or-constraint',
    means:
      'Both racing requests were told of success, and the data show it. One after the other, only one of them succeeds.',
    example: 'Ann and Bob both get the last seat.',
    afterRace: twoWinners,
  },
  {
    id: 'surplus-row',
    kind: 'doubled',
    fix: 'lock-or-constraint',
    means: 'The race left more new rows or outside calls than the two requests leave one after the other.',
    example: 'A double click passes the check for a used key in both requests, and pays twice.',
    afterRace: surplusRows,
  },
  {
    id: 'same-number',
    kind: 'doubled',
    fix: 'lock-or-constraint',
    means:
      'Two concurrent customers got the same number, slot or reference. One after the other, each gets its own, so it is meant to be unique.',
    example: 'Both read the highest invoice number, and add 1.',
    always: ({ sameNumbers = [] }) =>
      sameNumbers.length > 0 &&
      sameNumbers.map((name) => ({
        summary: `two customers have got the same ${name}; one after the other, each gets its own`,
        columns: [name],
        isFinal: true,
      })),
  },
  {
    id: 'orphaned-money',
    kind: 'orphaned',
    fix: 'compensation',
    means:
      'A payment or a ledger entry stays, although the rest of its work was undone or marked as failed. Money has moved for nothing.',
    example: 'The response to a charge is lost, the order is marked `failed`, and nothing refunds the charge.',
    afterFailure: orphanedMoney,
  },
  {
    id: 'lost-row',
    kind: 'lost',
    fix: 'outbox',
    means: 'A row, a call or an email is missing. The customer saw success, and so has no reason to try again.',
    example: 'The API answers 201, and is killed before it publishes the event for the invoice.',
    afterFailure: lostRows,
    afterRace: rowsLostInRace,
  },
  {
    id: 'lost-update',
    kind: 'lost update',
    fix: 'lock-or-constraint',
    means:
      'Both racing requests succeeded, but a column shows the change of only one. The other change was overwritten.',
    example: 'Two deposits of 10 both read a balance of 0, and leave 10.',
    afterRace: lostUpdates,
  },
  {
    id: 'failed-check',
    kind: 'check',
    fix: 'one-transaction',
    means: "The journey's own `check` or `checkAll` fails, so a promise that you have stated is broken.",
    example: 'A check finds the invoice of another order.',
    always: ({ failedCheck }) => failedCheck,
  },
  {
    id: 'doubled-step',
    kind: 'doubled',
    fix: 'idempotency-key',
    means: 'A number or a time changed twice by the amount by which it should change once.',
    example: 'The stock has moved by -2 instead of -1.',
    afterFailure: doubledSteps,
    afterRace: stepsOfBoth,
  },
  {
    id: 'lost-write',
    kind: 'lost',
    fix: 'one-transaction',
    means:
      'A row exists, but missed an update that it gets without faults. The customer saw success, and so relies on that update.',
    example: 'The order is stored, the error of the debit is swallowed, and the balance has not moved.',
    afterFailure: lostWrites,
  },
  {
    id: 'refused-but-done',
    kind: 'refused but done',
    fix: 'reconciliation',
    means:
      'A call to a stand-in seemed to fail but took effect, and the customer got a 4xx, which says that nothing happened. 408, 409 and 429 are exempt.',
    example: 'A charge times out after its effect, and the API says that the card was declined.',
    afterFailure: refusedButDone,
  },
  {
    id: 'paid-for-nothing',
    kind: 'paid for nothing',
    fix: 'reconciliation',
    means:
      'A provider took money and keeps it, but your system gave up the purchase, or waits for a customer who may never return.',
    example: 'Only the thank-you page creates the order, and the customer closes the tab.',
    afterFailure: paidForNothing,
  },
  {
    id: 'doubled-by-retry',
    kind: 'doubled',
    fix: 'one-transaction',
    means:
      "The customer's retry doubles something, although it has an idempotency key or names an existing object. Without a fault, repeating it doubles nothing.",
    example: 'The member is added, the invitation stays open, and the customer accepts it again.',
    afterSecondTry: doubledByRetry,
  },
  {
    id: 'locked-out',
    kind: 'locked out',
    fix: 'one-transaction',
    means:
      'Even after a retry, a row of the failed step or an email that the journey needs is missing. The customer has no way to finish.',
    example: 'A team is stored without its owner, and each further try gets 409.',
    afterSecondTry: lockedOut,
  },
  {
    id: 'torn-transaction',
    kind: 'torn',
    fix: 'one-transaction',
    means:
      'Two new rows are normally written in one transaction, but only one of them exists. They should be stored together or not at all.',
    example: 'After a deadlock, the API repeats only its last INSERT, and leaves a line without its order.',
    afterFailure: tornTransaction,
  },
  {
    id: 'dangling-reference',
    kind: 'torn',
    fix: 'outbox',
    means: "The rows say that the work is finished, but an object or a file that one of them names doesn't exist.",
    example: 'The row of a release is committed, and the API is killed before it uploads the archive.',
    afterFailure: danglingReferences,
  },
  {
    id: 'failing-read',
    kind: 'unreadable',
    fix: 'one-transaction',
    means:
      "A request that reads the customer's data still gets a 5xx after a horizon, so the fault has left data that your code can't handle.",
    example: 'An order is left without its address, and its page fails.',
    afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'failing'),
  },
  {
    id: 'stale-read',
    kind: 'stale',
    fix: 'expiry',
    means:
      'The rows are up to date, but the customer still reads an earlier state, as from a cache that was not cleared.',
    example: 'The response to a COMMIT is lost, so the API keeps the unpaid order in its cache.',
    afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'stale'),
  },
  {
    id: 'stale-key',
    kind: 'stale',
    fix: 'expiry',
    means:
      'After a read raced with a write, a cache holds the value from before the write. That never happens one after the other.',
    example: 'A writer deletes the key before its COMMIT, and a reader puts the old row back.',
    afterRace: staleKeys,
  },
  {
    id: 'stale-overwrite',
    kind: 'overwritten',
    fix: 'fencing',
    means:
      "After a takeover, the paused node overwrote a value of its successor. The value differs in every run, so the harness can't say whether that does harm.",
    example: 'Two workers generate an answer, and the stale one replaces what the customer may have read.',
    afterFailure: ({ overwritten = [] }) =>
      overwritten.length > 0 && {
        summary: `a stale write has replaced what its successor had written to ${listed(overwritten)}`,
        isFinal: true,
      },
  },
  {
    id: 'skipped-step',
    kind: 'review',
    fix: 'error-handling',
    means:
      'A step failed and had no effect, but the journey went on. You must judge whether the later step should have worked without it.',
    example: 'The payment gets 500, and the request to ship that order succeeds.',
    afterFailure: ({ skipping, missing, extra }) =>
      missing.length + extra.length > 0 && skipping && { ...skipping, wentOn: true },
  },
  {
    id: 'orphaned-effect',
    kind: 'review',
    fix: 'compensation',
    means:
      'Something other than money stays, although the rest of its work was undone or marked as failed: a reservation, a hold that is still open, or a number that has not moved back. It may be harmless, or expire later.',
    example: 'The response to a reservation is lost, the order is refunded, and the stock stays reserved.',
    afterFailure: orphanedEffects,
  },
  {
    id: 'half-done',
    kind: 'half done',
    fix: 'one-transaction',
    means:
      'The work stopped part of the way through. The customer got no answer, so nothing was promised, but the leftovers may matter.',
    example: 'The card is charged, and the order stays `pending`.',
    afterFailure: halfDone,
  },
  {
    id: 'other-answer',
    kind: 'review',
    fix: 'idempotency-key',
    means: 'The customer got another response than without faults. It may be a proper way to report the failure.',
    example: 'The retry of an order gets 409.',
    afterFailure: otherAnswer,
  },
  {
    id: 'repeated-mail',
    kind: 'review',
    fix: 'idempotency-key',
    means:
      'The only difference is a repeated email, and an excuse applies to it. Many systems prefer a second email to none.',
    example: 'A worker is killed between sending an email and noting that.',
    afterFailure: ({ doubled, extra, missing }) =>
      doubled.length > 0 &&
      doubled.every(({ kind }) => kind === 'mail') &&
      doubled.length === extra.length + missing.length &&
      `an email is sent again, because its sender can't know that it arrived: ${linesOf(doubled)[0]}`,
  },
  {
    id: 'unfinished',
    kind: 'unfinished',
    fix: 'lease',
    means: 'The customer has every effect, but a job or a temporary row is left over. It may be run again later.',
    example: 'The email is sent, and its job stays `running`.',
    afterFailure: unfinished,
  },
  {
    id: 'reused-credential',
    kind: 'review',
    fix: 'lock-or-constraint',
    means:
      'A credential that normally works only once worked for both requests of a double click. Whether that matters depends on what it allows.',
    example: 'Two uses of one reset link both get 204. One after the other, the second gets 401.',
    afterRace: credentialUsedTwice,
  },
  {
    id: 'other-state',
    kind: 'review',
    fix: 'one-transaction',
    means: 'The data differ in a way that no other rule describes. Your system may have undone the work on purpose.',
    example: 'The order is cancelled, and the charge refunded.',
    afterFailure: otherState,
    afterRace: unlikeAnyOrder,
  },
  {
    id: 'other-read',
    kind: 'review',
    fix: 'expiry',
    means:
      'The stores are as expected, but the customer reads something else than without faults. The difference may come from state in memory.',
    example: 'A total that the API keeps in memory is twice as high.',
    afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'other'),
  },
  {
    id: 'changed-body',
    kind: 'review',
    fix: 'idempotency-key',
    means:
      'The stores are as expected, but the response to a write has another body than without faults. It may mislead the customer.',
    example: 'The seat is booked, and the response is 200 with `"booked": false`.',
    afterFailure: ({ objections, effects }) =>
      objections?.body &&
      `the customer got an unexpected answer: ${objections.body}${effects.length > 0 ? `; but it has left ${listed(tablesOf(worstFirst(effects)))}` : ''}`,
  },
  {
    id: 'failed-test',
    kind: 'review',
    fix: 'expiry',
    means:
      "The stores and the statuses are as expected, but your command failed. It may check something that the harness doesn't see.",
    example: 'The test asserts a total that the API keeps in memory.',
    afterFailure: ({ objections }) => objections?.test && 'the statuses and the stores are as without faults',
  },
  {
    id: 'no-answer',
    kind: 'review',
    fix: 'lease',
    means:
      "The fault is over, but the customer's retries still get no answer. Something may be blocked until a timeout.",
    example: 'The first request has left a lock, on which each retry times out.',
    always: ({ unanswered }) => unanswered && `${unanswered} still gets no answer after the failure is over`,
  },
];
