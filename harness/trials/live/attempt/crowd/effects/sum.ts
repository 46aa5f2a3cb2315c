/** A number that customers share, or the rows of a table that lead to none of them. This is plain data. */

import {
  type Change,
  type Effect,
  leavingOut,
  lineOf,
  minus,
  parseFormula,
  parseLine,
  textOfFormula,
} from '../../../../../../checkers/effects/index.ts';
import { counted } from '../../../../../../core/util/counted.ts';
import { defined } from '../../../../../../core/util/defined.ts';

/** The rows that a table gets, changes or loses. Either all of them have owners, or only their sum is judged. */
export const groupOf = ({ is, table }: Pick<Change, 'is' | 'table'>): string => `${is} ${table}`;

export interface Sum extends Pick<Effect, 'kind'> {
  readonly journey: string;
  /** What one customer of that journey leaves there, as a line. */
  readonly usual: string;
  /** Absent: rows or messages are counted. */
  readonly column?: string;
}

/** What one customer adds to a sum: after 0, 1, … steps, and on the way. */
export interface Share {
  readonly states: readonly number[];
  readonly passing: readonly number[];
}

export const storeSum = (journey: string, effect: Effect, column: string | undefined): Sum => ({
  journey,
  kind: effect.kind,
  usual: lineOf(effect),
  ...defined({ column }),
});

export const nameOfSum = ({ usual, column }: Sum): string => [parseLine(usual).table, column ?? []].flat().join('.');

export function sumInWords(
  sum: Sum,
  { actual, customers }: { readonly actual: number; readonly customers: number },
  [least, most]: readonly [number, number],
): string {
  const { is } = parseLine(sum.usual);
  const what =
    sum.column === undefined ? `has ${actual} ${is === 'added' ? 'new' : is} entries` : `has moved by ${actual}`;
  return `${nameOfSum(sum)} ${what} instead of ${least === most ? least : `${least} to ${most}`} for ${counted`${customers} customer[s]`}`;
}

/** The effects of a customer who alone has made the sum too high or too low. The oracle can judge those. */
export function asIfByOne(
  sum: Sum,
  isAbove: boolean,
  done: readonly Effect[],
): { readonly effects: readonly Effect[]; readonly isTooMuch: boolean } {
  const { column, kind } = sum;
  const usual: Effect = { ...parseLine(sum.usual), kind };
  const isTooMuch = isAbove !== (usual.cells.get(column ?? '')?.startsWith('-') === true);
  const instead = isTooMuch ? twice(usual, column) : leavingOut([usual], (name) => name === nameOfSum(sum));
  return { isTooMuch, effects: [...minus(done, [usual]), ...instead] };
}

function twice(effect: Effect, column: string | undefined): readonly Effect[] {
  if (column === undefined) return [effect, effect];
  const { terms, constant } = parseFormula(effect.cells.get(column) ?? '');
  const doubled = { constant: 2 * constant, terms: terms.map((term) => ({ ...term, factor: 2 * term.factor })) };
  return [{ ...effect, cells: new Map(effect.cells).set(column, textOfFormula(doubled)) }];
}
