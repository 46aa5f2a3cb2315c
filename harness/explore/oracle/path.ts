/**
 * The path of a journey: the forms that each of its rows passes through without faults. A row that has one of them is
 * *familiar*: the work may have stopped there, but nothing has compensated for it.
 */
import { groupBy } from '../../../core/util/group-by.ts';
import { cellsIn, columnsBetween, type Effect, headOf } from '../model/index.ts';
import { type IsLeftOut, lineWithout, namesQuantity, namesState } from '../policy/index.ts';

export interface PathRow {
  /** The texts of its effects, in their order. */
  readonly forms: readonly string[];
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
    return [...groupBy(sightings, ({ kind, table, key }) => `${kind} ${table} ${key}`).values()].map((seen) => {
      const [{ at, kind, is }] = seen as [(typeof seen)[number]];
      const stays = seen.at(-1)?.at === looks.length - 1;
      const isCommitted = kind === 'rows' && is === 'added' && stays && looks[at]?.isOfOneTransaction === true;
      return { forms: [...new Set(seen.map(({ text }) => text))], ...(isCommitted && { transaction: `${run}.${at}` }) };
    });
  });
}

export const pathWithout = (path: Path, isLeftOut: IsLeftOut): Path =>
  path
    .map((row) => ({ ...row, forms: [...new Set(row.forms.flatMap((form) => lineWithout(form, isLeftOut) ?? []))] }))
    .filter(({ forms }) => forms.length > 0);

/**
 * A row that has nothing but a part of a usual one's values shows that work was skipped, and not that it was undone.
 */
export function onlyLacksColumns(path: Path, { text, is }: Effect): boolean {
  const words = text.split(' ');
  const hasAll = (form: string): boolean =>
    headOf(form) === headOf(text) && words.every((word) => form.split(' ').includes(word));
  return is === 'added' && words.length > 1 && path.some(({ forms }) => forms.some(hasAll));
}

export interface Torn {
  readonly there: string;
  readonly absent: string;
}

/** Finds a transaction of which one row is there, and another is not. */
export function tornIn(path: Path, effects: readonly Effect[]): Torn | undefined {
  const countIn = (rows: readonly string[], { forms }: PathRow): number =>
    rows.filter((text) => forms.includes(text)).length;
  const texts = effects.map(({ text }) => text);
  for (const [transaction, rows] of groupBy(path, (row) => row.transaction)) {
    if (transaction === undefined) continue;
    // A row that something else writes too is no witness of this transaction. The other run has each row once more.
    const elsewhere = path.filter((row) => !rows.includes(row)).flatMap(({ forms }) => forms);
    const inOtherRun = (row: PathRow): number => rows.filter(({ forms }) => forms[0] === row.forms[0]).length;
    const isOwn = (row: PathRow): boolean =>
      row.forms.every((form) => elsewhere.filter((other) => other === form).length <= inOtherRun(row));
    const there = rows.find((row) => countIn(texts, row) > 0 && isOwn(row));
    const absent = rows.find((row) => countIn(texts, row) < inOtherRun(row));
    if (there !== undefined && absent !== undefined)
      return { there: there.forms.at(-1) ?? '', absent: absent.forms.at(-1) ?? '' };
  }
  return undefined;
}

export interface Overshoot {
  readonly column: string;
  readonly value: string;
  readonly usual: string;
}

/** Finds the numbers and times of this row that have made a step of their path too often, if nothing else differs. */
export function overshootIn(path: Path, { text, kind }: Effect): Overshoot | undefined {
  if (kind !== 'rows') return undefined;
  for (const { forms } of path) {
    for (const [at, form] of forms.entries()) {
      if (headOf(form) !== headOf(text)) continue;
      const columns = columnsBetween(form, text);
      const [column] = columns;
      if (column !== undefined && columns.every((one) => hasOvershot(forms, at, text, one)))
        return { column, value: cellsIn(text).get(column) ?? '', usual: cellsIn(forms.at(-1) ?? '').get(column) ?? '' };
    }
  }
  return undefined;
}

/** A small number in a new row is more often a code or a position than a sum. */
const codeMax = 9;

function hasOvershot(forms: readonly string[], at: number, text: string, column: string): boolean {
  // A row that was there before has differences, which begin at 0.
  const isRelative = headOf(text).endsWith(' changed');
  const given = forms.map((form) => cellsIn(form).get(column) ?? (isRelative ? '0' : ''));
  // A counter that is created with 5 has moved by +5.
  const values = ['0', ...given].map(quantityOf);
  const passed = values.slice(0, at + 2);
  const value = quantityOf(cellsIn(text).get(column) ?? '');
  if (namesState(column) || (!isRelative && Math.abs(value) <= codeMax && !namesQuantity(column))) return false;
  // Within the range of its path, a number may as well have missed a step.
  if (values.some((one) => one >= value) && values.some((one) => one <= value)) return false;
  const tolerance = /[a-z]$/.test(given[at] ?? '') ? 0.1 : 1e-6;
  return passed.slice(1).some((after, step) => {
    const times = (value - (passed.at(-1) ?? 0)) / (after - (passed[step] ?? 0));
    return times > 0.5 && Math.abs(times - Math.round(times)) < tolerance;
  });
}

const secondsIn: Readonly<Record<string, number>> = { '': 1, s: 1, m: 60, h: 3600, d: 86_400 };

/** A number, or an offset such as `+30d` in seconds. Otherwise NaN. */
function quantityOf(text: string): number {
  const [, number, unit = ''] = /^([+-]?\d+(?:\.\d+)?)([smhd]?)$/.exec(text) ?? [];
  return Number(number) * (secondsIn[unit] ?? Number.NaN);
}
