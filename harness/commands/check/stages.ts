/**
 * Runs the stages of a check in this thread: read, normalise, list the interpretations, check each, explain. The code
 * of each kind of check loads only when it is needed, because a small history takes less time than loading does.
 */
import { type EventColumns, readColumns } from '../../../core/formats/fast/columns/index.ts';
import { standardInput } from '../../../core/history/text-file.ts';
import { judgeColumns } from './fast-path.ts';
import { type Caller, type Check, type CheckRequest, type ModelCheck, reportEveryCharacters } from './protocol.ts';
import { refusalOf } from './refusals.ts';
import { afterReading } from './time-left.ts';

/** Throws a `UsageError` if the file is no history. */
export async function runStages(request: CheckRequest, caller: Caller): Promise<Check> {
  const { task } = request;
  try {
    switch (task.kind) {
      case 'model':
        return await checkWithModel(request, caller);
      case 'checker':
        return await (await import('./checker-stages.ts')).checkWithChecker(request, task, caller);
      case 'transactions':
        return await (await import('./transaction-stages.ts')).checkTransactions(request, task, caller);
    }
  } catch (error) {
    throw refusalOf(error, request.name) ?? error;
  }
}

async function checkWithModel(request: CheckRequest, caller: Caller): Promise<ModelCheck> {
  const startedAt = performance.now();
  const columns = columnsOf(request, caller);
  const readMs = performance.now() - startedAt;
  if (columns !== undefined && request.run === undefined) {
    caller.report({ kind: 'checking', operations: columns.length });
    const judged = judgeColumns(columns, afterReading(request.settings, readMs));
    const checkMs = performance.now() - startedAt - readMs;
    if (judged !== undefined)
      return { kind: 'model', format: 'jsonl', notes: [], partition: 'key', ...judged, readMs, checkMs };
  }
  return (await import('./model-stages.ts')).checkOperations(request, caller, columns, readMs);
}

function columnsOf({ file, format = 'jsonl', isMapped }: CheckRequest, caller: Caller): EventColumns | undefined {
  if (format !== 'jsonl' || file === standardInput || isMapped) return undefined;
  let reported = 0;
  return readColumns(file, (bytes) => {
    if (bytes - reported < reportEveryCharacters) return;
    reported = bytes;
    caller.report({ kind: 'reading', characters: bytes });
  });
}
