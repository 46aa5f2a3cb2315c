/** The writes that show in the traffic or in the files of a service, and of which no row tells. */

import { type Change, namesLogFile, tablesOf, withoutScripts } from '../../../checkers/effects/index.ts';
import { isStatement } from '../../../core/evidence/traffic.ts';
import { isTableOf, objectsOf, type SeenSeam, seamName } from '../../plan/index.ts';
import type { Masks } from '../effects/index.ts';
import type { DropId } from './drops.ts';

export interface Unseen {
  /** As `ignore` of the accept file takes it. */
  readonly name: string;
  /** Such as "a write to orders.total were lost". */
  readonly mishap: string;
  readonly drop: DropId;
}

export interface Stores {
  /** The roles that are read. */
  readonly roles: readonly string[];
  /** The names of their tables, also of those that are left out for a reason that needs no further question. */
  readonly tables: readonly string[];
  /** The tables and columns that change with no customer, and the topics of background traffic. */
  readonly idle: readonly string[];
}

/** `changes`: at all looks of the run that had these seams. */
export function unseenStatements(
  seams: readonly SeenSeam[],
  changes: readonly Change[],
  stores: Stores,
): readonly Unseen[] {
  const writes = seams.filter(
    ({ record, to }) => stores.roles.includes(to) && (record?.effect === 'applied' || record?.effect === 'pending'),
  );
  const tables = tablesOf(changes.filter(({ kind }) => kind !== 'file'));
  // Through a view, a partition or a function, a statement changes a table that it doesn't name.
  const hasUnnamedChange = tables.some((table) => !writes.flatMap(objectsOf).some((object) => isNameOf(object, table)));
  return writes.flatMap((seam): readonly Unseen[] => {
    const [object] = objectsOf(seam);
    if (
      object === undefined ||
      withoutScripts(seam.name).includes('(') ||
      tables.some((table) => isNameOf(object, table))
    )
      return [];
    const mishap = `${seamName(seam)} were lost`;
    const idle = stores.idle.find((name) => [name, name.replace(/\.[^.]+$/, '')].some((one) => isNameOf(object, one)));
    if (idle !== undefined) return [{ name: idle, mishap, drop: 'idle' }];
    // Where all is read, it has changed nothing, or only a time. Redis and brokers have no tables while they are empty.
    const hasTables = isStatement(seam.record ?? {}) && seam.record?.protocol !== 'redis';
    const isRead = !hasTables || hasUnnamedChange || stores.tables.some((table) => isNameOf(object, table));
    return isRead ? [] : [{ name: object, mishap, drop: 'unread-write' }];
  });
}

/** Does a statement of SQL, Redis or MongoDB write there that makes its row if that is missing? */
export const isUpserted = (table: string, seams: readonly SeenSeam[]): boolean =>
  seams.some(
    (seam) =>
      (seam.view?.otherKinds?.includes('UPSERT') || /^(?:[HZ]?(?:INCR|DECR)|findAndModify )/.test(seam.name)) &&
      objectsOf(seam).some((object) => isNameOf(object, table)),
  );

/** SQL names a table in any case, and with or without its schema. */
const isNameOf = (object: string, table: string): boolean =>
  [object, object.replace(/^\w+\./, '')].some((name) => isTableOf(name.toLowerCase(), table.toLowerCase()));

/** One for each volume, named after the file or folder that has them all. `runs`: the changes of each. */
export function unseenFiles(runs: readonly (readonly Change[])[], masks: Masks): readonly Unseen[] {
  const pathOf = ({ table, key }: Change): string => `${table}${key.slice(key.indexOf('/'))}`.replace(/\s/g, '_');
  const isUnseen = (file: Change): boolean =>
    file.kind === 'file' &&
    !namesLogFile(file.key) &&
    !masks.isIgnored(pathOf(file)) &&
    masks.compared([file]).length === 0;
  const byVolume = runs.map((changes) => Map.groupBy(changes.filter(isUnseen), ({ table }) => table));
  return [...(byVolume[0]?.keys() ?? [])].flatMap((table) => {
    if (!byVolume.every((run) => run.has(table))) return [];
    const [first = [], ...others] = byVolume
      .flatMap((run) => run.get(table) ?? [])
      .map((file) => pathOf(file).split('/'));
    const parting = first.findIndex((part, at) => others.some((other) => other[at] !== part));
    const name = (parting === -1 ? first : first.slice(0, parting)).join('/');
    return { name, mishap: `a write to ${first.join('/')} were lost or made twice`, drop: 'file-content' };
  });
}
