/**
 * What the laws look for after a race. The promise is serializability: steps that overlap end as they would in series.
 */

import assert from 'node:assert';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import {
  answerInWords,
  areAlike,
  areSameState,
  columnsBetween,
  type Effect,
  isAmong,
  isMasked,
  isNewRecord,
  isOutside,
  isRecord,
  pairsOf,
  tablesOf,
} from '../model/index.ts';
import { briefLineOf } from './brief.ts';
import { inOtherState } from './compensation.ts';
import { type Facts, type Found, type RaceFacts, type Violation, withCheck } from './facts.ts';
import { onlyLacksColumns } from './path.ts';
import {
  type Answers,
  distanceFrom,
  hasFailed,
  isAlone,
  isRefused,
  isSerial,
  type Order,
  sides,
  winnersIn,
} from './serial-orders.ts';
import { differenceIn, listed, times, worstFirst } from './summary.ts';

const countIn = (effects: readonly Effect[], table: string): number =>
  effects.filter((one) => one.table === table && isNewRecord(one)).length;
const mostIn = (orders: readonly Order[], table: string): number =>
  maxOf(orders.map((one) => countIn(one.effects, table)));
const lastAnswer = (steps: Answers[0]): string => answerInWords(steps?.at(-1) ?? { outcome: 'no answer' });
const isNumber = (value = ''): boolean => /^[+-]?\d+(?:\.\d+)?$/.test(value);

const surplusOf = ({ extra, effects, race }: RaceFacts): readonly Effect[] =>
  extra.filter((one) => isNewRecord(one) && countIn(effects, one.table) > mostIn(race.orders, one.table));

/** A service may keep the promise in spirit, with a further row of a form that no order has, such as a refund. */
function violation(facts: RaceFacts, summary: string, rest: Omit<Violation, 'summary'>): Violation {
  const usual = facts.race.orders.flatMap(({ effects }) => effects);
  const mayCompensate = surplusOf(facts).filter((row) => !isAmong(row, usual) && !onlyLacksColumns(row, usual));
  return { ...rest, summary: withCheck(facts, summary), mayCompensate };
}

export function twoWinners(facts: RaceFacts): Found {
  const { race, extra } = facts;
  const { told, alike, orders, isRepeat } = race;
  const serial = orders.filter(isSerial);
  const isRivalry = serial.every((order) => winnersIn(order.told, race).length < 2);
  if (winnersIn(told, race).length < 2 || !isRivalry) return undefined;
  const losers = serial.flatMap((order) =>
    sides.flatMap((side) => (winnersIn(order.told, race).includes(side) ? [] : [order.told[side]])),
  );
  const [one, other] = orders.filter(isAlone) as [Order, Order];
  // With the state of an order, there is harm only if one actor has overwritten what the other was promised.
  const isOverwritten = !isRepeat && losers.every(isRefused) && distanceFrom(one, other.effects, race) > 0;
  if (alike.length > 0 && !isOverwritten) return undefined;
  const answers = [...new Set(told.map(lastAnswer))].join(' and ');
  const refusal = losers[0]?.find((step) => isRefused([step]));
  const second = refusal === undefined ? lastAnswer(losers[0] ?? null) : answerInWords(refusal);
  const outside = tablesOf(surplusOf(facts).filter(isOutside));
  const harm = outside.length === 0 ? '' : `, and ${listed(outside)} took effect for both`;
  const summary = `both were told ${answers}${harm}; one after the other, the second is told ${second}`;
  return violation(facts, summary, { effects: extra, isFinal: true });
}

/** The state can't show this: whichever copy comes last leaves what one alone does. */
export function credentialUsedTwice({ race, isSpentTwice }: RaceFacts): Found {
  if (!isSpentTwice) return undefined;
  const second = lastAnswer(race.orders.find(isSerial)?.told.find(isRefused) ?? null);
  return `a credential works twice: both were told ${lastAnswer(race.told[0])}; one after the other, the second is told ${second}`;
}

export const sameNumbers = ({ sameNumbers: names = [] }: Facts): Found =>
  names.length > 0 &&
  names.map((name) => ({
    summary: `two customers have got the same ${name}; one after the other, each gets its own`,
    columns: [name],
    isFinal: true,
  }));

export const surplusRows = (facts: RaceFacts): readonly Violation[] =>
  worstFirst(surplusOf(facts)).map((row) => {
    const count = times(countIn(facts.effects, row.table));
    const most = times(mostIn(facts.race.orders, row.table));
    const summary = `${briefLineOf(row)} is there ${count}; one after the other, it is there ${most}`;
    return violation(facts, summary, { effects: [row], isFinal: true });
  });

export function rowsLostInRace(facts: RaceFacts): Found {
  const { missing, effects, race } = facts;
  const leastIn = (table: string): number => minOf(race.candidates.map((one) => countIn(one.effects, table)));
  const rows = missing.filter((one) => isNewRecord(one) && countIn(effects, one.table) < leastIn(one.table));
  const summary = `${differenceIn({ missing: rows, extra: [] })}, unlike in any order`;
  const lost = violation(facts, summary, { effects: rows });
  return rows.length > 0 && { ...lost, mayCompensate: [...(lost.mayCompensate ?? []), ...inOtherState(facts)] };
}

export function lostUpdates(facts: RaceFacts): Found {
  const { effects, extra, missing, race } = facts;
  if (race.told.some(hasFailed)) return undefined;
  const found: Violation[] = [];
  for (const [at, to] of pairsOf(extra, missing)) {
    const row = extra[at];
    const usual = missing[to];
    assert(row !== undefined && usual !== undefined, 'a pair has a row on either side');
    for (const column of row.kind === 'rows' ? columnsBetween(row, usual) : []) {
      const value = row.cells.get(column);
      const expected = usual.cells.get(column);
      const count = (among: readonly Effect[]): number =>
        among.filter((one) => areAlike(one, row) && one.cells.get(column) === value).length;
      const alone = race.orders.find((order) => isAlone(order) && count(order.effects) > 0);
      const isAsInNoOrder = race.orders.filter(isSerial).every((order) => count(order.effects) < count(effects));
      // A second click may be told apart in many ways, and a time says nothing of who has set it.
      const isTelling = (isNumber(value) && isNumber(expected)) || !(race.isRepeat || isMasked(usual, column));
      if (alone === undefined || !isAsInNoOrder || !isTelling) continue;
      const who = race.isRepeat ? 'one' : race.actors[alone.told[0] === null ? 1 : 0];
      const summary = `both have succeeded, but ${row.table}.${column} is ${value ?? 'unchanged'}, as after ${who} alone, and not ${expected ?? 'unchanged'}`;
      found.push(violation(facts, summary, { effects: [row], columns: [column] }));
    }
  }
  return [...found, ...rowsTakenByBoth(facts)];
}

/** One after the other, each takes a free row. Here the second has overwritten the first. Numbers add up instead. */
function rowsTakenByBoth(facts: RaceFacts): readonly Violation[] {
  const { effects, missing, race } = facts;
  const takenIn = (all: readonly Effect[], row: Effect): number => all.filter((one) => areAlike(one, row)).length;
  const isShort = (row: Effect): boolean =>
    race.orders.every((order) => {
      const surplus = takenIn(order.effects, row) - takenIn(effects, row);
      return isSerial(order) ? surplus > 0 : !isAlone(order) || surplus === 0;
    });
  return missing
    .filter((row) => !race.isRepeat && row.kind === 'rows' && row.is !== 'added' && isShort(row))
    .filter((row) =>
      [...row.cells.values()].some((value) => value !== '*' && (row.is === 'removed' || !/^[+-]/.test(value))),
    )
    .map((row) =>
      violation(
        facts,
        `both have succeeded, but with the same row of ${row.table}; one after the other, each gets its own`,
        { effects: [row] },
      ),
    );
}

/** A number has made the steps of both actors, of which every order makes only one. */
export function stepsOfBoth(facts: RaceFacts): readonly Violation[] {
  const { extra, missing, race } = facts;
  return [...pairsOf(extra, missing)].flatMap(([at, to]) => {
    const [row, usual] = [extra[at], missing[to]] as [Effect, Effect];
    const numberIn = ({ effects }: Order, column: string): number =>
      Number(effects[pairsOf([usual], effects).get(0) ?? -1]?.cells.get(column) ?? 0);
    return (row.kind === 'rows' ? columnsBetween(row, usual) : []).flatMap((column) => {
      const before = race.orders.flatMap((order) => (order.told.some(Boolean) ? [] : numberIn(order, column)))[0] ?? 0;
      const stepIn = (order: Order): number => numberIn(order, column) - before;
      const [one = 0, other = 0] = race.orders.filter(isAlone).map(stepIn);
      const step = Number(row.cells.get(column)) - before;
      const isBeyond = race.orders.every((order) => Math.abs(stepIn(order)) < Math.abs(step));
      if (!isBeyond || Math.abs(step - one - other) > 1e-6) return [];
      const values = `${row.cells.get(column)} instead of ${usual.cells.get(column)}`;
      const summary = `${row.table}.${column} ${row.is === 'changed' ? 'has moved by' : 'is'} ${values}, so both have applied that change`;
      return violation(facts, summary, { effects: [row], columns: [column] });
    });
  });
}

/** A key has what the reader finds without the writer. One that the writer leaves too is no copy of the rows. */
export function staleKeys(facts: RaceFacts): Found {
  const { missing, extra, race } = facts;
  const before = race.orders.find(({ told }) => !told.some(Boolean))?.effects ?? [];
  const onlyReads = ({ effects }: Order): boolean => areSameState(effects.filter(isRecord), before.filter(isRecord));
  const leftBy = (isReader: boolean): readonly Effect[] =>
    race.orders.filter((order) => isAlone(order) && onlyReads(order) === isReader).flatMap(({ effects }) => effects);
  const keys = extra.filter(
    (one) => one.kind === 'cache' && isAmong(one, leftBy(true)) && !isAmong(one, leftBy(false)),
  );
  const [key] = keys;
  if (key === undefined || race.isRepeat || race.told.some(hasFailed) || missing.length > 0) return undefined;
  return violation(facts, `${briefLineOf(key)} stays in the cache, which no order leaves, so it is stale`, {
    effects: keys,
  });
}

export function unlikeAnyOrder({ missing, extra, race }: RaceFacts): Found {
  if (missing.length + extra.length === 0)
    return `they were told ${race.told.map(lastAnswer).join(' and ')}, which no serial order with this state gives`;
  const isStale = missing.length === 0 && extra.every(({ kind }) => kind === 'cache');
  const summary = isStale
    ? `${listed(tablesOf(extra))} keeps a value that no order leaves, so it is stale`
    : `${differenceIn({ missing, extra })}, unlike in any order`;
  return { summary, effects: [...missing, ...extra] };
}
