/** What a journey has left in a store or at a stand-in, without the values that differ in every run. */
import type { Change } from './change.ts';
import type { GivenRoles } from './roles.ts';

/** One state of a row. Neither its names nor its values have spaces. */
export interface Form extends Pick<Change, 'table' | 'is'> {
  /** By column, in the order of their names. A masked value is `*`. */
  readonly cells: ReadonlyMap<string, string>;
  /** Only the judge sets these, and they are never stored. */
  readonly roles?: GivenRoles;
}

/** Two that differ only in their `messages` are equal, since a broker may deliver more than once. */
export interface Effect extends Form, Pick<Change, 'kind' | 'messages'> {
  /** Of a mail in a fault-free state: a later step uses its link or its code. */
  readonly isUsed?: true;
}

/** The topics of `state` that have got fewer messages. */
export const topicsShortOf = (state: readonly Effect[], effects: readonly Effect[]): readonly Effect[] =>
  state.filter(
    (usual) =>
      (usual.messages ?? 0) > 1 &&
      effects.some((one) => areEqual(one, usual) && (one.messages ?? 1) < (usual.messages ?? 1)),
  );

/** It can't be taken back. */
export const isOutside = ({ kind }: Pick<Effect, 'kind'>): boolean => kind === 'call' || kind === 'mail';

/** An object of S3, or a file. No transaction covers it. */
export const isBlob = ({ kind }: Pick<Effect, 'kind'>): boolean => kind === 'object' || kind === 'file';

/** Unlike a key of a cache or a waiting message, it is meant to stay. */
export const isRecord = (effect: Effect): boolean => effect.kind === 'rows' || isBlob(effect) || isOutside(effect);

export const isNewRecord = (effect: Effect): boolean => isRecord(effect) && effect.is === 'added';

export const isWaiting = ({ kind }: Effect): boolean => kind === 'queue';

export const tablesOf = (forms: readonly Form[]): readonly string[] => [...new Set(forms.map(({ table }) => table))];

/** May they be the same row? */
export const areAlike = (one: Form, other: Form): boolean => one.table === other.table && one.is === other.is;

/** Does `whole` have all values of `part`? */
export function covers(whole: Form, part: Form): boolean {
  if (!areAlike(whole, part)) return false;
  for (const [column, value] of part.cells) if (whole.cells.get(column) !== value) return false;
  return true;
}

export const areEqual = (one: Form, other: Form): boolean => one.cells.size === other.cells.size && covers(one, other);

export const isAmong = (form: Form, others: readonly Form[]): boolean => others.some((other) => areEqual(form, other));

export const countOf = (form: Form, others: readonly Form[]): number =>
  others.filter((other) => areEqual(form, other)).length;

/** Each look compares the same forms many times. */
const keys = new WeakMap<Form, string>();

/** For sets of forms, since one journey may write thousands of rows. */
function keyOf(form: Form): string {
  const key = keys.get(form) ?? JSON.stringify([form.table, form.is, ...form.cells]);
  keys.set(form, key);
  return key;
}

export const distinct = <One extends Form>(forms: readonly One[]): readonly One[] => [
  ...new Map(forms.map((form) => [keyOf(form), form])).values(),
];

/** The difference of two multisets: what `all` has more often than `others`. */
export function minus<One extends Form>(all: readonly One[], others: readonly Form[]): readonly One[] {
  const unmatched = Map.groupBy(others, keyOf) as ReadonlyMap<string, Form[]>;
  return all.filter((form) => unmatched.get(keyOf(form))?.pop() === undefined);
}

export const areSameState = (one: readonly Form[], other: readonly Form[]): boolean =>
  one.length === other.length && minus(one, other).length === 0;

export function columnsBetween(one: Form, other: Form): readonly string[] {
  const columns = new Set([...one.cells.keys(), ...other.cells.keys()]);
  return [...columns].filter((column) => one.cells.get(column) !== other.cells.get(column));
}

/**
 * Pairs each form with the nearest of `others`, which is probably the same row in another state. The closest pairs go
 * first. Both are given by their positions.
 */
export function pairsOf(forms: readonly Form[], others: readonly Form[]): ReadonlyMap<number, number> {
  const candidates = forms.flatMap((form, at) =>
    others.flatMap((other, to) => (areAlike(form, other) ? { at, to, distance: distanceBetween(form, other) } : [])),
  );
  const pairs = new Map<number, number>();
  for (const { at, to } of candidates.sort((a, b) => a.distance - b.distance))
    if (!pairs.has(at) && ![...pairs.values()].includes(to)) pairs.set(at, to);
  return pairs;
}

/** An id of the journey says which row it is. So two customers have swapped balances, and not names. */
function distanceBetween(form: Form, other: Form): number {
  const columns = columnsBetween(form, other);
  return columns.length + (columns.some((column) => form.cells.get(column)?.includes('$')) ? 0.5 : 0);
}

export function withColumns<One extends Form>(form: One, isKept: (column: string, value: string) => boolean): One {
  return { ...form, cells: new Map([...form.cells].filter(([column, value]) => isKept(column, value))) };
}

/** Takes a table, or `table.column`. */
export type IsLeftOut = (name: string) => boolean;

/** A change of nothing but columns that are left out is no change. */
export function leavingOut<One extends Form>(forms: readonly One[], isLeftOut: IsLeftOut): readonly One[] {
  return forms.flatMap((form) => {
    if (isLeftOut(form.table)) return [];
    const kept = withColumns(form, (column) => !isLeftOut(`${form.table}.${column}`));
    if (kept.cells.size === form.cells.size) return form;
    return kept.is === 'changed' && kept.cells.size === 0 ? [] : kept;
  });
}

/** In place of a masked reference that should have moved on to a newer row. */
export const outdated = 'outdated';

/** A time, or a value that differs in every run. */
export const isMasked = ({ cells }: Form, column: string): boolean => cells.get(column)?.includes('*') === true;

/** Of a number that has moved, such as `-10.5`. */
export const isDifference = (value: string): boolean => /^[+-][\d.]+$/.test(value);

/** A time that was touched shows none. */
export const showsProgress = (form: Form): boolean =>
  form.is !== 'changed' || [...form.cells.keys()].some((column) => !isMasked(form, column));
