/**
 * Compares the ending of a race with its *orders*: the runs in which the actors came one after the other, alone, or not
 * at all. An order fits if it has the answers that the actors got. One who was refused may as well be absent from it,
 * and one without an answer was promised nothing.
 */

import { errorsResult, isRead, type ToldStep } from '../../../core/evidence/steps.ts';
import {
  type Effect,
  hasErrorType,
  type IsLeftOut,
  isAmong,
  leavingOut,
  minus,
  withoutCodes,
  withoutPolls,
} from '../model/index.ts';

/** By actor. `null`: it did not act. */
export type Answers = readonly [readonly ToldStep[] | null, readonly ToldStep[] | null];

export interface Order {
  readonly told: Answers;
  readonly effects: readonly Effect[];
}

/** Plain data, which is stored with an ending. */
export interface RaceObservation {
  readonly actors: readonly [string, string];
  /** Both actors have sent the same request. */
  readonly isRepeat: boolean;
  readonly told: Answers;
  readonly orders: readonly Order[];
}

export const sides = [0, 1] as const;

/** Equal answers have equal texts. */
export const answerOf = (steps: Answers[0]): string =>
  JSON.stringify(
    steps &&
      withoutPolls(steps).map(({ name, outcome, status, result, said }) => [
        withoutCodes(name),
        outcome,
        status,
        result,
        said,
      ]),
  );

export const isSerial = ({ told }: Order): boolean => !told.includes(null);
export const isAlone = (order: Order): boolean => !isSerial(order) && order.told.some(Boolean);

const isUnanswered = (steps: Answers[0]): boolean => steps?.some(({ outcome }) => outcome === 'no answer') === true;

/** GraphQL has no statuses, so there the name of the result tells. */
export const isRefused = (steps: Answers[0]): boolean =>
  steps?.some(
    ({ outcome, result = '' }) => outcome === 'refused' || result === errorsResult || hasErrorType(result),
  ) === true;

export const hasFailed = (steps: Answers[0]): boolean => isUnanswered(steps) || isRefused(steps);

const writesIn = (steps: Answers[0]): readonly ToldStep[] => steps?.filter(({ name }) => !isRead(name)) ?? [];

/** The actors that have succeeded, and whose writes got the answers that they get alone. */
export function winnersIn(told: Answers, { orders }: RaceObservation): readonly number[] {
  const isAsAlone = (side: 0 | 1): boolean =>
    orders.some(
      (one) =>
        isAlone(one) &&
        one.told[side] !== null &&
        answerOf(writesIn(one.told[side])) === answerOf(writesIn(told[side])),
    );
  return sides.filter((side) => told[side] !== null && !hasFailed(told[side]) && isAsAlone(side));
}

/** Does some order have the answers of this actor? */
const isKnown = ({ told, orders }: RaceObservation, side: 0 | 1): boolean =>
  orders.some((one) => answerOf(one.told[side]) === answerOf(told[side]));

export const hasUnknownAnswer = (race: RaceObservation): boolean =>
  sides.some((side) => !hasFailed(race.told[side]) && !isKnown(race, side));

export const hasSeveralWrites = ({ orders }: RaceObservation): boolean =>
  orders.some(({ told }) => told.some((steps) => writesIn(steps).length > 1));

export interface NearestOrders {
  readonly isAllowed: boolean;
  /** Those whose answers fit, or else the serial ones, and the nearest of them. */
  readonly candidates: readonly Order[];
  readonly nearest: Order;
  /** The orders that have this state, whatever their answers are. */
  readonly alike: readonly Order[];
}

export function nearestOrders(effects: readonly Effect[], race: RaceObservation): NearestOrders {
  const fitting = fittingOrders(race);
  const candidates = fitting.length > 0 ? fitting : race.orders.filter(isSerial);
  const distance = (order: Order): number => distanceFrom(order, effects, race);
  const nearest = candidates.reduce((best, order) => (distance(order) < distance(best) ? order : best));
  const alike = race.orders.filter((order) => distance(order) === 0);
  // One customer has sent both copies, so it doesn't matter which of them was told that it did the work.
  const isAsInSeries = race.isRepeat && alike.some(isSerial) && !race.told.every(isRefused);
  return { isAllowed: isAsInSeries || alike.some((order) => fitting.includes(order)), candidates, nearest, alike };
}

function fittingOrders(race: RaceObservation): readonly Order[] {
  const { told, orders, isRepeat } = race;
  const fits = (order: Order, side: 0 | 1): boolean => {
    const got = told[side];
    const usual = order.told[side];
    if (answerOf(got) === answerOf(usual)) return true;
    // What it was promised before it failed still holds.
    const failedAt = got?.findIndex((step) => hasFailed([step])) ?? -1;
    const promised = failedAt === -1 ? [] : writesIn(got?.slice(0, failedAt) ?? []);
    if (answerOf(promised) !== answerOf(writesIn(usual).slice(0, promised.length))) return false;
    if (isUnanswered(got)) return true;
    // A step that is refused in every order, such as a lookup, is no refusal of the actor.
    const isUsual = orders.some((one) => isAlone(one) && answerOf(one.told[side]) === answerOf(got));
    if (isRefused(got) && !isUsual) return usual === null || isRefused(usual);
    // Such as "in progress". The work must be done then, which the other copy of a request may have done.
    return !isKnown(race, side) && (usual !== null || (isRepeat && isAlone(order)));
  };
  return orders.filter((order) => sides.every((side) => fits(order, side)));
}

/** A cache may lack any key, and have those that a serial order leaves. */
export function differencesFrom(
  order: Order,
  effects: readonly Effect[],
  { orders }: RaceObservation,
): Record<'missing' | 'extra', readonly Effect[]> {
  const isCached = ({ kind, is }: Effect): boolean => kind === 'cache' && is === 'added';
  const serial = orders.filter(isSerial).flatMap((one) => one.effects);
  return {
    missing: minus(order.effects, effects).filter((one) => !isCached(one)),
    extra: minus(effects, order.effects).filter((one) => !(one.kind === 'cache' && isAmong(one, serial))),
  };
}

export function distanceFrom(order: Order, effects: readonly Effect[], race: RaceObservation): number {
  const { missing, extra } = differencesFrom(order, effects, race);
  return missing.length + extra.length;
}

export const raceWithout = (race: RaceObservation, isLeftOut: IsLeftOut): RaceObservation => ({
  ...race,
  orders: race.orders.map((order) => ({ ...order, effects: leavingOut(order.effects, isLeftOut) })),
});
