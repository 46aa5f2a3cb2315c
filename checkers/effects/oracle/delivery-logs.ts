/**
 * A table that gets a row for each delivery of a webhook may be only a log. But a table of credits does the same if its
 * handler is not idempotent, so the rows must also look like the delivery itself. Then the table is a question.
 */
import type { Effect } from '../model/index.ts';
import { isLogOfDeliveries } from '../roles/index.ts';
import type { Observation } from './finding.ts';

const rowsByTable = (effects: readonly Effect[]): ReadonlyMap<string, readonly Effect[]> =>
  Map.groupBy(
    effects.filter(({ kind, is }) => kind === 'rows' && is === 'added'),
    ({ table }) => table,
  );

/** `usual`: the effects without faults. A table that has lost a row, or has no further one, is judged as any other. */
export function logsOfDeliveries(
  { webhooks, effects, race }: Observation,
  usual: readonly Effect[],
): readonly string[] {
  const found = rowsByTable(effects);
  return [...rowsByTable(usual)].flatMap(([table, rows]) => {
    const hasMore = race !== undefined || (found.get(table)?.length ?? 0) > rows.length;
    return rows.length === webhooks && hasMore && rows.every(isLogOfDeliveries) ? table : [];
  });
}
