/** The first stage: reads a file into operations, by inference or with the user's map. */
import { HistoryFormatError, type HistoryReading, readHistoryChunks } from '../../../core/formats/index.ts';
import { readMapped } from '../../../core/formats/mapped/read.ts';
import { readText } from '../../../core/history/text-file.ts';
import { type Caller, type CheckRequest, reportEveryCharacters } from './protocol.ts';
import { malformed, mapAdvice } from './refusals.ts';

/** A keyword of EDN or of a Jepsen log, or a byte that no text has. A map can't help with such a file. */
const cannotBeMapped = /[\s{]:[a-z]|\0/;

export async function readOperations(request: CheckRequest, caller: Caller, drains?: 'kept'): Promise<HistoryReading> {
  let beginning = '';
  async function* chunks(): AsyncGenerator<string> {
    let characters = 0;
    let reported = 0;
    caller.report({ kind: 'reading', characters });
    for await (const chunk of readText(request.file, 1 << 20)) {
      beginning ||= chunk.slice(0, 4096);
      characters += chunk.length;
      if (characters - reported >= reportEveryCharacters) {
        reported = characters;
        caller.report({ kind: 'reading', characters });
      }
      yield chunk;
    }
  }
  if (request.isMapped) return readMapped(chunks(), (entries) => caller.map(entries), drains);
  try {
    return await readHistoryChunks(chunks(), request.format, drains);
  } catch (error) {
    if (!(error instanceof HistoryFormatError) || cannotBeMapped.test(beginning)) throw error;
    throw malformed(request.name, error, mapAdvice);
  }
}
