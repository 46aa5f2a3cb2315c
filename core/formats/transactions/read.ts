/** Reads a file of transactions, in any format that this folder knows. */

import { readBytes } from '../../history/text-file.ts';
import type { TransactionModel, TransactionTable } from '../../history/transactions/table.ts';
import { decodeText } from '../../util/decode-text.ts';
import { HistoryFormatError } from '../raw-operation.ts';
import { ClientTextReader } from './client-text.ts';
import { EntryReader } from './entries.ts';
import { sampleBytes, type TransactionFormat, transactionFormat } from './recognise.ts';

const partBytes = 1 << 22;

export interface TransactionReading {
  readonly format: TransactionFormat;
  readonly table: TransactionTable;
}

export async function readTransactions(
  path: string,
  { model, onRead }: { readonly model?: TransactionModel; readonly onRead?: (bytes: number) => void } = {},
): Promise<TransactionReading> {
  let reader: EntryReader | ClientTextReader | undefined;
  let format: TransactionFormat | undefined;
  // The first bytes of a part are those that the reader left of the part before.
  let part = Buffer.allocUnsafe(partBytes + 1);
  let kept = 0;
  const read = (isLast: boolean): void => {
    if (reader === undefined) {
      format = transactionFormat(part.toString('utf8', 0, Math.min(kept, sampleBytes)));
      if (format === undefined)
        throw new HistoryFormatError(1, 'transactions such as [["append", 1, 2], ["r", 3, [4]]]', 'a file without any');
      reader =
        format === 'plume' || format === 'awdit'
          ? new ClientTextReader(format)
          : new EntryReader(format === 'elle-json', model);
    }
    part[kept] = 0;
    const done = reader.read(part, kept, isLast);
    part.copyWithin(0, done, kept);
    kept -= done;
  };
  for await (const chunk of chunksOf(path)) {
    onRead?.(chunk.length);
    for (let from = 0; from < chunk.length;) {
      if (kept === part.length - 1) {
        // A single entry fills the part.
        const larger = Buffer.allocUnsafe(part.length * 2);
        part.copy(larger, 0, 0, kept);
        part = larger;
      }
      const count = Math.min(chunk.length - from, part.length - 1 - kept);
      chunk.copy(part, kept, from, from + count);
      kept += count;
      from += count;
      if (kept === part.length - 1) read(false);
    }
  }
  read(true);
  if (reader === undefined || format === undefined) throw new HistoryFormatError(1, 'transactions', 'an empty file');
  return { format, table: reader.recorder.table };
}

async function* chunksOf(path: string): AsyncGenerator<Buffer> {
  // Windows programs write UTF-16, which has to be decoded as a whole.
  const wide: Buffer[] = [];
  let isWide: boolean | undefined;
  for await (const chunk of readBytes(path, partBytes)) {
    isWide ??= chunk[0] === 0xff || chunk[0] === 0xfe;
    if (isWide) wide.push(chunk);
    else yield chunk;
  }
  if (isWide === true) yield Buffer.from(decodeText(Buffer.concat(wide)));
}
