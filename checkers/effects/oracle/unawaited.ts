/** Work that a service does on the side: no answer waits for it, and no job stands for it. */
import type { Seam } from '../../../core/evidence/exploration.ts';
import { type Effect, isMasked, isNewRecord, lineOf, minus } from '../model/index.ts';
import type { Baseline } from './compare.ts';
import { effectsOfStep } from './states.ts';

/** The tables into which a service commits rows only after it has answered the customer. */
function unawaitedIn(seams: readonly Seam[]): readonly string[] {
  const insertedBy = ({ request }: Seam): readonly string[] => request.match(/(?<=\bINSERT )[^\s,)]+/g) ?? [];
  const isLate = ({ from, during }: Seam): boolean =>
    seams.some((step) => step.from === 'client' && during === `after ${from} has answered ${step.request}`);
  const commits = seams.filter(({ request }) => request.startsWith('COMMIT'));
  return [...new Set(seams.flatMap(insertedBy))].filter((table) => {
    const inserts = (seam: Seam): boolean => insertedBy(seam).includes(table);
    return (commits.some(inserts) ? commits : seams).filter(inserts).every(isLate);
  });
}

export function sideWorkIn(seams: readonly Seam[]): Pick<Baseline, 'unawaited' | 'replaced'> {
  const unawaited = unawaitedIn(seams);
  const transactionsOf = (statement: string): readonly unknown[] =>
    seams.flatMap(({ request, transaction = [] }) => (request.replace(/ #\d+$/, '') === statement ? transaction : []));
  const isReplaced = (table: string): boolean =>
    transactionsOf(`INSERT ${table}`).some((one) => transactionsOf(`DELETE ${table}`).includes(one));
  return { unawaited, replaced: unawaited.filter(isReplaced) };
}

const idsIn = (effect: Effect): readonly string[] => lineOf(effect).match(/\$\w+/g) ?? [];

/**
 * Does `row` name only what was there `before` its step, such as the user? An `order_id` ties it to the `orders` that
 * the step has `left`.
 */
function isAboutEarlier(row: Effect, before: readonly Effect[], left: readonly Effect[]): boolean {
  const earlier = before.flatMap(idsIn);
  const stems = [...row.cells.keys()].map((column) => column.toLowerCase().replace(/y?_?id$/, ''));
  const isReferred = ({ table }: Effect): boolean =>
    stems.some(
      (stem) => stem !== '' && ['', 's', 'es', 'y', 'ies'].some((end) => table.toLowerCase().endsWith(stem + end)),
    );
  return idsIn(row).length > 0 && idsIn(row).every((id) => earlier.includes(id)) && !left.some(isReferred);
}

/** The rows that the step `at` writes after its answer, and that are not about its other rows. */
export function onTheSideOf(at: number, { states, unawaited = [] }: Baseline): readonly Effect[] {
  const [before = [], after = []] = states.slice(at);
  const made = minus(after, before);
  const isAside = (row: Effect): boolean => isAboutEarlier(row, before, minus(made, [row]));
  return made.filter((row) => unawaited.includes(row.table) && isAside(row));
}

/** `names`: as `table.column`. It may note the time of that too. */
export const movesOnly = (effect: Effect, names: readonly string[] = []): boolean => {
  const columns = [...effect.cells.keys()].filter((column) => !isMasked(effect, column));
  return (
    effect.is === 'changed' && columns.length > 0 && columns.every((one) => names.includes(`${effect.table}.${one}`))
  );
};

/**
 * Those of all steps that belong to a stream of statuses: each replaces the older ones, and a cursor is `missing` with
 * it. Roles and entitlements are often deleted and inserted anew too, but no cursor follows them.
 */
export function statusRowsIn(
  baseline: Baseline,
  missing: readonly Effect[],
  followers?: readonly string[],
): readonly Effect[] {
  const { steps, states, unawaited = [], replaced = [] } = baseline;
  if (replaced.length === 0 || !missing.some((one) => movesOnly(one, followers))) return [];
  const hasOtherWork = (at: number): boolean =>
    effectsOfStep(at, states).some((one) => isNewRecord(one) && !unawaited.includes(one.table));
  return [...steps.keys()]
    .filter(hasOtherWork)
    .flatMap((at) => onTheSideOf(at, baseline))
    .filter(({ table }) => replaced.includes(table));
}
