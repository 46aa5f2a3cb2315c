/** Says in a clause how an ending differs. The worst harm comes first, and a long list is cut short. */
import { harms } from '../../../core/evidence/exploration.ts';
import { areAlike, columnsBetween, type Effect, isNewRecord, isOutside, tablesOf } from '../model/index.ts';
import { isMoney, matters } from '../roles/index.ts';
import type { Differences } from './compare.ts';

const namesMax = 3;

export const times = (count: number): string => ['never', 'once', 'twice'][count] ?? `${count} times`;

/** Its place among `harms`. */
export const harmOf = (effect: Effect): number =>
  harms.indexOf(isMoney(effect) ? 'money' : isOutside(effect) ? 'outside effect' : 'record');

export const recordGravity = 2;

/** Lower is worse. A second shipment is worse than the row of the outbox, or the email, that comes with it. */
export function gravityOf(effect: Effect): number {
  if (isMoney(effect)) return 0;
  if (!(matters(effect) || effect.isUsed)) return recordGravity + 1;
  return isOutside(effect) ? 1 : recordGravity;
}

/** Of two that are as grave, the outside effect comes first. */
export const worstFirst = (effects: readonly Effect[]): readonly Effect[] =>
  effects.toSorted((a, b) => gravityOf(a) - gravityOf(b) || Number(isOutside(b)) - Number(isOutside(a)));

export function listed(names: readonly string[]): string {
  const more = names.length - namesMax;
  return more > 1 ? `${names.slice(0, namesMax).join(', ')} and ${more} more` : names.join(', ');
}

/** The rows and outside effects that are missing, while no other has taken their place. */
export function lacking({ missing, extra }: Pick<Differences, 'missing' | 'extra'>): readonly Effect[] {
  return [...Map.groupBy(missing.filter(isNewRecord), ({ table }) => table)].flatMap(([table, rows]) =>
    rows.slice(extra.filter((one) => one.table === table && one.is === 'added').length),
  );
}

export function differenceIn(differences: Pick<Differences, 'missing' | 'extra'>): string {
  const inOrder = (effects: readonly Effect[]): readonly Effect[] =>
    worstFirst(effects.toSorted((a, b) => (a.table < b.table ? -1 : 1)));
  const missing = inOrder(differences.missing);
  const extra = inOrder(differences.extra);
  const less = tablesOf(missing);
  const more = tablesOf(extra);
  const parts = [
    ['something is missing in', less.filter((table) => !more.includes(table))],
    [
      'something differs in',
      less.filter((table) => more.includes(table)).flatMap((table) => placesThatDiffer(table, [...missing, ...extra])),
    ],
    ['there is more in', more.filter((table) => !less.includes(table))],
  ] as const;
  return parts.flatMap(([words, names]) => (names.length === 0 ? [] : `${words} ${listed(names)}`)).join('; ');
}

/** `orders.state`, if one row has taken the place of another and few columns differ. Otherwise the table. */
function placesThatDiffer(table: string, differing: readonly Effect[]): readonly string[] {
  const rows = differing.filter((effect) => effect.table === table);
  const [one, other] = rows;
  if (one === undefined || other === undefined || rows.length > 2 || !areAlike(one, other)) return [table];
  const columns = columnsBetween(one, other).map((column) => `${table}.${column}`);
  return columns.length > 0 && columns.length <= namesMax ? columns.toSorted() : [table];
}
