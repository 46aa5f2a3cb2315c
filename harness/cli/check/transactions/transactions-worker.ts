/** The thread that reads and judges a history of transactions. */
import { parentPort, workerData } from 'node:worker_threads';
import { checkIsolation } from '../../../../checkers/isolation/check.ts';
import { HistoryFormatError } from '../../../../core/formats/raw-operation.ts';
import { readTransactions } from '../../../../core/formats/transactions/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { withTornLine } from '../../../check/cut-off.ts';
import { afterReading } from '../../../check/time-left.ts';
import type { TransactionsMessage, TransactionsRequest } from './protocol.ts';

const { file, model, promised, timeMs } = workerData as TransactionsRequest;

const send = (message: TransactionsMessage): void => parentPort?.postMessage(message);

async function judged(): Promise<TransactionsMessage> {
  send({ kind: 'reading' });
  const began = performance.now();
  try {
    const { format, table } = await readTransactions(file, defined({ model }));
    const read = performance.now();
    send({ kind: 'checking' });
    const limits = afterReading({ timeMs, memoryBytes: Number.POSITIVE_INFINITY }, read - began);
    const result = withTornLine(checkIsolation(table, { ...defined({ promised }), limits }), table.tornLine);
    return { kind: 'done', format, result, readMs: read - began, checkMs: performance.now() - read };
  } catch (error) {
    if (error instanceof HistoryFormatError)
      return { kind: 'malformed', line: error.line, message: error.message.replace(/^Line \d+: /, '') };
    if (error instanceof Error && 'code' in error) return { kind: 'unreadable', message: error.message };
    throw error;
  }
}

send(await judged());
