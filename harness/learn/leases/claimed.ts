/** A row may outlive the worker that has claimed it. If the claim has set a time there, a reaper could free it. */

import type { Change } from '../../../checkers/effects/index.ts';
import type { TrafficRecord } from '../../../core/evidence/traffic.ts';
import { isTableOf, objectsOf } from '../../plan/index.ts';
import type { Snapshot } from '../../system/index.ts';
import { assigns } from './find.ts';
import { nameOfStamp, stampsIn } from './stamps.ts';

/** A command of Redis names no columns. */
export const isSetByClaim = (claim: readonly TrafficRecord[], table: string, column: string): boolean =>
  claim.some(
    (record) =>
      record.protocol !== 'redis' &&
      objectsOf({ name: record.name ?? '' }).some((object) => isTableOf(object, table)) &&
      assigns({ record, text: record.path }, column),
  );

/** Such as `jobs.locked_at`. */
export function leasesIn(
  { tables }: Snapshot,
  { table, key }: Pick<Change, 'table' | 'key'>,
  claim: readonly TrafficRecord[],
): readonly string[] {
  const row = tables.find(({ name }) => name === table)?.rows.get(key);
  return (row ? stampsIn(table, key, row, Date.now()) : [])
    .filter(({ cell }) => cell && isSetByClaim(claim, table, cell.column))
    .map(nameOfStamp);
}
