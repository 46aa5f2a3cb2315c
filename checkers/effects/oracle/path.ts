/**
 * The path of a journey: the forms that each of its rows passes through without faults. A row that has one of them is
 * *familiar*: the work may have stopped there, but nothing has compensated for it.
 */
import {
  countOf,
  covers,
  distinct,
  type Effect,
  type Form,
  type IsLeftOut,
  isAmong,
  leavingOut,
} from '../model/index.ts';

export interface PathRow {
  /** In their order. */
  readonly forms: readonly Form[];
  /** The same for rows that one transaction has added, and that stay. */
  readonly transaction?: string;
}

export type Path = readonly PathRow[];

export interface PathLook {
  readonly effects: readonly (Effect & { readonly key: string })[];
  /** Since the look before it, one transaction has committed, and nothing else was written. */
  readonly isOfOneTransaction: boolean;
}

/** `runs`: the looks of each run. The last of them is its final state. */
export function pathOf(runs: readonly (readonly PathLook[])[]): Path {
  return runs.flatMap((looks, run) => {
    const sightings = looks.flatMap(({ effects }, at) => effects.map((effect) => ({ ...effect, at })));
    return [...Map.groupBy(sightings, ({ kind, table, key }) => `${kind} ${table} ${key}`).values()].map((seen) => {
      const [{ at, kind, is }] = seen as [(typeof seen)[number]];
      const stays = seen.at(-1)?.at === looks.length - 1;
      const isCommitted = kind === 'rows' && is === 'added' && stays && looks[at]?.isOfOneTransaction === true;
      return {
        forms: distinct(seen.map(({ table, is, cells }) => ({ table, is, cells }))),
        ...(isCommitted && { transaction: `${run}.${at}` }),
      };
    });
  });
}

export const formsOn = (path: Path): readonly Form[] => path.flatMap(({ forms }) => forms);

export const pathWithout = (path: Path, isLeftOut: IsLeftOut): Path =>
  path
    .map((row) => ({ ...row, forms: distinct(leavingOut(row.forms, isLeftOut)) }))
    .filter(({ forms }) => forms.length > 0);

/** Without faults, every row that has this form goes on, and becomes one of `finished`. */
export function isOnTheWayTo(finished: readonly Form[], form: Form, path: Path): boolean {
  const rows = path.filter(({ forms }) => isAmong(form, forms));
  const isFinished = (one: Form): boolean => isAmong(one, finished);
  return rows.length > 0 && !isFinished(form) && rows.every(({ forms }) => forms.some(isFinished));
}

export const onlyLacksColumns = (effect: Effect, usual: readonly Form[]): boolean =>
  effect.is === 'added' && effect.cells.size > 0 && usual.some((form) => covers(form, effect));

export interface Torn {
  readonly there: Form;
  readonly absent: Form;
}

/** Finds a transaction of which one row is there, and another is not. */
export function tornIn(path: Path, effects: readonly Effect[]): Torn | undefined {
  const presentOf = ({ forms }: PathRow): number => effects.filter((effect) => isAmong(effect, forms)).length;
  for (const [transaction, rows] of Map.groupBy(path, (row) => row.transaction)) {
    if (transaction === undefined) continue;
    const firstForms = rows.flatMap(({ forms }) => forms.slice(0, 1));
    const usualOf = ({ forms: [first] }: PathRow): number => (first === undefined ? 0 : countOf(first, firstForms));
    // A row that something else writes too is no witness of this transaction. The other run has each row once more.
    const elsewhere = formsOn(path.filter((row) => !rows.includes(row)));
    const isOwn = (row: PathRow): boolean => row.forms.every((form) => countOf(form, elsewhere) <= usualOf(row));
    const there = rows.find((row) => presentOf(row) > 0 && isOwn(row))?.forms.at(-1);
    const absent = rows.find((row) => presentOf(row) < usualOf(row))?.forms.at(-1);
    if (there !== undefined && absent !== undefined) return { there, absent };
  }
  return undefined;
}
