/** A column may be the same for single customers, and vary in a crowd, as the size of a batch does. */

import {
  type Baseline,
  columnsBetween,
  formsOn,
  isAmong,
  type JudgedEnding,
  minus,
  namesState,
  namesValue,
  pairsOf,
  type Rulings,
} from '../../../../../checkers/effects/index.ts';
import type { Question } from '../../../../../core/evidence/exploration.ts';

const valuesShown = 5;

/**
 * One for each column that varies among customers without faults. It is then not compared, and so excuses nothing else.
 */
export function questionsOnVariation(
  endings: readonly JudgedEnding[],
  baselineOf: (journey: string) => Baseline,
  { isNamed }: Rulings,
): readonly Question[] {
  const cells = [...new Set(endings.filter(({ told }) => told === 'success'))].flatMap(({ journey, seen }) => {
    const { states, path } = baselineOf(journey);
    const done = states.at(-1) ?? [];
    const [extra, missing] = [minus(seen.effects, done), minus(done, seen.effects)];
    return [...pairsOf(extra, missing)].flatMap(([at, usualAt]) => {
      const [row, usual] = [extra[at], missing[usualAt]];
      // Unfinished work, a state and an amount stay endings, since `ignore` would hide what faults do to them.
      if (row?.is !== 'added' || usual === undefined || isAmong(row, formsOn(path))) return [];
      const columns = columnsBetween(row, usual);
      if (columns.some((column) => namesState(column) || namesValue(column))) return [];
      return columns.flatMap((column) =>
        [usual, row].map(({ table, cells: own }) => ({ name: `${table}.${column}`, value: own.get(column) ?? 'NULL' })),
      );
    });
  });
  return [...Map.groupBy(cells, ({ name }) => name)]
    .filter(([name]) => !isNamed(name))
    .map(([name, same]) => {
      const values = [...new Set(same.map(({ value }) => (value === '*' ? 'set' : value)))].slice(0, valuesShown);
      return {
        name,
        text: `${name} varies among customers without any fault (${values.join(', ')}), which may be a bug`,
      };
    });
}
