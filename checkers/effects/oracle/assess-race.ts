/** From what an attempt at a race has seen to its finding. */

import type { Ending } from '../../../core/evidence/exploration.ts';
import { namesCredential } from '../../../core/secrets/index.ts';
import { type Effect, leavingOut, lineOf, minus, stepInWords, tablesOf } from '../model/index.ts';
import { countsTries, holdsRetries, suspectsIn } from '../roles/index.ts';
import { compare } from './compare.ts';
import { logsOfDeliveries } from './delivery-logs.ts';
import { type Assessment, findingOf, type Observation } from './finding.ts';
import { judge } from './judge.ts';
import {
  differencesFrom,
  isRefused,
  isSerial,
  type NearestOrders,
  nearestOrders,
  type RaceObservation,
  raceWithout,
  sides,
  winnersIn,
} from './serial-orders.ts';
import type { Standard } from './weigh.ts';

/** A race needs no baseline of its journey. */
export type RaceStandard = Omit<Standard, 'baseline'> & { readonly baseline: Standard['baseline'] | undefined };

/** A race is right if it ends like one of its serial orders, apart from bookkeeping. */
export function assessRace(seen: Observation, whole: RaceObservation, standard: RaceStandard): Assessment {
  const { rulings, tolerance } = standard;

  // 1. Leave out what the accept file ignores, and what may be only bookkeeping.
  const known = raceWithout(whole, rulings.isIgnored);
  const { isSuspected, suspects } = bookkeepingIn(seen, known, standard);
  const effects = leavingOut(seen.effects, isSuspected);
  const race = raceWithout(known, isSuspected);

  // 2. Compare the rest with the serial order that it is closest to.
  const orders = nearestOrders(effects, race);
  const { missing, extra } = differencesFrom(orders.nearest, effects, race);
  // Without the keys of a cache that may differ.
  const nearest = [...minus(effects, extra), ...missing];
  const written = tablesOf(race.orders.flatMap((order) => order.effects));
  const tables = { isWritten: (table: string) => written.includes(table), isNamed: rulings.isNamed };
  const { compared: rows, differences } = compare([], effects, { steps: [], states: [nearest], path: [] }, tables);
  const compared = { ...rows, ...answersIn(race) };

  // 3. A tolerance may allow a difference. And equal rows may hide a number given out twice, or a token spent twice.
  const left = tolerance?.without({ missing, extra }, nearest, []);
  const isTolerated = missing.length + extra.length > 0 && left?.missing.length === 0 && left.extra.length === 0;
  const numbers = sharedNumbersIn(seen, race, orders).filter((name) => !withTables(name).some(rulings.isIgnored));
  const sameNumbers = numbers.filter((name) => !withTables(name).some(isSuspected));
  const isSpentTwice = orders.isAllowed && winnersIn(race.told, race).length === 2 && spendsCredential(known);
  const isAllowed = (orders.isAllowed && !isSpentTwice) || isTolerated;

  // 4. Let the laws name what is wrong.
  const isRetrying = suspects.some((name) => holdsRetries(name) || countsTries(name));
  const facts = { ...seen, sameNumbers, effects, missing, extra, isRetrying, isSpentTwice };
  const judgement = judge({ ...facts, race: { ...race, ...orders, isAllowed } }, rulings.isOverruled);
  const comparison = { compared, differences: { ...differences, unfamiliar: differences.extra } };
  return {
    compared,
    finding: judgement && findingOf(seen, comparison, judgement, rulings),
    suspects: [...new Set([...suspects, ...numbers.flatMap(withTables).filter(isSuspected)])],
  };
}

/** By name. `suspects`: those that differ from every serial order, so that a person is asked about them. */
function bookkeepingIn(
  seen: Observation,
  { orders }: RaceObservation,
  { baseline, rulings }: RaceStandard,
): { isSuspected(name: string): boolean; readonly suspects: readonly string[] } {
  // A stale key is what a race leaves in a cache, so keys are compared.
  const records = [seen, ...orders].flatMap(({ effects }) => effects.filter(({ kind }) => kind !== 'cache'));
  const logs = logsOfDeliveries(seen, baseline?.states.at(-1) ?? []);
  const names = [...suspectsIn(records), ...logs].filter((name) => !rulings.isNamed(name));
  const differs = (name: string): boolean =>
    orders.every((order) => partOf(order.effects, name) !== partOf(seen.effects, name));
  return { isSuspected: (name) => names.includes(name), suspects: names.filter(differs) };
}

/** The last response that each actor has got. */
function answersIn({ told, actors }: RaceObservation): Pick<Ending, 'told' | 'steps'> {
  return {
    told: told.flat().some((step) => step?.outcome === 'no answer') ? 'no answer' : 'success',
    steps: sides.flatMap((side) => told[side]?.slice(-1).map((step) => `${actors[side]}: ${stepInWords(step)}`) ?? []),
  };
}

/** The columns in which both actors have stored the same number, such as that of an invoice. */
function sharedNumbersIn(seen: Observation, { told }: RaceObservation, orders: NearestOrders): readonly string[] {
  // Two may ask for one slot. If one of them is then refused, and that step leaves nothing, only the other has got it.
  const hasLoser = sides.some((side) => isRefused(told[side]) && orders.nearest.told[side] === null);
  return orders.isAllowed && hasLoser ? [] : (seen.sameNumbers ?? []);
}

/** `shop.invoices.number` gives `shop`, `shop.invoices` and itself. */
const withTables = (name: string): readonly string[] =>
  [...name.matchAll(/\.|$/g)].map(({ index }) => name.slice(0, index));

/** In series, the second copy is not let in, or it is refused after the first has used up a stored token. */
function spendsCredential({ isRepeat, orders }: RaceObservation): boolean {
  const serial = orders.find(isSerial);
  const refusal = serial?.told.flat().find((step) => step && isRefused([step]));
  // Giving a credential up twice gains nothing.
  if (!isRepeat || !serial || !refusal || /^DELETE |(?:log|sign)[-_]?out/i.test(refusal.name)) return false;
  if (refusal.status === 401 || refusal.status === 403) return true;
  const before = orders.find(({ told }) => !told.some(Boolean))?.effects ?? [];
  return minus(before, serial.effects).some(({ table, cells }) => {
    // A field inside a column is rather the token of a form, which a session keeps against double clicks.
    const columns = [...cells.keys()].filter((column) => namesCredential(column) && !column.includes('.'));
    const isGone = (column: string): boolean =>
      !serial.effects.some((one) => one.table === table && one.cells.get(column) === cells.get(column));
    return namesCredential(table) || columns.some(isGone);
  });
}

/** The rows of a table, or the values of a `table.column`. */
function partOf(effects: readonly Effect[], name: string): string {
  const values = effects.flatMap(({ table, cells }) =>
    name.startsWith(`${table}.`) ? (cells.get(name.slice(table.length + 1)) ?? []) : [],
  );
  return [...effects.filter(({ table }) => table === name).map(lineOf), ...new Set(values)].sort().join('\n');
}
