/** Reads a history whose entries a function of the user turns into operations. Nothing is inferred but their order. */
import { constants } from 'node:buffer';
import { arrange } from '../arrange.ts';
import { refuseBinary } from '../binary.ts';
import { HistoryFormatError, OperationBuilder } from '../raw-operation.ts';
import type { HistoryReading } from '../read.ts';
import { type Entry, entriesOf } from './entries.ts';
import type { MappedEntry } from './operations.ts';

/** The map may be in another thread, where a message for each entry would take too long. */
const batchSize = 2_000;

export async function readMapped(
  chunks: AsyncIterable<string>,
  map: (entries: readonly Entry[]) => Promise<readonly MappedEntry[]>,
  drains?: 'kept',
): Promise<HistoryReading> {
  const builder = new OperationBuilder();
  let areWhole: boolean | undefined;
  let batch: Entry[] = [];
  const flush = async (): Promise<void> => {
    for (const { events, isWhole, line } of await map(batch)) {
      areWhole ??= isWhole;
      if (isWhole !== areWhole)
        throw new HistoryFormatError(line, 'either events or whole operations', 'both from the map');
      for (const event of events) builder.add(event, line);
    }
    batch = [];
  };
  for (const entry of entriesOf(await wholeText(chunks))) if (batch.push(entry) === batchSize) await flush();
  await flush();
  // `arrange` takes an empty list of indexes for complete, and whole operations from a map have none.
  const arranged = arrange(builder, areWhole === true ? 'known' : undefined, [undefined], builder.operations, drains);
  return { format: 'jsonl', isMapped: true, ...arranged };
}

/** Only the end of a text shows whether its first array is the list of entries, or the first entry. */
async function wholeText(chunks: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const chunk of chunks) {
    if (text === '') refuseBinary(chunk);
    if (text.length + chunk.length > constants.MAX_STRING_LENGTH)
      throw new HistoryFormatError(1, 'at most 500 MB for a map', 'more');
    text += chunk;
  }
  return text.replace(/^\uFEFF/, '');
}
