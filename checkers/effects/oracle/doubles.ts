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

export function areTwins(one: Form, other: Form): boolean {
  if (areEqual(one, other)) return true;
  const isSameKey = (column: string): boolean => {
    const [key = '', otherKey = ''] = [one.cells.get(column), other.cells.get(column)];
    return (
      key.includes('$') && !isFormula(key) && !isFormula(otherKey) && withoutNumbers(key) === withoutNumbers(otherKey)
    );
  };
  return areAlike(one, other) && columnsBetween(one, other).every(isSameKey);
}

export const twinsIn = (row: Form, state: State): number => state.filter((one) => areTwins(row, one)).length;

/** Two keys that both occur without faults, as those of a customer's first and second order do, name two things. */
function isOfOtherThing(one: Form, other: Form, states: readonly State[]): boolean {
  const isUsual = (key: string | undefined): boolean =>
    states.some((state) => state.some(({ cells }) => cells.values().some((value) => value === key)));
  return columnsBetween(one, other).some((column) => [one, other].every(({ cells }) => isUsual(cells.get(column))));
}

/** How often it is there, and how often a fault-free state has it at most. */
export function timesOf(row: Form, effects: State, states: readonly State[]): readonly [now: number, usual: number] {
  const by = (count: typeof twinsIn) => [count(row, effects), maxOf(states.map((state) => count(row, state)))] as const;
  const equal = by(countOf);
  const isCopy = (other: Form): boolean => areTwins(row, other) && !isOfOtherThing(row, other, states);
  return equal[1] > 0 ? equal : by((_, state) => state.filter(isCopy).length);
}

/** `passing`: the forms of the path. One that no state has may be about to make room for its twin. */
export function isDoubled(row: Effect, effects: State, states: readonly State[], passing: readonly Form[]): boolean {
  if (isAmong(row, passing) && !states.some((state) => isAmong(row, state))) return false;
  const [now, usual] = isNewRecord(row) ? timesOf(row, effects, states) : [0, 0];
  return usual > 0 && now > usual;
}
