/**
 * Tells a time from a quantity that looks like one, such as 1,797,614,428 credits. A time moves with the clock. A
 * number that doesn't, and has the same value or makes the same step in every fault-free run, is a quantity.
 */

import type { Change, Epoch } from '../../../checkers/effects/index.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { hourMs, minuteMs, timeIn } from '../../system/index.ts';
import { differenceOf } from './numbers.ts';
import { isMultipleOf, type Period, stepBetween, timeOf } from './offsets.ts';
import type { Values } from './row-difference.ts';

/** `undefined`: it is no number, or one that nobody takes for a time, or a time for certain. */
export function epochOf({ was, is }: Values, column: string, period: Period): Epoch | undefined {
  const time = timeOf(is, column, period);
  if (time === undefined || timeIn(is) !== undefined) return undefined;
  const { fromMs, toMs } = period;
  // It may be the same in some runs too, as the time at which a service has started is.
  const isPresent = time.ms > Math.min(performance.timeOrigin, fromMs) - hourMs && time.ms < toMs + hourMs;
  if (isPresent) return undefined;
  const difference = differenceOf(was, is);
  const isStep = stepBetween(was, is, column, period) !== undefined;
  return {
    asQuantity: difference ?? String(is),
    // It may have lost the fractions of its second.
    leadMs: [time.ms - toMs, time.ms + 1000 - fromMs],
    isRound: difference === undefined ? isMultipleOf(minuteMs, time.ms) : isStep,
  };
}

/** As `table.column`. `runs`: what the same journey has changed in the end. */
export function quantitiesIn(runs: readonly (readonly Change[])[]): readonly string[] {
  const sightings = runs.flatMap((changes, run) =>
    changes.flatMap(({ table, epochs = new Map<string, Epoch>() }) =>
      [...epochs].map(([column, epoch]) => ({ ...epoch, run, name: `${table}.${column}` })),
    ),
  );
  // A column may have several rows, as a transfer has a debit and a credit.
  const alike = Map.groupBy(sightings, ({ name, asQuantity }) => `${name}\n${asQuantity}`);
  return [...alike.values()].flatMap((same) => {
    const firstOfEachRun = runs.flatMap((_, run) => same.find((one) => one.run === run) ?? []);
    const isSteady = firstOfEachRun.length === runs.length && !same.some(({ isRound }) => isRound);
    return isSteady && !mayMoveWithClock(firstOfEachRun) ? (same[0]?.name ?? []) : [];
  });
}

/** Does one distance from the clock fit them all? */
const mayMoveWithClock = (epochs: readonly Epoch[]): boolean =>
  maxOf(epochs.map(({ leadMs: [least] }) => least)) <= minOf(epochs.map(({ leadMs: [, most] }) => most));

export function withQuantities(change: Change, quantities: ReadonlySet<string>): Change {
  const { table, cells, epochs = new Map<string, Epoch>() } = change;
  const read = [...epochs].flatMap(([column, { asQuantity }]) =>
    quantities.has(`${table}.${column}`) ? [[column, asQuantity] as const] : [],
  );
  return { ...change, cells: new Map([...cells, ...read]) };
}
