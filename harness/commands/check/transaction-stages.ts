/** Checks which isolation levels a history of transactions keeps. Such a file has only one interpretation. */
import { checkIsolation } from '../../../checkers/isolation/check.ts';
import { readTransactions } from '../../../core/formats/transactions/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { withTornLine } from './cut-off.ts';
import type { Caller, CheckRequest, TransactionCheck, TransactionTask } from './protocol.ts';
import { afterReading } from './time-left.ts';

export async function checkTransactions(
  { file, settings: { timeMs } }: CheckRequest,
  { model, promised }: TransactionTask,
  caller: Caller,
): Promise<TransactionCheck> {
  let characters = 0;
  const onRead = (bytes: number): void => {
    characters += bytes;
    caller.report({ kind: 'reading', characters });
  };
  onRead(0);
  const startedAt = performance.now();
  const { format, table } = await readTransactions(file, { ...defined({ model }), onRead });
  const readMs = performance.now() - startedAt;
  caller.report({ kind: 'checking' });
  const limits = afterReading({ timeMs, memoryBytes: Number.POSITIVE_INFINITY }, readMs);
  const result = withTornLine(checkIsolation(table, { ...defined({ promised }), limits }), table.tornLine);
  return {
    kind: 'transactions',
    format,
    result,
    notes: result.notes,
    readMs,
    checkMs: performance.now() - startedAt - readMs,
  };
}
