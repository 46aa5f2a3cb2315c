/** An application may log its errors to a table. A failure that the harness has caused rightly leaves a row there. */

import { type Change, holdsRetries, namesLog, tablesOf } from '../../../../checkers/effects/index.ts';
import { aboutTables, hasStack } from '../../../learn/index.ts';
import type { Attempt, AttemptContext } from './types.ts';

const isError = ({ kind, is, cells }: Change): boolean =>
  kind === 'rows' && is === 'added' && [...cells.values()].some(hasStack);

/** A failed job has a stack trace too. But it refers to the customer's rows, or a worker looks for it. */
export function withoutErrorLogs(
  { instance, changeLog, masks }: AttemptContext,
  { learned }: Attempt,
  changes: readonly Change[],
): readonly Change[] {
  const suspected = tablesOf(changes)
    .filter((table) => namesLog(table) && !holdsRetries(table) && !masks.isWritten(table) && !masks.isNamed(table))
    .filter((table) => changes.every((change) => change.table !== table || isError(change)));
  if (suspected.length === 0) return changes;
  const { untied = [], polled = [] } = aboutTables(changes, learned, instance.system.settler.activity.background.polls);
  const logs = suspected.filter((table) => untied.includes(table) && !polled.includes(table));
  for (const table of logs) changeLog.noise.errorLogs.add(table);
  return changes.filter(({ table }) => !logs.includes(table));
}
