/**
 * What no customer owns is judged by its sum: a stock, the rows of a table without references, the messages of a topic.
 * It must lie between what the served customers add and what all of them could add.
 */

import { groupBy } from '../../../core/util/group-by.ts';
import {
  type Change,
  type Effect,
  evaluate,
  isFormula,
  leavingOut,
  type Masks,
  parseFormula,
  rounded,
  rowOf,
  textOfFormula,
} from '../../baseline/index.ts';
import { groupOf, type LoadCustomer, type Reference } from './types.ts';

type Keyed = Effect & Pick<Change, 'key'>;

/** One addend of a sum. */
interface Term {
  readonly sum: string;
  readonly effect: Keyed;
  /** Absent: rows or messages are counted. */
  readonly column?: string;
  /** A number, or a formula. */
  readonly amount: string;
}

/** How far one customer has come. */
export interface Progress {
  readonly customer: LoadCustomer;
  /** It was served, and its own rows are complete. */
  readonly isComplete: boolean;
  /** The positions of the baseline's states that its own rows fit. Empty: none does. */
  readonly states: readonly number[];
}

export interface Deviation {
  readonly journey: string;
  /** What one customer adds, and what would take its place if that customer alone had caused the deviation. */
  readonly usual: Effect;
  readonly instead: readonly Effect[];
  readonly summary: string;
  /** `false`: the unfinished work of customers who weren't served could explain it. */
  readonly isCertain: boolean;
}

interface Addends {
  readonly states: readonly (readonly Term[])[];
  readonly passing: readonly (readonly Term[])[];
}

export class Sums {
  readonly #masks: Masks;
  readonly #groups: ReadonlySet<string>;
  /** The tables in which customers change different rows, so that a column is summed over all of them. */
  readonly #scattered = new Set<string>();
  readonly #journeys = new Map<string, Addends>();

  /** `groups`: see `groupOf`. */
  constructor(references: readonly Reference[], masks: Masks, groups: ReadonlySet<string>) {
    this.#masks = masks;
    this.#groups = groups;
    for (const { runs } of references) {
      const changed = runs.flatMap(({ changes }) => changes.filter(({ is }) => is === 'changed'));
      for (const same of groupBy(changed, rowOf).values())
        if (same.length < runs.length) this.#scattered.add(same[0]?.table ?? '');
    }
    for (const { name, runs, steps } of references) {
      const run = runs.find(({ earlier }) => earlier.length > 0) ?? runs[0];
      const states = [...steps.map((_, at) => run?.earlier[at] ?? []), run?.changes ?? []];
      this.#journeys.set(name, {
        states: states.map((changes) => this.#termsOf(masks.keyedEffectsOf(changes))),
        passing: [[], ...(run?.path ?? []).map(({ changes }) => this.#termsOf(masks.keyedEffectsOf(changes)))],
      });
    }
  }

  /** `unjudged`: the names of those that can't be added up. */
  compare(
    changes: readonly Change[],
    all: readonly Progress[],
  ): { deviations: readonly Deviation[]; unjudged: readonly string[] } {
    // A sum over many customers follows no formula, so its numbers must not be masked.
    const found = groupBy(this.#termsOf(this.#masks.compared(changes)), ({ sum }) => sum);
    const usual = [...this.#journeys].flatMap(([journey, { states }]) =>
      (states.at(-1) ?? []).map((term) => ({ ...term, journey })),
    );
    const deviations: Deviation[] = [];
    const unjudged: string[] = [];
    for (const { sum, effect, column, amount, journey } of new Map(usual.map((term) => [term.sum, term])).values()) {
      const name = column === undefined ? effect.table : `${effect.table}.${column}`;
      const actual = totalOf(found.get(sum) ?? [], new Map());
      const { likely, possible } = this.#rangesOf(sum, all);
      if ([actual, ...possible].some(Number.isNaN)) {
        unjudged.push(name);
        continue;
      }
      // A broker promises no more than at least once.
      const isIn = ([least, most]: Range): boolean => actual >= least && (actual <= most || effect.kind === 'topic');
      if (isIn(effect.kind === 'topic' ? possible : likely)) continue;
      const isCertain = !isIn(possible);
      const [least, most] = isCertain ? possible : likely;
      const isTooMuch = actual > most !== amount.startsWith('-');
      const what =
        column === undefined
          ? `has ${actual} ${effect.is === 'added' ? 'new' : effect.is} entries`
          : `has moved by ${actual}`;
      const cause = isCertain ? `, so one was applied ${isTooMuch ? 'twice' : 'not at all'}` : '';
      deviations.push({
        journey,
        usual: effect,
        instead: isTooMuch
          ? twice(effect, column)
          : column === undefined
            ? []
            : leavingOut([effect], (one) => one === name),
        summary: `${name} ${what} instead of ${least === most ? least : `${least} to ${most}`} for ${all.length} customers${cause}`,
        isCertain,
      });
    }
    return { deviations, unjudged };
  }

  /** `likely`: each customer has added what belongs to the state of its own rows. */
  #rangesOf(sum: string, all: readonly Progress[]): { likely: Range; possible: Range } {
    let likely: Range = [0, 0];
    let possible: Range = [0, 0];
    for (const { customer, isComplete, states: fitting } of all) {
      const { states, passing } = this.#journeys.get(customer.journey) as Addends;
      const amountIn = (terms: readonly Term[] = []): number =>
        totalOf(
          terms.filter((term) => term.sum === sum),
          customer.sent,
        );
      const amounts = (isComplete ? states.slice(-1) : [...states, ...passing]).map((terms) => amountIn(terms));
      possible = widened(possible, amounts);
      likely = widened(
        likely,
        isComplete || fitting.length === 0 ? amounts : fitting.map((at) => amountIn(states[at])),
      );
    }
    return { likely, possible };
  }

  #termsOf(all: readonly Keyed[]): readonly Term[] {
    const effects = all.filter((one) => one.kind !== 'cache' && this.#groups.has(groupOf(one)));
    return effects.flatMap((effect): readonly Term[] => {
      const { is, table, cells, messages = 1 } = effect;
      if (is !== 'changed') return [{ sum: groupOf(effect), effect, amount: String(messages) }];
      const isScattered = this.#scattered.has(table);
      // In one shared row, the last writer wins whatever is no difference.
      const counted = [...cells].filter(([, value]) => /^[+-]/.test(value) || (isScattered && !value.includes('*')));
      return counted.map(([column, amount]) => ({
        sum: `${isScattered ? table : rowOf(effect)}\n${column}`,
        effect,
        column,
        amount,
      }));
    });
  }
}

type Range = readonly [least: number, most: number];

const widened = ([least, most]: Range, amounts: readonly number[]): Range => [
  rounded(least + Math.min(...amounts)),
  rounded(most + Math.max(...amounts)),
];

/** NaN if an amount is no number, or needs a value that is not known. */
function totalOf(terms: readonly Term[], sent: LoadCustomer['sent']): number {
  const amounts = terms.map(({ amount }) =>
    isFormula(amount) ? evaluate(parseFormula(amount), sent) : Number(amount),
  );
  return rounded(amounts.reduce((total, one) => total + one, 0));
}

function twice(effect: Effect, column: string | undefined): readonly Effect[] {
  if (column === undefined) return [effect, effect];
  const { terms, constant } = parseFormula(effect.cells.get(column) ?? '');
  const doubled = { constant: 2 * constant, terms: terms.map((term) => ({ ...term, factor: 2 * term.factor })) };
  return [{ ...effect, cells: new Map(effect.cells).set(column, textOfFormula(doubled)) }];
}
