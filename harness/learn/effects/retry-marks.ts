/**
 * The marks that a retry leaves in a queue's own books, such as a count of attempts. A control shows them: a customer
 * whose worker was stopped right after its claim, and who has got every effect from another worker.
 */
import {
  columnsBetween,
  countsTries,
  type Effect,
  type Form,
  hasBalance,
  isAmong,
  locksIn,
  minus,
  namesLog,
  namesMoney,
  namesOutcome,
  namesRuns,
  namesValue,
  pairsOf,
  tablesOf,
} from '../../../checkers/effects/index.ts';

export interface Control {
  /** The effects of a customer without faults, and all forms that its rows have on the way. */
  readonly usual: readonly Effect[];
  readonly path: readonly Form[];
  /** Those of the control before its first worker came back, and in the end. */
  readonly retried: readonly Effect[];
  readonly final: readonly Effect[];
  /** Has the worker written there before it was stopped? */
  isOfClaim(table: string): boolean;
}

/** As `table` or `table.column`. A claim may also take the customer's money, and that is never one of them. */
export function retryMarksIn({ usual, path, retried, final, isOfClaim }: Control): readonly string[] {
  const lacking = minus(usual, final).filter(({ table }) => !isOfClaim(table));
  if (lacking.length > 0) return [];
  const [extra, missing] = [minus(retried, usual), minus(usual, retried)];
  const pairs = pairsOf(extra, missing);
  // A row that the claim has only begun, such as a pending shipment, is an effect once the stale worker completes it.
  const doubled = tablesOf(minus(final, usual).filter((row) => isAmong(row, usual))).filter(
    (table) => !namesRuns(table),
  );
  const logs = extra.filter(
    (row, at) => !pairs.has(at) && isLogged(row, usual, isOfClaim) && !doubled.includes(row.table),
  );
  const columns = [...pairs].flatMap(([at, usualAt]) => {
    const [row, expected] = [extra[at] as Effect, missing[usualAt] as Effect];
    if (row.kind !== 'rows' || !isOfClaim(row.table)) return [];
    const differing = columnsBetween(row, expected);
    return differing.every((column) => isMark(column, row, expected, path))
      ? differing.map((column) => `${row.table}.${column}`)
      : [];
  });
  // This job got past such a lock, but it may block other work for ever.
  const kept = locksIn({ missing, extra }, usual).flatMap(({ hasEnd, names }) => (hasEnd ? [] : names));
  return [...new Set([...tablesOf(logs), ...columns])].filter((name) => !kept.includes(name));
}

/** A row that equals the usual one may be a doubled effect, unless its table is named like a log. */
function isLogged(row: Effect, usual: readonly Effect[], isOfClaim: Control['isOfClaim']): boolean {
  const { table, kind, is, cells } = row;
  const isOfMoney = namesMoney(table) || hasBalance(row) || [...cells.keys()].some(namesValue);
  if (kind !== 'rows' || is !== 'added' || isOfMoney) return false;
  return isOfClaim(table)
    ? namesLog(table) || !isAmong(row, usual)
    : namesLog(table) && !tablesOf(usual).includes(table);
}

/** The reaper and the second claim may each count. */
const countedMax = 2;

function isMark(column: string, row: Effect, expected: Effect, path: readonly Form[]): boolean {
  const [value, usual] = [row.cells.get(column), expected.cells.get(column)];
  // A value that is missing, or that the row has on its way, is unfinished work.
  if (value === undefined || path.some(({ table, cells }) => table === row.table && cells.get(column) === value))
    return false;
  if (namesOutcome(column) && !countsTries(column)) return false;
  if (usual === undefined) return true;
  const step = Number(value) - Number(usual);
  if (!Number.isNaN(step)) return Number.isInteger(step) && step >= 1 && step <= countedMax;
  // A later deadline, or another worker's name.
  return value.replace(/\d+/g, '') === usual.replace(/\d+/g, '');
}
