/**
 * Accept files outlive the version that printed their lines. The first version showed some effects in another form, so
 * an entry also matches in the form that it would be printed in today.
 */

import { type Form, isDifference, isFormula, parseLine, withColumns } from '../../checkers/effects/index.ts';
import type { Ending } from '../../core/evidence/exploration.ts';

/** Only the judge of version 0.5.0 had these excuses. To overrule them changes nothing. */
export const retiredExcuses: readonly string[] = ['swapped-rows', 'repaired-by-restart'];

/** The lines of one side of an entry, and which values of an ending's row their values stand for besides their own. */
export interface Reading {
  readonly patterns: readonly Form[];
  readonly alsoFits?: (value: string, given: string, isChange: boolean) => boolean;
}

/** The file has no version, and what a line has meant depends on the ending. So an entry may have two readings. */
export function readingsOf(
  patterns: readonly Form[],
  side: 'with' | 'without',
  ending: Pick<Ending, 'with' | 'brief'> & { readonly unmasked?: readonly string[] | undefined },
  leftOut: readonly string[],
): readonly Reading[] {
  // A masked balance stands for the usual debit, and must not accept a second one.
  const isUnusual = (line: string): boolean =>
    parseLine(line).is === 'changed' && !ending.brief?.stoppedAt.includes(line);
  if (side === 'with' && ending.with.some(isUnusual)) return [{ patterns }];
  return [{ patterns }, { patterns: inTodaysForm(patterns, leftOut, ending.unmasked), alsoFits: wasShownAs }];
}

/** Such as `$1,200.50`, as PostgreSQL prints `money` in the locales C and en_US. */
const money = /^(-?)\$([\d,]+\.\d\d)$/;
/** A number whose digits were masked, with whatever a locale puts around them: `*`, `$*`, `-$*,*`. */
const maskedNumber = /^[^\p{L}\p{N}]*\*[^\p{L}\p{N}]*$/u;

/**
 * Is `value` what an entry's `given` is today? A number in text or of type `money` used to show as its new value, which
 * was masked because it differs in each run. Now it shows as a difference.
 */
function wasShownAs(value: string, given: string, isChange: boolean): boolean {
  if (maskedNumber.test(given)) return value === '*' || isFormula(value) || (isChange && isDifference(value));
  const [, sign, amount] = money.exec(given) ?? [];
  return amount !== undefined && value === String(Number(sign + amount.replaceAll(',', '')));
}

/**
 * `leftOut`: tables that are no longer compared, such as keys of Redis that expire within the horizon. As
 * `table.column`, the masks that once covered all rows of all journeys.
 */
function inTodaysForm(
  forms: readonly Form[],
  leftOut: readonly string[],
  unmasked: readonly string[] = [],
): readonly Form[] {
  const rest = forms
    .filter(({ table }) => !leftOut.includes(table))
    .map((form) =>
      withColumns(form, (column, value) => !(value.includes('*') && unmasked.includes(`${form.table}.${column}`))),
    );
  // In a table without a primary key, a changed row used to be one that was removed and one that was added.
  for (const removed of rest.filter(({ is }) => is === 'removed')) {
    const added = rest.find(({ table, is }) => table === removed.table && is === 'added');
    if (added === undefined) continue;
    const changed = withColumns(added, (column, value) => removed.cells.get(column) !== value);
    rest[rest.indexOf(added)] = { ...changed, is: 'changed' };
    rest.splice(rest.indexOf(removed), 1);
  }
  return rest;
}
