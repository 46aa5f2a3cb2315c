/**
 * Finds and kills strays: processes of a run that are in none of its known process groups. Either a node started them
 * in a session of their own, or the harness died before it wrote their process id into the journal.
 */
import { becomes } from './process-group.ts';
import type { ProcessTable, ProcessView } from './process-table.ts';

const disappearWithinMs = 5_000;

/** A stray is recognised by the run's id in its environment. */
export async function killStrays(
  table: ProcessTable,
  runId: string,
): Promise<{ readonly killed: readonly number[]; readonly left: readonly number[] }> {
  const strays = await findStrays(table, runId);
  for (const { pid } of strays) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process is gone, or we may not signal it. The search below tells which.
    }
  }
  if (strays.length > 0) await becomes(async () => (await findStrays(table, runId)).length === 0, disappearWithinMs);
  const left = (await findStrays(table, runId)).map(({ pid }) => pid);
  return { killed: strays.map(({ pid }) => pid).filter((pid) => !left.includes(pid)), left };
}

export async function findStrays(table: ProcessTable, runId: string): Promise<readonly ProcessView[]> {
  return (await table.all()).filter(
    (view) => view.pid !== process.pid && view.state !== 'dead' && view.belongsTo(runId),
  );
}
