/**
 * What the reports may propose for `ignore`. Such an entry blinds all later runs, so the oracle never proposes a table
 * with a doubled row, money, a state or a quantity. The team can accept that one ending instead.
 */
import { columnsBetween, type Effect, isOutside, pairsOf, tablesOf } from '../model/index.ts';
import { hasRole, holdsMoney, isOutcome, isRemark, mayBeOfMoney } from '../roles/index.ts';
import { formsOn, type Path } from './path.ts';

/** What matters here of an `OddRead`. */
interface Read {
  readonly is: string;
  readonly fields: readonly { readonly field: string }[];
}

/** As in `Differences`. */
type Rows = Readonly<Record<'missing' | 'extra' | 'unfamiliar', readonly Effect[]>>;

/** Caches, and the tables and columns that only failures write. */
export function ignorableIn(rows: Rows, path: Path, isWritten: (table: string) => boolean): readonly string[] {
  const differing = [...rows.missing, ...rows.extra];
  const candidates = [
    ...rows.unfamiliar.filter(({ table }) => !isWritten(table)),
    ...differing.filter(({ kind }) => kind === 'cache'),
  ];
  const needed = tablesOf(differing.filter(mayHarm));
  return [...tablesOf(candidates).filter((table) => !needed.includes(table)), ...remarksIn(rows, path)];
}

export const isIgnorableRead = ({ is, fields }: Read): boolean =>
  is === 'other' && !fields.some(({ field }) => isOutcome({}, field));

function mayHarm(effect: Effect): boolean {
  const { kind, is, cells } = effect;
  if (isOutside(effect) || holdsMoney(effect) || mayBeOfMoney(effect) || hasRole(effect, 'purchase')) return true;
  // A log only grows, and its new rows may well have a status.
  if (kind !== 'cache')
    return is !== 'added' && (cells.size === 0 || ![...cells.keys()].every((one) => isRemark(effect, one)));
  return [...cells.keys()].some((column) => column !== 'value' && isOutcome(effect, column));
}

/** The columns in which a row differs from its fault-free form, if all are remarks that no fault-free run writes. */
function remarksIn({ unfamiliar, missing }: Rows, path: Path): readonly string[] {
  const pairs = pairsOf(unfamiliar, missing);
  const names = unfamiliar.flatMap((effect, at) => {
    const usual = missing[pairs.get(at) ?? -1];
    if (usual === undefined || isOutside(effect)) return [];
    const forms = [usual, ...formsOn(path).filter(({ table }) => table === effect.table)];
    const columns = columnsBetween(effect, usual);
    const areNew = columns.every((column) => !forms.some(({ cells }) => cells.has(column)));
    return areNew && columns.every((one) => isRemark(effect, one))
      ? columns.map((column) => `${effect.table}.${column}`)
      : [];
  });
  return [...new Set(names)];
}
