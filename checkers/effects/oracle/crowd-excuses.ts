/** The rows of the table of excuses that only a customer among others can have, as under `harness test`. */
import type { Form } from '../model/index.ts';
import type { Excuse, Facts, InCrowd, Violation } from './facts.ts';

const ofDoubles = ['doubled-row', 'unfinished-copy', 'doubled-step'];
const ofLosses = [
  'lost-row',
  'lost-write',
  'refused-but-done',
  'paid-for-nothing',
  'orphaned-money',
  'torn-transaction',
  'dangling-reference',
];
const ofBoth = [...ofDoubles, ...ofLosses];

/** Such as `fewer gifts`: how one table differs from the fault-free state. */
export function deviationOf(table: string, { missing, extra }: Record<'missing' | 'extra', readonly Form[]>): string {
  const countIn = (forms: readonly Form[]): number => forms.filter((one) => one.table === table).length;
  return `${['fewer', 'other', 'more'][Math.sign(countIn(extra) - countIn(missing)) + 1]} ${table}`;
}

/** Only if it explains each harmed effect. A missing gift must not excuse a missing payment. */
const explainedBy =
  (fact: 'withoutFaults' | 'uncertain' | 'growing' | 'ownerless'): Excuse['applies'] =>
  ({ effects }: Violation, facts: Facts) =>
    (effects ?? facts.missing).every(({ table }) =>
      facts.crowd?.[fact]?.some((one) => one === table || one === deviationOf(table, facts)),
    ) && facts.crowd?.[fact] !== undefined;

const given =
  (fact: keyof InCrowd): Excuse['applies'] =>
  (_, { crowd }) =>
    crowd?.[fact] === true;

export const crowdExcuses: readonly Excuse[] = [
  {
    id: 'also-without-faults',
    rules: ofBoth,
    because: 'that also happens without faults, so customers differ, something has run out, or the system has a race',
    example: 'Under load, only the first 50 orders get a gift.',
    applies: explainedBy('withoutFaults'),
  },
  {
    id: 'unknown-answer',
    rules: ofLosses,
    because: 'a request without an id has failed, so that customer may not have been served',
    example: 'Two customers run, and one `POST /checkout` gets 500.',
    applies: given('isAnswerUnknown'),
  },
  {
    id: 'uncertain-owner',
    rules: ofLosses,
    because: 'it is not certain whose each row of that table is',
    example: 'A column `ref` fits the serial keys of two tables.',
    applies: explainedBy('uncertain'),
  },
  {
    id: 'growing-table',
    rules: ofBoth,
    because: 'customers from before the load have got more rows there too, perhaps from a timer',
    example: 'Each order gets a reminder every minute.',
    applies: explainedBy('growing'),
  },
  {
    id: 'ownerless-rows',
    rules: ofBoth,
    because: 'that table also has changes that belong to no customer',
    example: 'A payment is missing, and another refers to no order.',
    applies: explainedBy('ownerless'),
  },
  {
    id: 'ownerless-job',
    rules: ofLosses,
    because: "a message or a job still waits, and may be this customer's",
    example: 'An email is missing, and the broker has a message without an id.',
    applies: given('mayHaveJob'),
  },
  {
    id: 'unserved-in-sum',
    rules: ofBoth,
    because: "that may be the unfinished work of customers who weren't served",
    example: 'Nine of ten customers have an order, and the stock has moved by -10.',
    applies: given('hasUnserved'),
  },
  {
    id: 'still-at-work',
    rules: [...ofLosses, 'unfinished-copy'],
    because: 'the system was still at work',
    example: 'A worker still retries the charge when the wait ends.',
    applies: given('isAtWork'),
  },
  {
    id: 'partly-unseen',
    rules: ofLosses,
    because: 'not all nodes were running, or not all tables could be read',
    example: 'The worker is not ready again in time.',
    applies: given('isPartlyUnseen'),
  },
  {
    id: 'after-ageing',
    rules: ofBoth,
    because: 'its rows have changed since the harness aged them',
    example: 'A clean-up removes an order that looks an hour old.',
    applies: given('isAged'),
  },
];
