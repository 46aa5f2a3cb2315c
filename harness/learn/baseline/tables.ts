/** What the oracle must know of an attempt's tables, and can't see in their masked effects. */

import { type Change, namesForeignKey, type Observation, tablesOf } from '../../../checkers/effects/index.ts';
import type { StandInCall } from '../../../core/evidence/stand-ins.ts';
import { isTableOf, objectsOf, type PlannedFailure, type SeenSeam, seamsWhileServing } from '../../plan/index.ts';
import { tableOfCall, tableOfEffect } from '../effects/index.ts';
import { carriesId } from '../instance/index.ts';
import type { Learned } from './baseline.ts';

/** `polls`: the names of the requests with which idle workers look for work, such as `UPDATE jobs`. */
export function aboutTables(
  changes: readonly Change[],
  learned: Pick<Learned, 'states' | 'path'>,
  polls: readonly string[],
): Pick<Observation, 'polled' | 'untied'> {
  const tables = tablesOf(changes);
  const polled = tables.filter((table) => polls.some((poll) => names(poll, table.replace(/^.*[/.]/, ''))));
  const tied = tiedTables(changes, learned);
  const untied = tables.filter((table) => !tied.has(table));
  return { ...(polled.length > 0 && { polled }), ...(untied.length > 0 && { untied }) };
}

const partsOf = (key: string): readonly string[] => key.match(/[\w-]+/g) ?? [];

/** A function may be named after its table, as `claim_jobs` is. */
const names = (poll: string, table: string): boolean =>
  poll.split(/[\s,().]+/).some((word) => word === table || (poll.startsWith('SELECT') && word.endsWith(`_${table}`)));

/**
 * Those that the journey writes without faults, and those with a change that has its id, that refers to one of its
 * rows, or that is of a row to which they refer, such as the customer's wallet.
 */
function tiedTables(
  changes: readonly Change[],
  { states, path }: Pick<Learned, 'states' | 'path'>,
): ReadonlySet<string> {
  const tied = new Set([...states.flat(), ...path.flatMap(({ forms }) => forms)].map(({ table }) => table));
  for (const change of changes) if (carriesId(change)) tied.add(change.table);
  for (let known = 0; known < tied.size;) {
    known = tied.size;
    const keys = changes.flatMap(({ table, key }) => (tied.has(table) ? partsOf(key) : []));
    // A UUID is masked by now, so only the name of its column tells that it refers to something.
    const refers = ([column, value]: readonly [string, string]): boolean =>
      namesForeignKey(column) && (value === '*' || keys.includes(value));
    const referred = changes
      .flatMap(({ table, cells }) => (tied.has(table) ? [...cells] : []))
      .flatMap(([column, value]) => (namesForeignKey(column) ? value : []));
    for (const { table, cells, is, key } of changes)
      if ([...cells].some(refers) || (is === 'changed' && partsOf(key).some((part) => referred.includes(part))))
        tied.add(table);
  }
  return tied;
}

/** The tables of the calls that these failures hit. */
export const failedCallsOf = (planned: readonly PlannedFailure[], calls: readonly StandInCall[]): readonly string[] =>
  planned.flatMap(({ kind, seam }) => {
    if (kind.isUnaimed) return [];
    const table = tableOfCall(seam.to, seam.view?.path ?? '');
    const named = calls.findLast((one) => one.countsAs && tableOfCall(one.standIn, one.path) === table);
    return named === undefined ? table : tableOfEffect(named);
  });

/**
 * The tables into which the callee of this call inserts without faults, and how many rows the journey has there by
 * then.
 */
export function rowsInsertedBy(
  call: SeenSeam,
  { seams, states }: Pick<Learned, 'seams' | 'states'>,
): NonNullable<Observation['unheard']> {
  const inserts = ({ name, record }: SeenSeam, table: string): boolean =>
    /^insert /i.test(name) && record?.effect !== 'none' && objectsOf({ name }).some((one) => isTableOf(one, table));
  const served = seamsWhileServing(call, seams);
  return tablesOf(states.at(-1) ?? []).flatMap((table) => {
    const last = served.findLast((seam) => inserts(seam, table));
    const rows = last && seams.slice(0, seams.indexOf(last) + 1).filter((seam) => inserts(seam, table)).length;
    return rows === undefined ? [] : { table, rows };
  });
}
