/**
 * Names what is wrong with the ending of a race. The promise: steps that overlap end as they would one after the other.
 * A service may keep it in spirit with rows that no order has, such as a refund, so those are only to review.
 */
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { isRead } from '../../journeys/is-read.ts';
import {
  answerInWords,
  areAlike,
  columnsBetween,
  type Effect,
  isAmong,
  isNewRecord,
  isOutside,
  pairsOf,
  tablesOf,
} from '../model/index.ts';
import { namesState } from '../policy/index.ts';
import { briefLineOf } from './brief.ts';
import { onlyAsks, type Wrong, weightOf } from './failure-rules.ts';
import { onlyLacksColumns } from './path.ts';
import {
  differencesFrom,
  distanceFrom,
  fittingOrders,
  hasFailed,
  isAlone,
  isKnown,
  isRefused,
  isSerial,
  type Order,
  type RaceSeen,
  sides,
  type Told,
  winnersIn,
} from './serial-orders.ts';
import { differenceIn, listed, times } from './summary.ts';

export interface JudgedRace {
  readonly nearest: Order;
  /** Absent: the ending is expected. */
  readonly wrong: Wrong | undefined;
}

interface Facts extends RaceSeen, ReturnType<typeof differencesFrom> {
  readonly effects: readonly Effect[];
  readonly serial: readonly Order[];
  /** Those whose answers fit, or else the serial ones. */
  readonly candidates: readonly Order[];
  /** The orders that have this state, whatever their answers are. */
  readonly alike: readonly Order[];
}

/** `mayRetry`: bookkeeping shows a try that no order has, so work that is missing may still come. */
export function judgeRace(effects: readonly Effect[], race: RaceSeen, mayRetry: boolean): JudgedRace {
  const [fitting, serial] = [fittingOrders(race), race.orders.filter(isSerial)];
  const candidates = fitting.length > 0 ? fitting : serial;
  const distance = (order: Order): number => distanceFrom(order, effects, race);
  const nearest = candidates.reduce((best, order) => (distance(order) < distance(best) ? order : best));
  const alike = race.orders.filter((order) => distance(order) === 0);
  // One customer has sent both copies, so it doesn't matter which of them was told that it did the work.
  const isAsInSeries = race.isRepeat && alike.some(isSerial) && !race.told.every(isRefused);
  if (isAsInSeries || alike.some((order) => fitting.includes(order))) return { nearest, wrong: undefined };
  const facts = { ...race, ...differencesFrom(nearest, effects, race), effects, serial, candidates, alike };
  // The loser of several steps rightly keeps its first ones.
  const hasSteps = race.orders.some(({ told }) =>
    told.some((steps) => (steps?.filter(({ name }) => !isRead(name)).length ?? 0) > 1),
  );
  // An answer that no order has may be a refusal in other words.
  const isPlain = sides.every((side) => hasFailed(race.told[side]) || isKnown(race, side));
  const rules = [
    twoWinners,
    ...(hasSteps ? [] : [doubled]),
    ...(hasSteps || mayRetry || !isPlain ? [] : [lost, lostUpdate]),
  ];
  const broken = (): Wrong | undefined => rules.map((rule) => rule(facts)).find(Boolean);
  return { nearest, wrong: (mayBeCompensated(facts) ? undefined : broken()) ?? different(facts) };
}

const countIn = (effects: readonly Effect[], table: string): number =>
  effects.filter((one) => one.table === table && isNewRecord(one)).length;
const mostIn = (orders: readonly Order[], table: string): number =>
  maxOf(orders.map((one) => countIn(one.effects, table)));
const lastAnswer = (steps: Told[0]): string => answerInWords(steps?.at(-1) ?? { outcome: 'no answer' });

const surplusOf = ({ extra, effects, orders }: Facts): readonly Effect[] =>
  extra.filter((one) => isNewRecord(one) && countIn(effects, one.table) > mostIn(orders, one.table));

/** There is a further row of a form that no order has, or work still waits. */
function mayBeCompensated(facts: Facts): boolean {
  const usual = facts.orders.flatMap(({ effects }) => effects);
  const isNew = (row: Effect): boolean => !isAmong(row, usual) && !onlyLacksColumns(row, usual);
  return surplusOf(facts).some(isNew) || facts.extra.some(({ kind }) => kind === 'queue');
}

function twoWinners(facts: Facts): Wrong | undefined {
  const { told, serial, alike, orders, isRepeat, extra } = facts;
  const isRivalry = serial.every((order) => winnersIn(order.told, facts).length < 2);
  if (winnersIn(told, facts).length < 2 || !isRivalry) return undefined;
  const losers = serial.flatMap((order) =>
    sides.flatMap((side) => (winnersIn(order.told, facts).includes(side) ? [] : [order.told[side]])),
  );
  const [one, other] = orders.filter(isAlone) as [Order, Order];
  // With the state of an order, there is harm only if one actor has overwritten what the other was promised.
  const isOverwritten = !isRepeat && losers.every(isRefused) && distanceFrom(one, other.effects, facts) > 0;
  if (alike.length > 0 && !isOverwritten) return undefined;
  const answers = [...new Set(told.map(lastAnswer))].join(' and ');
  const refusal = losers[0]?.find((step) => isRefused([step]));
  const second = refusal === undefined ? lastAnswer(losers[0] ?? null) : answerInWords(refusal);
  const outside = tablesOf(surplusOf(facts).filter(isOutside));
  const harm = outside.length === 0 ? '' : `, and ${listed(outside)} took effect for both`;
  const summary = `both were told ${answers}${harm}; one after the other, the second is told ${second}`;
  return { kind: 'two winners', summary, isFinal: true, ...weightOf(extra) };
}

function doubled(facts: Facts): Wrong | undefined {
  const rows = surplusOf(facts).filter((one) => !(one.kind === 'call' && onlyAsks(one.table)));
  const row = rows.find(isOutside) ?? rows[0];
  if (row === undefined) return undefined;
  const [count, most] = [countIn(facts.effects, row.table), mostIn(facts.orders, row.table)];
  const summary = `${briefLineOf(row)} is there ${times(count)}; one after the other, it is there ${times(most)}`;
  return { kind: 'doubled', summary, isFinal: true, ...weightOf(rows) };
}

function lost({ missing, effects, candidates, alike, isRepeat }: Facts): Wrong | undefined {
  const least = (table: string): number => minOf(candidates.map((one) => countIn(one.effects, table)));
  const rows = missing.filter((one) => isNewRecord(one) && countIn(effects, one.table) < least(one.table));
  if (rows.length === 0) return undefined;
  // A service may merge equal requests that overlap.
  if (isRepeat && alike.some(isAlone))
    return { kind: 'review', summary: 'the two had the effect of one; one after the other, each has its own' };
  return {
    kind: 'lost',
    summary: `${differenceIn({ missing: rows, extra: [] })}, unlike in any order`,
    ...weightOf(rows),
  };
}

/** A number has the value that one actor alone gives it, and that no serial order has. */
function lostUpdate(facts: Facts): Wrong | undefined {
  const { told, serial, orders, effects, extra, missing, actors, isRepeat } = facts;
  if (told.some(hasFailed)) return undefined;
  const isNumber = (value = ''): boolean => /^[+-]?\d+(?:\.\d+)?$/.test(value);
  for (const [at, to] of pairsOf(extra, missing)) {
    const row = extra[at] as Effect;
    const usual = missing[to] as Effect;
    for (const column of row.kind === 'rows' ? columnsBetween(row, usual) : []) {
      const value = row.cells.get(column);
      const expected = usual.cells.get(column);
      const count = (among: readonly Effect[]): number =>
        among.filter((one) => areAlike(one, row) && one.cells.get(column) === value).length;
      const alone = orders.find((order) => isAlone(order) && count(order.effects) > 0);
      const isAsInNoOrder = serial.every((order) => count(order.effects) < count(effects));
      if (alone === undefined || !isAsInNoOrder || !isNumber(value) || !isNumber(expected) || namesState(column))
        continue;
      const who = isRepeat ? 'one' : actors[alone.told[0] === null ? 1 : 0];
      return {
        kind: 'lost update',
        summary: `both have succeeded, but ${row.table}.${column} is ${value}, as after ${who} alone, and not ${expected}`,
      };
    }
  }
  return undefined;
}

function different({ missing, extra, told }: Facts): Wrong {
  if (missing.length + extra.length === 0)
    return {
      kind: 'review',
      summary: `they were told ${told.map(lastAnswer).join(' and ')}, which no order with this state has`,
    };
  const isStale = missing.length === 0 && extra.every(({ kind }) => kind === 'cache');
  const summary = isStale
    ? `${listed(tablesOf(extra))} keeps a value that no order leaves, so it is stale`
    : `${differenceIn({ missing, extra })}, unlike in any order`;
  return { kind: 'review', summary, ...weightOf([...missing, ...extra]) };
}
