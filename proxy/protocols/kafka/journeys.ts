/** Searches the records of a batch for the ids of journeys, one by one: a batch mixes those of many journeys. */
import type { PublishedMessage } from '../../../core/evidence/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { JourneySearch } from '../../journey-search.ts';
import { Cursor, readsToEnd } from './cursor.ts';
import type { Records } from './layout.ts';
import { type Batch, batchesIn, unpack } from './records.ts';

/** One entry for each record from this offset on, and one for each batch that can't be read. */
export function messagesIn(
  records: Records | undefined,
  topic: string,
  idPrefix: string,
  fromOffset = Number.NEGATIVE_INFINITY,
): readonly PublishedMessage[] {
  const messages: PublishedMessage[] = [];
  const read = (batch: Batch, cursor: Cursor): void => {
    for (let left = batch.count; left > 0; left -= 1) {
      const end = cursor.varint() + cursor.at;
      // Its attributes and timestamp.
      cursor.skip(1);
      cursor.varint();
      const offset = batch.firstOffset + cursor.varint();
      const record = cursor.bytes.subarray(cursor.skip(end - cursor.at), end);
      if (offset >= fromOffset)
        messages.push({ topic, ...defined({ journeys: new JourneySearch(idPrefix).addChunk(record).keys }) });
    }
  };
  for (const batch of batchesIn(records, Number.POSITIVE_INFINITY)) {
    const bytes = unpack(batch);
    if (bytes === undefined || !readsToEnd(() => read(batch, new Cursor(bytes))))
      messages.push({ topic, isUnread: true });
  }
  return messages;
}
