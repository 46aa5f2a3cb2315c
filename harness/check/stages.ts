import { type EventColumns, readColumns } from '../../core/formats/fast/columns/index.ts';
import { HistoryFormatError } from '../../core/formats/index.ts';
import { standardInput } from '../../core/history/text-file.ts';
import { judgeColumns } from './fast-path.ts';
import { type CheckRequest, reportEveryCharacters, type Send } from './protocol.ts';
import { afterReading } from './time-left.ts';

/** Sends the result at the end, or what is wrong with the file. */
export async function checkHistory(request: CheckRequest, send: Send): Promise<void> {
  try {
    await check(request, send);
  } catch (error) {
    if (error instanceof HistoryFormatError)
      send({ kind: 'malformed', line: error.line, message: error.message.replace(/^Line \d+: /, '') });
    else if (error instanceof Error && 'code' in error && ('syscall' in error || String(error.code).startsWith('Z_')))
      send({ kind: 'unreadable', message: error.message });
    else throw error;
  }
}

async function check(request: CheckRequest, send: Send): Promise<void> {
  const { settings } = request;
  const startedAt = performance.now();
  const columns = columnsOf(request, send);
  const columnsMs = performance.now() - startedAt;
  if (columns !== undefined && !request.onlyKnown) {
    send({ kind: 'checking', operations: columns.length });
    const judged = judgeColumns(columns, afterReading(settings, columnsMs));
    const checkMs = performance.now() - startedAt - columnsMs;
    if (judged !== undefined)
      return send({ kind: 'done', format: 'jsonl', warnings: [], partition: 'key', ...judged, readMs: columnsMs, checkMs });
  }
  // Small plain histories needn't wait for this code to load.
  const { checkOperations } = await import('./model-stages.ts');
  await checkOperations(request, send, columns, columnsMs);
}

function columnsOf({ file, format = 'jsonl' }: CheckRequest, send: Send): EventColumns | undefined {
  if (format !== 'jsonl' || file === standardInput) return undefined;
  let reported = 0;
  return readColumns(file, (bytes) => {
    if (bytes - reported < reportEveryCharacters) return;
    reported = bytes;
    send({ kind: 'reading', characters: bytes });
  });
}
