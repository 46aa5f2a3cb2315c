/** What only the first run of a journey changes. Either the journey lacks a fresh id, or all customers share that. */
import {
  type Change,
  isDifference,
  isRecord,
  namesForeignKey,
  namesMoney,
  namesPurchase,
} from '../../../checkers/effects/index.ts';
import { isTableOf, objectsOf, type SeenSeam } from '../../plan/index.ts';
import type { Masks } from '../effects/index.ts';
import { refersTo } from '../instance/index.ts';
import type { CleanRun, FaultFreeRuns } from './clean-run.ts';

/** A shorter value, such as 1, is in a shared row by chance. */
const tellingLength = 3;

/**
 * The tables in which only the first run has added or removed a row, and the numbers that only it has moved. It may
 * also create what later runs change, set a column to the value that it keeps, or fill a cache. None of that counts.
 */
export function madeOnce({ warmUp, plain: [first], hasLateWork }: FaultFreeRuns, masks: Masks): readonly string[] {
  const later = new Set(first.changes.map(({ table }) => table));
  const names = masks
    .effectsOf(warmUp.changes)
    .filter(isRecord)
    .filter(({ table }) => !later.has(table) && !(hasLateWork && masks.isWritten(table)))
    .flatMap(({ is, table, cells }) =>
      is === 'changed'
        ? [...cells].flatMap(([column, value]) => (isDifference(value) ? `${table}.${column}` : []))
        : table,
    );
  return [...new Set(names)];
}

/**
 * The tables of shared data that the first customer has fetched. No trial writes their rows, so none can judge them.
 */
export function filledOnFirstUse(runs: FaultFreeRuns, masks: Masks): readonly string[] {
  const shared = madeOnce(runs, masks).filter((what) => hasSharedRows(what, runs.warmUp));
  return [...usedAmong(shared, runs)];
}

const rowsOf = (table: string, { changes }: CleanRun): readonly Change[] =>
  changes.filter((change) => change.table === table);

const seamsAt = (table: string, { seams }: CleanRun): readonly SeenSeam[] =>
  seams.filter((seam) => objectsOf(seam).some((name) => isTableOf(name, table)));

/** A script that lacks a fresh id leaves rows only once too, but those have what it has sent, or are its purchase. */
function hasSharedRows(table: string, warmUp: CleanRun): boolean {
  const isSent = ({ cells, by }: Change): boolean => {
    const sent = [...(by?.sent.values() ?? [])].filter((value) => value.length >= tellingLength);
    return [...cells.values()].some((value) => value.includes('$') || sent.includes(value));
  };
  const isShared = (row: Change): boolean => row.kind === 'rows' && row.is === 'added' && !isSent(row);
  const rows = rowsOf(table, warmUp);
  return rows.length > 0 && rows.every(isShared) && !namesPurchase(table) && !namesMoney(table);
}

/** The tables that later customers read, such as that of a price, and those to which these refer, as to its product. */
function usedAmong(tables: readonly string[], { warmUp, plain }: FaultFreeRuns): ReadonlySet<string> {
  const isRead = (table: string): boolean =>
    plain.every((run) => seamsAt(table, run).some(({ record }) => record?.effect === 'none'));
  const used = new Set(tables.filter(isRead));
  // The loop also visits what it adds.
  for (const table of used) {
    const keys = rowsOf(table, warmUp).flatMap(({ cells }) => [...cells].filter(([column]) => namesForeignKey(column)));
    const isReferred = (row: Change): boolean =>
      keys.some(([column, value]) => refersTo(column, row.table) && [...row.cells.values()].includes(value));
    for (const other of tables) if (rowsOf(other, warmUp).every(isReferred)) used.add(other);
  }
  return used;
}
