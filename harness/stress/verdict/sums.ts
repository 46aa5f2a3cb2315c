/**
 * In each period, a sum must move by no less than its served customers add, and no more than all of them could. The
 * oracle is asked as if one customer had caused the deviation, so that its excuses and the accept file apply.
 */
import type { Question } from '../../../core/evidence/exploration.ts';
import { type InCrowd, type Observation, rounded } from '../../baseline/index.ts';
import { asIfByOne, nameOfSum, type Sum, sumInWords } from '../../scheduler/index.ts';
import { type Assessed, deviationsOfControls } from './assessed.ts';
import type { AssessedCustomer } from './customers.ts';
import type { Blame, LoadRecording, Period } from './recording.ts';
import type { Standards } from './standards.ts';

type Range = readonly [least: number, most: number];

/** `likely`: each customer has added what belongs to the state of its own rows. */
interface Movement {
  readonly actual: number;
  readonly likely: Range;
  readonly possible: Range;
  readonly customers: number;
}

export function assessSums(
  recording: LoadRecording,
  customers: readonly AssessedCustomer[],
  standards: Standards,
): { readonly assessed: readonly Assessed[]; readonly questions: readonly Question[] } {
  const { sums, crowd, forgetful } = recording;
  const periods = finishedPeriodsOf(recording);
  const start: Period = { customers: 0, faults: 0, totals: sums.map(() => 0) };
  const assessed: Assessed[] = [];
  const questions: Question[] = [];
  for (const [at, sum] of sums.entries()) {
    const name = nameOfSum(sum);
    if (standards.isLeftOut(name)) continue;
    const movementIn = (from: Period, to: Period): Movement => movementOf(at, from, to, customers);
    const whole = movementIn(start, periods.at(-1) ?? start);
    if ([whole.actual, ...whole.possible].some(Number.isNaN)) {
      questions.push({ name, text: `customers share ${name}, and their changes can't be added up` });
      continue;
    }
    const spans = periods.map((to, number) => ({ to, from: periods[number - 1] ?? start }));
    const odd = spans.map(({ from, to }) => movementIn(from, to)).filter((one) => !isAllowed(one, sum));
    // Late work may fall into the next period. So if the total is right, too little in one excuses too much in another.
    const isCause = (movement: Movement): boolean =>
      !isAllowed(movement, sum) &&
      (isAllowed(whole, sum)
        ? odd.every((one) => isAbove(one) === isAbove(movement))
        : isAbove(movement) === isAbove(whole));
    if (!odd.some(isCause)) continue;
    const assessAll = (facts: InCrowd): readonly Assessed[] =>
      spans.map(({ from, to }) => {
        const [blames, movement] = [blamesIn(from, to, recording), movementIn(from, to)];
        const seen = { crowd: facts, forgetful, mayRepeatMail: blames.length > 0 };
        return {
          ...(isCause(movement) ? assess(sum, movement, seen, standards) : { ending: undefined, suspects: [] }),
          ...{ journey: sum.journey, blames, period: { sum: at, from: from.customers, to: to.customers } },
        };
      });
    const own = assessAll({ ...crowd, withoutFaults: deviationsOfControls(assessAll({})) });
    assessed.push(...own);
    // No difference may vanish without a word.
    if (own.every(({ ending, suspects }) => ending === undefined && suspects.length === 0))
      questions.push({ name, text: sumInWords(sum, whole, whole.likely) });
  }
  return { assessed, questions };
}

/** If a customer's work has gone on after a look, as it does behind a lock, the next period would have too much. */
function finishedPeriodsOf({ periods, customers }: LoadRecording): readonly Period[] {
  const isFinished = ({ at = Number.POSITIVE_INFINITY, customers: count }: Period): boolean =>
    customers.slice(0, count).every(({ lastWriteAt = 0 }) => lastWriteAt <= at);
  return periods.filter((period) => period === periods.at(-1) || isFinished(period));
}

function blamesIn(from: Period, to: Period, { faults, customers }: LoadRecording): readonly Blame[] {
  const own = faults.slice(from.faults, to.faults).map(({ id }): Blame => ({ fault: id, is: 'exposed' }));
  const earlier = customers.slice(from.customers, to.customers).findLast(({ blame }) => blame)?.blame;
  return own.length > 0 || earlier === undefined ? own : [{ ...earlier, is: 'later' }];
}

function movementOf(sum: number, from: Period, to: Period, all: readonly AssessedCustomer[]): Movement {
  const customers = all.slice(from.customers, to.customers);
  let likely: Range = [0, 0];
  let possible: Range = [0, 0];
  for (const { shares, isComplete, states: fitting } of customers) {
    const { states, passing } = shares[sum] ?? { states: [Number.NaN], passing: [] };
    const amounts = isComplete ? states.slice(-1) : [...states, ...passing];
    possible = widened(possible, amounts);
    likely = widened(
      likely,
      isComplete || fitting.length === 0 ? amounts : states.filter((_, at) => fitting.includes(at)),
    );
  }
  const actual = rounded((to.totals[sum] ?? Number.NaN) - (from.totals[sum] ?? Number.NaN));
  return { actual, likely, possible, customers: customers.length };
}

const widened = ([least, most]: Range, amounts: readonly number[]): Range => [
  rounded(least + Math.min(...amounts)),
  rounded(most + Math.max(...amounts)),
];

const isIn = (actual: number, [least, most]: Range): boolean => actual >= least && actual <= most;
const isAbove = ({ actual, likely: [, most] }: Movement): boolean => actual > most;

/** A broker promises no more than at least once. */
const isAllowed = ({ actual, likely, possible: [least] }: Movement, { kind }: Sum): boolean =>
  kind === 'topic' ? actual >= least : isIn(actual, likely);

function assess(
  sum: Sum,
  movement: Movement,
  seen: Partial<Observation>,
  standards: Standards,
): Pick<Assessed, 'ending' | 'suspects'> {
  const { journey } = sum;
  const isCertain = !isIn(movement.actual, movement.possible);
  const { effects, isTooMuch } = asIfByOne(sum, isAbove(movement), standards.baselineOf(journey, 'whole').done);
  const { finding, suspects } = standards.once(sum, JSON.stringify([isTooMuch, isCertain, seen]), () =>
    standards.assessUsual(journey, {
      ...seen,
      effects,
      crowd: { ...seen.crowd, hasUnserved: !isCertain },
    }),
  );
  const summary = isCertain
    ? `${sumInWords(sum, movement, movement.possible)}, so one was applied ${isTooMuch ? 'twice' : 'not at all'}`
    : sumInWords(sum, movement, movement.likely);
  return { suspects, ending: finding && { ...finding, summary } };
}
