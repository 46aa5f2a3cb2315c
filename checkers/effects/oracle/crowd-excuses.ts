/** The rows of the table of excuses that only a customer among others can have, as under `harness test`. */
import { type Form, isAmong } from '../model/index.ts';
import { doubts, type Excuse, type Facts, type InCrowd, type Violation } from './facts.ts';
import { overRefundedIn } from './money.ts';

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

const all: readonly Omit<Excuse, 'doubt'>[] = [
  {
    id: 'also-without-faults',
    reach: 'rows',
    because: 'that also happens without faults, so customers differ, something has run out, or the system has a race',
    example: 'Under load, only the first 50 orders get a gift. It never excuses a second refund of one payment.',
    applies(breach, facts) {
      const refunds = [...overRefundedIn(facts.effects).keys()].filter(
        ({ table }) => !facts.crowd?.uncertain?.includes(table),
      );
      return explainedBy('withoutFaults')(breach, facts) && !breach.effects?.some((one) => isAmong(one, refunds));
    },
  },
  {
    id: 'unknown-answer',
    reach: 'absences',
    because: 'a request without an id has failed, so that customer may not have been served',
    example: 'Two customers run, and one `POST /checkout` gets 500.',
    applies: given('isAnswerUnknown'),
  },
  {
    id: 'uncertain-owner',
    reach: 'absences',
    because: 'it is not certain whose each row of that table is',
    example: 'A column `ref` fits the serial keys of two tables.',
    applies: explainedBy('uncertain'),
  },
  {
    id: 'growing-table',
    reach: 'rows',
    because: 'customers from before the load have got more rows there too, perhaps from a timer',
    example: 'Each order gets a reminder every minute.',
    applies: explainedBy('growing'),
  },
  {
    id: 'ownerless-rows',
    reach: 'rows',
    because: 'that table also has changes that belong to no customer',
    example: 'A payment is missing, and another refers to no order.',
    applies: explainedBy('ownerless'),
  },
  {
    id: 'ownerless-job',
    reach: 'absences',
    because: "a message or a job still waits, and may be this customer's",
    example: 'An email is missing, and the broker has a message without an id.',
    applies: given('mayHaveJob'),
  },
  {
    id: 'unserved-in-sum',
    reach: 'rows',
    because: "that may be the unfinished work of customers who weren't served",
    example: 'Nine of ten customers have an order, and the stock has moved by -10.',
    applies: given('hasUnserved'),
  },
  {
    id: 'partly-unseen',
    reach: 'absences',
    because: 'not all nodes were running, or not all tables could be read',
    example: 'The worker is not ready again in time.',
    applies: given('isPartlyUnseen'),
  },
  {
    id: 'after-ageing',
    reach: 'rows',
    because: 'its rows have changed since the harness aged them',
    example: 'A clean-up removes an order that looks an hour old.',
    applies: given('isAged'),
  },
];

/** "There is more in payouts" would say less than "twice instead of once". */
export const crowdExcuses: readonly Excuse[] = all.map((one) => ({
  ...one,
  doubt: doubts[4],
  summaryOf: ({ summary }) => summary,
}));
