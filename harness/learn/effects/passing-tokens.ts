/**
 * A column may hold a fresh token between two steps, and be empty in the end. A mask on all of it would hide a token
 * that is never cleared. So only the tokens are masked, and the values that the runs share stay as they are.
 */
import type { Change, Runs } from '../../../checkers/effects/index.ts';
import { isNumber } from './fit.ts';
import { valuesBy } from './steady-cells.ts';

const placeOf = ({ by, table }: Change, column: string): string => `${by?.journey}\n${table}.${column}`;

/** Two runs may differ by chance in a number, or in words such as `waiting_for_payment`. */
const mayBeToken = (value: string): boolean =>
  /^\S{12,}$/.test(value) && !isNumber(value) && !/^(?:[a-z_.:-]+|[A-Z_.:-]+|[a-z]*(?:[A-Z][a-z]{2,})+)$/.test(value);

export class PassingTokens {
  /** By journey and column: the values that are no fresh tokens. */
  readonly usual = new Map<string, readonly string[]>();

  /** `ends`: what runs of one journey have changed in the end. `paths`: what some have at any moment. */
  learn(ends: Runs, paths: Runs): void {
    const placesOf = (row: Change, column: string): readonly string[] => [placeOf(row, column)];
    const final = valuesBy(ends, placesOf);
    for (const [place, byRun] of valuesBy(paths, placesOf)) {
      const sets = byRun.map((values) => new Set(values));
      const isShared = (value: string): boolean => sets.every((values) => values.has(value));
      const last = final.get(place)?.flat() ?? [];
      const hasOwnToken = (values: readonly string[]): boolean =>
        values.some((one) => !isShared(one) && mayBeToken(one));
      if (last.every(isShared) && byRun.every(hasOwnToken))
        this.usual.set(place, [...(sets[0] ?? [])].filter(isShared));
    }
  }

  has(row: Change, column: string, value: string): boolean {
    return this.usual.get(placeOf(row, column))?.includes(value) === false && mayBeToken(value);
  }
}
