/**
 * What a stale write has done to the rows of its job. The oracle sees a second row or a wrong state by itself. But a
 * value that differs from run to run is not compared, so only a look before and after the write shows that it was
 * replaced.
 */
import type { Aftermath } from '../../../nemesis/takeover/index.ts';
import { differingRows, type Row, type Snapshot, type Table } from '../../system/index.ts';
import { changesBetween, leavesOf, type Masks } from '../effects/index.ts';
import { rowOf } from '../instance/index.ts';
import { stampsIn } from './stamps.ts';

export interface Looks {
  readonly atPause: Snapshot;
  readonly beforeResume: Snapshot;
  readonly afterwards: Snapshot;
  isOfJob(table: string, key: string, row: Row): boolean;
  isOfOtherCustomer(text: string): boolean;
  /** The claim sets it, so it may say who has the job. */
  isOfClaim(table: string, column: string): boolean;
}

const twinIn = ({ tables }: Snapshot, table: Table): Table | undefined =>
  tables.find(({ name, kind }) => name === table.name && kind === table.kind);

export function aftermathOf(looks: Looks, masks: Pick<Masks, 'effectsOf' | 'varies'>): Aftermath {
  const { atPause, beforeResume, afterwards, isOfJob, isOfClaim } = looks;
  const changes = changesBetween(beforeResume, afterwards);
  const tables = [...afterwards.tables, ...beforeResume.tables.filter((table) => !twinIn(afterwards, table))];
  const own = new Set<string>();
  const overwritten = new Set<string>();
  for (const table of tables) {
    const [was, is] = differingRows(twinIn(beforeResume, table), twinIn(afterwards, table));
    for (const [key, row] of [...was, ...is])
      if (isOfJob(table.name, key, row)) own.add(rowOf({ table: table.name, key }));
    for (const change of changes.filter(
      (one) => one.table === table.name && one.is === 'changed' && own.has(rowOf(one)),
    )) {
      const [successors, first] = [was.get(change.key) ?? {}, twinIn(atPause, table)?.rows.get(change.key) ?? {}];
      const times = stampsIn(table.name, change.key, successors, Date.now()).map(({ cell }) => cell?.column);
      const earlier = new Map(leavesOf(first, '', 0));
      const stale = new Map(leavesOf(is.get(change.key), '', 0));
      const [effect] = masks.effectsOf([change]).filter(({ kind }) => kind === 'rows');
      for (const [column, value] of leavesOf(successors, '', 0)) {
        const isMasked =
          effect?.cells.get(column)?.includes('*') === true ||
          (change.cells.has(column) && masks.varies(`${table.name}.${column}`));
        // The stale node may release the job, or sign it again. But a claim may also clear the result.
        const isHolder = isOfClaim(table.name, column) && [undefined, earlier.get(column)].includes(stale.get(column));
        if (isMasked && value !== earlier.get(column) && !times.includes(column) && !isHolder)
          overwritten.add(`${table.name}.${column}`);
      }
    }
  }
  // Other nodes work meanwhile, so a change in a row without an owner says nothing.
  const unclear = changes.filter(({ key, cells }) => !looks.isOfOtherCustomer([key, ...cells.values()].join(' ')));
  const hasChanged = changes.some((change) => own.has(rowOf(change))) || (unclear.length > 0 && undefined);
  return { hasChanged, overwritten: [...overwritten] };
}
