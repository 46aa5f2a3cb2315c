/**
 * Finds a number or a time that has made a step of its path too often: stock that is taken twice, or a month too many.
 */
import { areAlike, columnsBetween, type Effect, exampleOf, type Form, isFormula } from '../model/index.ts';
import type { Path } from './path.ts';

export interface Overshoot {
  readonly effect: Effect;
  /** All in which it differs from one form of its path. */
  readonly columns: readonly string[];
  /** The row's last form without faults. */
  readonly usual: Form;
}

/** One for each form of the path from which this row differs in nothing else. */
export function overshootsOf(effect: Effect, path: Path): readonly Overshoot[] {
  if (effect.kind !== 'rows') return [];
  return path.flatMap(({ forms }) =>
    forms.flatMap((form, at) => {
      const columns = areAlike(form, effect) ? columnsBetween(form, effect) : [];
      const isOvershoot = columns.length > 0 && columns.every((column) => hasOvershot(effect, column, forms, at));
      return isOvershoot ? { effect, columns, usual: forms.at(-1) ?? form } : [];
    }),
  );
}

/** `at`: the form of `forms` that the row had reached. */
function hasOvershot(effect: Effect, column: string, forms: readonly Form[], at: number): boolean {
  // A row that was there before has differences, which begin at 0.
  const given = forms.map(({ cells }) => cells.get(column) ?? (effect.is === 'changed' ? '0' : ''));
  // A counter that is created with 5 has moved by +5.
  const values = ['0', ...given].map(quantityOf);
  const passed = values.slice(0, at + 2);
  const value = quantityOf(effect.cells.get(column));
  // Within the range of its path, a number may as well have missed a step.
  const range = effect.is === 'added' && new Set(given).size > 1 ? values.slice(1) : values;
  if (range.some((one) => one >= value) && range.some((one) => one <= value)) return false;
  // Offsets of times are rounded.
  const tolerance = /^[+-]?[\d.]+[a-z]$/.test(given[at] ?? '') ? 0.1 : 1e-6;
  return passed.slice(1).some((after, step) => {
    const times = (value - (passed.at(-1) ?? 0)) / (after - (passed[step] ?? 0));
    return times > 0.5 && Math.abs(times - Math.round(times)) < tolerance;
  });
}

const secondsIn: Readonly<Record<string, number>> = { '': 1, s: 1, m: 60, h: 3600, d: 86_400 };

/** A number, a formula, or an offset such as `+30d` in seconds. Otherwise NaN. */
export function quantityOf(text: string | undefined): number {
  if (text !== undefined && isFormula(text)) return exampleOf(text);
  const [, number, unit = ''] = /^([+-]?\d+(?:\.\d+)?)([smhd]?)$/.exec(text ?? '') ?? [];
  return Number(number) * (secondsIn[unit] ?? Number.NaN);
}
