/** After success, the work must finish. A row that stays in an earlier state of its path has lost a write. */
import { areEqual, columnsBetween, type Effect, type Form, isMasked, pairsOf } from '../model/index.ts';
import { compensationIn } from './compensation.ts';
import { type FailureFacts, type Found, withCheck } from './facts.ts';
import type { Path } from './path.ts';
import { worstFirst } from './summary.ts';

interface Behind {
  /** The row as it should be. */
  readonly usual: Effect;
  /** Absent: a row that was there before has not changed at all. */
  readonly found: Effect | undefined;
  readonly columns: readonly string[];
}

/** The rows with a value that people can read come first, since the others have an excuse. */
export function lostWrites(facts: FailureFacts): Found {
  if (facts.told !== 'success') return undefined;
  const all = rowsBehind(facts);
  const telling = ({ usual, columns }: Behind): readonly string[] => columns.filter((one) => !isMasked(usual, one));
  const groups = [all.filter((one) => telling(one).length > 0), all.filter((one) => telling(one).length === 0)];
  return groups.flatMap((rows) => {
    const [first] = rows;
    if (first === undefined) return [];
    const columns = [...telling(first), ...first.columns].slice(0, 1);
    return {
      summary: withCheck(facts, `the customer saw success, but ${inWords(first, columns.join())}`),
      effects: rows.map(({ usual }) => usual),
      columns,
      mayCompensate: compensationIn(facts).filter((effect) => !all.some(({ found }) => found === effect)),
    };
  });
}

function rowsBehind(facts: FailureFacts): readonly Behind[] {
  const { extra, path } = facts;
  const missing = worstFirst(facts.missing);
  const pairs = pairsOf(missing, extra);
  return missing.flatMap((usual, at) => {
    const found = extra[pairs.get(at) ?? -1];
    if (usual.kind !== 'rows' || usual.is === 'removed' || (found === undefined && usual.is === 'added')) return [];
    const columns = found === undefined ? [...usual.cells.keys()] : columnsBetween(usual, found);
    const isEarlier = (column: string): boolean =>
      (usual.is === 'changed' && found?.cells.has(column) !== true) ||
      earlierForms(usual, path).some(({ cells }) => cells.get(column) === found?.cells.get(column));
    return columns.length > 0 && columns.every(isEarlier) ? { usual, found, columns } : [];
  });
}

/** Those through which a row passes before it has this one. */
const earlierForms = (last: Form, path: Path): readonly Form[] =>
  path.flatMap(({ forms }) => {
    const at = forms.findIndex((form) => areEqual(form, last));
    return at === -1 ? [] : forms.slice(0, at);
  });

function inWords({ usual, found }: Behind, column: string): string {
  const name = `${usual.table}.${column}`;
  const wanted = usual.cells.get(column);
  const value = found?.cells.get(column);
  const isStep = usual.is === 'changed' && /^[+-][\d$]/.test(wanted ?? '');
  if (isStep)
    return value === undefined
      ? `${name} has not moved by ${wanted}`
      : `${name} has moved by ${value} instead of ${wanted}`;
  if (value !== undefined) return `${name} is still ${value} instead of ${wanted ?? 'empty'}`;
  return isMasked(usual, column) ? `${name} was not set` : `${name} was not set to ${wanted}`;
}
