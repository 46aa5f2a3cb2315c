/**
 * Asks the oracle about each customer of a crowd. A customer's own rows are known. Of what all share, each gets the
 * part that fits its own best, and the totals must then agree with those parts.
 */
import assert from 'node:assert';
import {
  type Change,
  type Effect,
  type InCrowd,
  isOpen,
  linesOf,
  minus,
  type Observation,
  parseLine,
  rounded,
} from '../../../../../checkers/effects/index.ts';
import { breaksPromise } from '../../../../../core/evidence/exploration.ts';
import { isRead, type ToldStep } from '../../../../../core/evidence/steps.ts';
import { defined } from '../../../../../core/util/defined.ts';
import type { Breakage, Learned } from '../../../../learn/index.ts';
import { circumstancesOf } from '../look.ts';
import type { Assessed, AttemptContext } from '../types.ts';
import type { CrowdCustomer } from './crowd.ts';
import { asIfByOne, groupOf, nameOfSum, type Observed, type Observer, type Sum, sumInWords } from './effects/index.ts';

export interface JudgedCustomer extends Assessed {
  readonly customer: CrowdCustomer;
  readonly changes: readonly Change[];
  /** The positions of the baseline's states whose shared effects it may have. Empty: its ending is not allowed. */
  readonly states: readonly number[];
}

export interface CrowdLook {
  readonly observed: Observed;
  readonly customers: readonly JudgedCustomer[];
  /** What no single customer has: a sum that is off, a row without an owner, a node that has ended. */
  readonly ofAll: readonly Assessed[];
  /** The sums that the customers' endings leave open, or that can't be added up. */
  readonly inexact: readonly string[];
}

/** What the look knows besides the changes: of all customers, and of each. */
export interface Besides extends Pick<Observation, 'forgetful' | 'isHeld' | 'mayRepeatMail' | 'died' | 'crashed'> {
  readonly crowd: InCrowd;
  readonly leftOut: readonly string[];
  readonly broken?: Breakage | undefined;
  of(customer: string): Pick<Observation, 'crowd' | 'failedCheck'>;
}

type Choice = Omit<JudgedCustomer, 'customer' | 'changes'>;

/** What a served customer was told, without its own ids, and however often it has polled. */
function gistOf(steps: readonly ToldStep[]): string {
  const lines = steps.map(({ gist, ...step }) => JSON.stringify([step, gist?.fields]));
  return lines.filter((line, at) => line !== lines[at - 1] || !isRead(steps[at]?.name ?? '')).join();
}

export class CrowdJudge {
  readonly #context: AttemptContext;
  readonly #observer: Observer;
  /** Most customers are the same at the next look. */
  readonly #choices = new Map<string, Choice>();
  /** And most end alike. To judge each of a storm would hold up the proxies for seconds. */
  readonly #passed = new Map<string, Choice>();

  constructor(context: AttemptContext, observer: Observer) {
    this.#context = context;
    this.#observer = observer;
  }

  judge(observed: Observed, all: readonly CrowdCustomer[], besides: Besides): CrowdLook {
    const { died = [], crashed = [], crowd, leftOut, broken, of, ...ofFaults } = besides;
    // A row without an owner can explain a loss, but no second row with one.
    const ownerless = (observed.crowd.ownerless ?? []).flatMap((table) => [`fewer ${table}`, `other ${table}`]);
    const seenOf = (learned: Learned, changes: readonly Change[] = [], own: InCrowd = {}): Observation => {
      const seen = circumstancesOf(this.#context, learned, changes);
      return {
        ...{ ...seen, ...ofFaults, steps: learned.steps, effects: learned.states.at(-1) ?? [] },
        bookkeeping: [...(seen.bookkeeping ?? []), ...observed.leftOut, ...leftOut],
        crowd: { ...observed.crowd, ownerless, ...crowd, ...own },
      };
    };
    const customers = all.map((customer): JudgedCustomer => {
      const { key, learned, isAnswerUnknown } = customer;
      const changes = observed.owned.get(key) ?? [];
      const { crowd: own, failedCheck } = of(key);
      const seen = { ...seenOf(learned, changes, { ...own, ...defined({ isAnswerUnknown }) }), failedCheck };
      return { customer, changes, ...this.#choose(customer, { ...seen, effects: observed.effectsOf(key) }) };
    });

    const usualOf = (journey = all[0]?.journey): Observation =>
      seenOf(this.#context.journeys.find(({ name }) => name === journey) ?? assert.fail('a crowd has a journey'));
    const sums = this.#observer.sums.all.flatMap((sum, at) =>
      this.#judgeSum(sum, at, observed.totals[at] ?? Number.NaN, customers, usualOf(sum.journey)),
    );
    const orphans = observed.orphans.map(({ journey, kind, usual }) => {
      const [seen, row] = [usualOf(journey), { ...parseLine(usual), kind }];
      return this.#assess({ ...seen, effects: [...seen.effects, row], crowd: { ownerless: [row.table] } });
    });
    const ended = died.length + crashed.length > 0 ? [this.#assess({ ...usualOf(), died, crashed })] : [];
    return {
      observed,
      customers,
      ofAll: [
        ...sums.flatMap(({ assessed }) => assessed ?? []),
        ...orphans,
        ...ended,
        ...(broken ? [this.#assess({ ...usualOf(), ...broken })] : []),
      ],
      inexact: sums.map(({ name }) => name),
    };
  }

  #assess(seen: Observation): Assessed {
    return { ...this.#context.oracle.assess(seen), seen };
  }

  /** Of its possible answers and shared effects, those count under which its ending is least bad. */
  #choose({ learned, answers, outcome }: CrowdCustomer, own: Observation): Choice {
    const left = JSON.stringify({ ...own, effects: linesOf(own.effects) });
    const key = left + JSON.stringify(answers);
    const known = this.#choices.get(key);
    if (known !== undefined) return known;
    const [told] = outcome === 'served' ? answers : [];
    const keyOfServed = told && left + gistOf(told);
    const alike = keyOfServed && this.#passed.get(keyOfServed);
    if (alike) return { ...alike, seen: { ...alike.seen, steps: told } };
    const isShared = (effect: Effect): boolean => this.#observer.unowned.includes(groupOf(effect));
    const effects = minus(own.effects, this.#context.changeLog.noise.drift.get(learned.name) ?? []);
    const all = answers.flatMap((steps) =>
      learned.states
        .map((state, at) => ({
          at,
          ...this.#assess({ ...own, steps, effects: [...effects, ...state.filter(isShared)] }),
        }))
        .reverse(),
    );
    const [best = assert.fail('a customer has an answer')] = all.toSorted((a, b) => gravityOf(a) - gravityOf(b));
    const choice = {
      ...best,
      states: all.flatMap(({ at, finding }) => (finding === undefined || finding.isUndone ? at : [])),
    };
    this.#choices.set(key, choice);
    if (keyOfServed && choice.finding === undefined) this.#passed.set(keyOfServed, choice);
    return choice;
  }

  /** Nothing if it is exactly what the customers must have added. */
  #judgeSum(
    sum: Sum,
    at: number,
    actual: number,
    customers: readonly JudgedCustomer[],
    usual: Observation,
  ): readonly { readonly name: string; readonly assessed?: Assessed }[] {
    const name = nameOfSum(sum);
    if (usual.bookkeeping?.includes(name) || this.#context.rulings.isIgnored(name)) return [];
    const shares = customers.map(({ customer, states: fitting }) => {
      const { states, passing } = this.#observer.sums.sharesOf(customer)[at] ?? { states: [Number.NaN], passing: [] };
      const possible = fitting.length > 0 && customer.outcome === 'served' ? states.slice(-1) : [...states, ...passing];
      return { possible, likely: fitting.length === 0 ? possible : states.filter((_, step) => fitting.includes(step)) };
    });
    const [likely, possible] = [rangeOf(shares.map((one) => one.likely)), rangeOf(shares.map((one) => one.possible))];
    if ([actual, ...possible].some(Number.isNaN)) return [{ name }];
    // A broker promises no more than at least once.
    if (sum.kind === 'topic' && actual >= possible[0]) return [];
    // A served customer may lack its rows in a log, and still fit. But if none is lacking, nothing is left open.
    const isExact = [likely, possible].some(([least, most]) => least === actual && most === actual);
    if (isIn(actual, likely)) return isExact ? [] : [{ name }];
    const isCertain = !isIn(actual, possible);
    const { effects, isTooMuch } = asIfByOne(sum, actual > likely[1], usual.effects);
    const { finding, ...rest } = this.#assess({
      ...usual,
      effects,
      crowd: { ...usual.crowd, hasUnserved: !isCertain },
    });
    const how = isCertain ? `, so one was applied ${isTooMuch ? 'twice' : 'not at all'}` : '';
    const summary = sumInWords(sum, { actual, customers: customers.length }, isCertain ? possible : likely) + how;
    return [{ name, assessed: { ...rest, finding: finding && { ...finding, summary } } }];
  }
}

type Range = readonly [least: number, most: number];

const rangeOf = (all: readonly (readonly number[])[]): Range =>
  all.reduce<Range>(
    ([least, most], amounts) => [rounded(least + Math.min(...amounts)), rounded(most + Math.max(...amounts))],
    [0, 0],
  );

const isIn = (actual: number, [least, most]: Range): boolean => actual >= least && actual <= most;

/**
 * Among equally grave endings, the one with the fewest differences shows best what is wrong. Suspected bookkeeping is
 * one too: a customer who was turned away must not be given the cached keys of one who was served.
 */
function gravityOf({ finding, suspects }: Assessed): number {
  if (!isOpen(finding)) return 2 * Number(finding !== undefined) + Number(suspects.length > 0);
  const harm = Number(breaksPromise(finding)) + Number(breaksPromise(finding) || finding.excuses !== undefined);
  return 1000 * (2 + harm) + finding.with.length + finding.without.length;
}
