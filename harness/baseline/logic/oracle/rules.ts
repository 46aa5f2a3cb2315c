/**
 * The rules that name how an ending differs from the nearest allowed one. They use evidence alone; guesses are in
 * `excuses.ts`. The first rule that finds something without an excuse names the ending, unless a later one finds a
 * broken promise that does more harm.
 *
 * `npm run docs` writes docs/reference/endings.md from this table.
 */

import type { EndingKind } from '../../../../core/evidence/exploration.ts';
import type { FixName } from '../../../../core/evidence/fixes.ts';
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
    means: 'Later customers without faults are refused or harmed, for longer than the horizon.',
    example: 'The database was restarted, and the API never connects again.',
    always: ({ laterCustomers: got }) => got && `the system does not recover: for later customers, ${got}`,
  },
  {
    id: 'no-step-down',
    kind: 'deposed',
    fix: 'step-down',
    means: 'A leader that was paused and replaced goes on working, and is still refused long after it has woken.',
    example: "The lease is renewed without a check of its owner, so the old leader renews its successor's.",
    always: ({ formerLeader }) => formerLeader,
  },
  {
    id: 'late-repair',
    kind: 'repaired',
    fix: 'lease',
    means: 'It was broken for longer than the horizon, and then came right.',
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
    means: 'A service has ended by itself, and the accept file has `crashes: invalid`.',
    example: 'A reset connection raises an error that nothing catches.',
    always: ({ crashed = [], failedCheck }) => crashed.length > 0 && !failedCheck && `${crashed.join(', ')} crashes`,
  },
  {
    id: 'doubled-row',
    kind: 'doubled',
    fix: 'idempotency-key',
    means: 'A row or an outside effect is there more often than in any fault-free state.',
    example: 'The response to a charge is lost, and the API charges again without a key.',
    afterFailure: doubledRows,
  },
  {
    id: 'doubled-compensation',
    kind: 'doubled',
    fix: 'idempotency-key',
    means: 'A refund that one fault causes once is there more often if its call gets a fault too.',
    example: 'Inventory never answers, so the order is refunded. That response is lost, and the retry has a new key.',
    afterFailure: doubledCompensations,
  },
  {
    id: 'death',
    kind: 'died',
    fix: 'error-handling',
    means:
      'A service without a restart policy has ended, or one has stopped listening for good, and no check has failed.',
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
    means: 'The services never stop working on it.',
    example: 'A job fails on its own duplicate key, and is retried for ever.',
    always: ({ busy, failedCheck }) =>
      busy?.kind === 'work' && `${restless}${failedCheck === undefined ? `: ${busy.text}` : `, and ${failedCheck}`}`,
  },
  {
    id: 'no-rest',
    kind: 'review',
    fix: 'error-handling',
    means: 'The system does not become quiet for another reason.',
    example: 'A service that was killed is not ready again in time.',
    always: ({ busy }) => busy && `${restless}: ${busy.text}`,
  },
  {
    id: 'two-winners',
    kind: 'two winners',
    fix: 'lock-or-constraint',
    means: 'Both actors were told of success, as in no serial order, and the state shows it.',
    example: 'Ann and Bob both get the last seat.',
    afterRace: twoWinners,
  },
  {
    id: 'surplus-row',
    kind: 'doubled',
    fix: 'lock-or-constraint',
    means: 'A table or a stand-in has more new rows than in any serial order.',
    example: 'A double click passes the test for a used key twice, and pays twice.',
    afterRace: surplusRows,
  },
  {
    id: 'same-number',
    kind: 'doubled',
    fix: 'lock-or-constraint',
    means: 'Two customers at once have got the same number, slot or reference. One after the other, each gets its own.',
    example: 'Both read the highest number of an invoice, and add 1.',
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
    means: 'A payment or an entry of a ledger stays, although the rest of its work was undone or declared failed.',
    example: 'The response to a charge is lost, the order is marked `failed`, and nothing refunds the charge.',
    afterFailure: orphanedMoney,
  },
  {
    id: 'lost-row',
    kind: 'lost',
    fix: 'outbox',
    means: 'A row or an outside effect is missing, although the customer saw success.',
    example: 'The API answers 201, and is killed before it publishes the event for the invoice.',
    afterFailure: lostRows,
    afterRace: rowsLostInRace,
  },
  {
    id: 'lost-update',
    kind: 'lost update',
    fix: 'lock-or-constraint',
    means: 'Both actors have succeeded, and a column has the value that one alone gives it.',
    example: 'Two deposits of 10 both read a balance of 0, and leave 10.',
    afterRace: lostUpdates,
  },
  {
    id: 'failed-check',
    kind: 'check',
    fix: 'one-transaction',
    means: "The journey's `check` or `checkAll` fails.",
    example: 'A check finds the invoice of another order.',
    always: ({ failedCheck }) => failedCheck,
  },
  {
    id: 'doubled-step',
    kind: 'doubled',
    fix: 'idempotency-key',
    means: 'A number or a time has made a step of its path twice.',
    example: 'The stock has moved by -2 instead of -1.',
    afterFailure: doubledSteps,
    afterRace: stepsOfBoth,
  },
  {
    id: 'lost-write',
    kind: 'lost',
    fix: 'one-transaction',
    means: 'A row stays in an earlier state of its path, although the customer saw success.',
    example: 'The order is stored, the error of the debit is swallowed, and the balance has not moved.',
    afterFailure: lostWrites,
  },
  {
    id: 'refused-but-done',
    kind: 'refused but done',
    fix: 'reconciliation',
    means: 'A call of a stand-in failed but took effect, and the customer got a 4xx other than 408, 409 or 429.',
    example: 'A charge times out after its effect, and the API says that the card was declined.',
    afterFailure: refusedButDone,
  },
  {
    id: 'paid-for-nothing',
    kind: 'paid for nothing',
    fix: 'reconciliation',
    means: 'A provider has taken money and keeps it, but its work has been given up, or waits for the customer.',
    example: 'Only the page of thanks makes the order, and the customer closes the tab.',
    afterFailure: paidForNothing,
  },
  {
    id: 'doubled-by-retry',
    kind: 'doubled',
    fix: 'one-transaction',
    means: 'A second try doubles something, although it has a key or names an object, and a clean repetition does not.',
    example: 'The member is added, the invitation stays open, and the customer accepts it again.',
    afterSecondTry: doubledByRetry,
  },
  {
    id: 'locked-out',
    kind: 'locked out',
    fix: 'one-transaction',
    means: 'A row that the failed step makes, or an email that the journey uses, is still missing after a second try.',
    example: 'A team is stored without its owner, and each further try gets 409.',
    afterSecondTry: lockedOut,
  },
  {
    id: 'torn-transaction',
    kind: 'torn',
    fix: 'one-transaction',
    means: 'One new row of a transaction is there without another.',
    example: 'After a deadlock, the API repeats only its last INSERT, and leaves a line without its order.',
    afterFailure: tornTransaction,
  },
  {
    id: 'dangling-reference',
    kind: 'torn',
    fix: 'outbox',
    means: 'All rows are those of finished work, but an object or a file that one of them names is missing.',
    example: 'The row of a release is committed, and the API is killed before it uploads the archive.',
    afterFailure: danglingReferences,
  },
  {
    id: 'failing-read',
    kind: 'unreadable',
    fix: 'one-transaction',
    means: 'A read of the customer gets a 5xx, for longer than the horizon.',
    example: 'An order is left without its address, and its page fails.',
    afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'failing'),
  },
  {
    id: 'stale-read',
    kind: 'stale',
    fix: 'expiry',
    means: 'A read of the customer is that of an earlier state, while the rows are in a later one.',
    example: 'The response to a COMMIT is lost, so the API keeps the unpaid order in its cache.',
    afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'stale'),
  },
  {
    id: 'stale-key',
    kind: 'stale',
    fix: 'expiry',
    means: 'After a race, a key of a cache has what only the actor that reads leaves alone, and no serial order does.',
    example: 'A writer deletes the key before its COMMIT, and a reader puts the old row back.',
    afterRace: staleKeys,
  },
  {
    id: 'stale-overwrite',
    kind: 'overwritten',
    fix: 'fencing',
    means: 'After a takeover, the paused node has replaced a value of its successor that differs in every run.',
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
    means: 'A step has failed without any effect, and the journey went on with a step that may depend on it.',
    example: 'The payment gets 500, and the request to ship that order succeeds.',
    afterFailure: ({ skipping, missing, extra }) =>
      missing.length + extra.length > 0 && skipping && { ...skipping, wentOn: true },
  },
  {
    id: 'orphaned-effect',
    kind: 'review',
    fix: 'compensation',
    means: 'Something other than money stays, although the rest of its work was undone or declared failed.',
    example: 'The response to a reservation is lost, the order is refunded, and the stock stays reserved.',
    afterFailure: orphanedEffects,
  },
  {
    id: 'half-done',
    kind: 'half done',
    fix: 'one-transaction',
    means: 'The customer got no answer, and the work stopped on its path.',
    example: 'The card is charged, and the order stays `pending`.',
    afterFailure: halfDone,
  },
  {
    id: 'other-answer',
    kind: 'review',
    fix: 'idempotency-key',
    means: 'The customer got another answer than without faults.',
    example: 'The retry of an order gets 409.',
    afterFailure: otherAnswer,
  },
  {
    id: 'repeated-mail',
    kind: 'review',
    fix: 'idempotency-key',
    means: 'Nothing differs but a repeated email, which has an excuse.',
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
    means: 'The effects are there, but a job or a passing row is left.',
    example: 'The email is sent, and its job stays `running`.',
    afterFailure: unfinished,
  },
  {
    id: 'reused-credential',
    kind: 'review',
    fix: 'lock-or-constraint',
    means: 'A credential that works only once in series has worked for both requests of a double click.',
    example: 'Two uses of one reset link both get 204. One after the other, the second gets 401.',
    afterRace: credentialUsedTwice,
  },
  {
    id: 'other-state',
    kind: 'review',
    fix: 'one-transaction',
    means: 'Any other difference. It may be compensation.',
    example: 'The order is cancelled, and the charge refunded.',
    afterFailure: otherState,
    afterRace: unlikeAnyOrder,
  },
  {
    id: 'other-read',
    kind: 'review',
    fix: 'expiry',
    means: 'The stores are as expected, but a read of the customer differs in another way.',
    example: 'A total that the API keeps in memory is twice as high.',
    afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'other'),
  },
  {
    id: 'changed-body',
    kind: 'review',
    fix: 'idempotency-key',
    means: "The stores are as expected, but the response to a command's write says something else than without faults.",
    example: 'The seat is booked, and the response is 200 with `"booked": false`.',
    afterFailure: ({ objections, effects }) =>
      objections?.body &&
      `the customer got an unexpected answer: ${objections.body}${effects.length > 0 ? `; but it has left ${listed(tablesOf(worstFirst(effects)))}` : ''}`,
  },
  {
    id: 'failed-test',
    kind: 'review',
    fix: 'expiry',
    means: 'The stores are as expected, and the command got its usual statuses, but then it failed.',
    example: 'The test asserts a total that the API keeps in memory.',
    afterFailure: ({ objections }) => objections?.test && 'the statuses and the stores are as without faults',
  },
  {
    id: 'no-answer',
    kind: 'review',
    fix: 'lease',
    means: 'A customer who retries gets no answer, although the failure is over.',
    example: 'The first request has left a lock, on which each retry times out.',
    always: ({ unanswered }) => unanswered && `${unanswered} still gets no answer after the failure is over`,
  },
];
