/**
 * What no customer owns is added up: a stock, the rows of a table without references, the messages of a topic. This
 * finds those sums, their totals, and what each customer may have added.
 */

import assert from 'node:assert';
import {
  type Change,
  type Effect,
  evaluate,
  isFormula,
  parseFormula,
  rounded,
} from '../../../../../../checkers/effects/index.ts';
import { type Masks, rowOf } from '../../../../../learn/index.ts';
import { groupOf, type Share, type Sum, storeSum } from './sum.ts';
import type { LoadCustomer, Reference } from './types.ts';

type Keyed = Effect & Pick<Change, 'key' | 'published'>;

/** One addend of a sum. */
interface Term {
  readonly sum: string;
  readonly effect: Keyed;
  /** Absent: rows or messages are counted. */
  readonly column?: string;
  /** A number, or a formula. */
  readonly amount: string;
}

interface Addends {
  readonly states: readonly (readonly Term[])[];
  readonly passing: readonly (readonly Term[])[];
}

export class Sums {
  readonly all: readonly Sum[];
  readonly #names: readonly string[];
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
      for (const same of Map.groupBy(changed, rowOf).values())
        if (same.length < runs.length) this.#scattered.add(same[0]?.table ?? '');
    }
    const sums = new Map<string, Sum>();
    for (const { name, runs, steps } of references) {
      const run = runs.find(({ earlier }) => earlier.length > 0) ?? runs[0];
      assert(run, `${name} has a run without faults`);
      const termsOf = (changes: readonly Change[]): readonly Term[] => this.#termsOf(masks.keyedEffectsOf(changes));
      this.#journeys.set(name, {
        states: [...steps.map((_, at) => run.earlier[at] ?? []), run.changes].map(termsOf),
        passing: [[], ...run.path.map(({ changes }) => termsOf(changes))],
      });
      for (const { sum, effect, column } of termsOf(run.changes)) sums.set(sum, storeSum(name, effect, column));
    }
    this.#names = [...sums.keys()];
    this.all = [...sums.values()];
  }

  /** In the order of `all`. */
  totalsIn(changes: readonly Change[]): readonly (number | null)[] {
    // A sum over many customers follows no formula, so its numbers must not be masked.
    const terms = this.#termsOf(this.#masks.compared(changes));
    return this.#names
      .map((sum) => totalOf(sum, terms, new Map()))
      .map((total) => (Number.isNaN(total) ? null : total));
  }

  sharesOf({ journey, sent }: LoadCustomer): readonly (Share | null)[] {
    const addends = this.#journeys.get(journey);
    assert(addends, `${journey} was learned`);
    return this.#names.map((sum) => {
      const states = addends.states.map((terms) => totalOf(sum, terms, sent));
      const passing = [...new Set(addends.passing.map((terms) => totalOf(sum, terms, sent)))];
      return [...states, ...passing].some(Number.isNaN) ? null : { states, passing };
    });
  }

  #termsOf(all: readonly Keyed[]): readonly Term[] {
    const effects = all.filter((one) => one.kind !== 'cache' && this.#groups.has(groupOf(one)));
    return effects.flatMap((effect): readonly Term[] => {
      const { is, table, cells, messages = 1, published = messages } = effect;
      if (is !== 'changed') return [{ sum: groupOf(effect), effect, amount: String(published) }];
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

/** NaN if an amount is no number, or needs a value that is not known. */
function totalOf(sum: string, terms: readonly Term[], sent: LoadCustomer['sent']): number {
  const amounts = terms
    .filter((term) => term.sum === sum)
    .map(({ amount }) => (isFormula(amount) ? evaluate(parseFormula(amount), sent) : Number(amount)));
  return rounded(amounts.reduce((total, one) => total + one, 0));
}
