/** Which rows are there too often. A retry may write its row under a key with another number, such as `$id:2`. */
import { maxOf } from '../../../core/util/extremes.ts';
import {
  areAlike,
  areEqual,
  columnsBetween,
  countOf,
  type Effect,
  type Form,
  isAmong,
  isFormula,
  isNewRecord,
} from '../model/index.ts';

type State = readonly Effect[];

/** Only the numbers beside the customer's id go. A word there, as in `$id:refund`, says that it is another thing. */
const withoutNumbers = (key: string): string =>
  key.replace(/(\$[a-z\d]+)|[^\p{L}$]*[\d*][^\p{L}$]*/giu, (_, id: string | undefined) => id ?? '');

const areNumberedAlike = (key = '', otherKey = ''): boolean =>
  key.includes('$') && !isFormula(key) && !isFormula(otherKey) && withoutNumbers(key) === withoutNumbers(otherKey);

function areTwins(one: Form, other: Form): boolean {
  const isSameKey = (column: string): boolean => areNumberedAlike(one.cells.get(column), other.cells.get(column));
  return areEqual(one, other) || (areAlike(one, other) && columnsBetween(one, other).every(isSameKey));
}

export const twinsIn = (row: Form, state: State): number => state.filter((one) => areTwins(row, one)).length;

/** As `order_id` does to a row of `orders`. */
const refersTo = (column: string, { table }: Form): boolean =>
  column.toLowerCase().includes(table.toLowerCase().replace(/^.*[./]|(ie|e)?s$/g, ''));

/**
 * A customer may number its own orders. So two keys name two things if fault-free runs have both, in a column of that
 * name or in the table that it refers to.
 */
export function isOfOtherThing(one: Form, other: Form, states: readonly State[]): boolean {
  const isUsual = (column: string, key: string): boolean =>
    states
      .flat()
      .some((row) =>
        [...row.cells].some(([name, value]) => value === key && (name === column || refersTo(column, row))),
      );
  return [...one.cells].some(([column, key]) => {
    const otherKey = other.cells.get(column) ?? key;
    return key !== otherKey && areNumberedAlike(key, otherKey) && isUsual(column, key) && isUsual(column, otherKey);
  });
}

export const areCopies = (one: Form, other: Form, states: readonly State[]): boolean =>
  areTwins(one, other) && !isOfOtherThing(one, other, states);

/** How often it is there, and how often a fault-free state has it at most. */
export function timesOf(row: Form, effects: State, states: readonly State[]): readonly [now: number, usual: number] {
  const by = (count: typeof twinsIn) => [count(row, effects), maxOf(states.map((state) => count(row, state)))] as const;
  const equal = by(countOf);
  return equal[1] > 0 ? equal : by((_, state) => state.filter((other) => areCopies(row, other, states)).length);
}

/** `passing`: the forms of the path. One that no state has may be about to make room for its twin. */
export function isDoubled(row: Effect, effects: State, states: readonly State[], passing: readonly Form[]): boolean {
  if (isAmong(row, passing) && !states.some((state) => isAmong(row, state))) return false;
  const [now, usual] = isNewRecord(row) ? timesOf(row, effects, states) : [0, 0];
  return usual > 0 && now > usual;
}
