/** Tells whether a file holds transactions, and in which format, from its beginning alone. */
import { type FileHandle, open, stat } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { decodeText } from '../../util/decode-text.ts';

export type TransactionFormat = 'elle-edn' | 'elle-json' | 'plume' | 'awdit';

export const sampleBytes = 1 << 16;

const micro = /\[\s*\[\s*(?:"(?:append|r|w)"|:(?:append|r|w)\b)/;

/** `undefined`: these are no transactions. */
export function transactionFormat(beginning: string): TransactionFormat | undefined {
  const text = beginning.replace(/^\uFEFF/, '').trimStart();
  if (/^[rw]\(\s*\d+\s*,\s*-?\d+\s*,\s*\d+\s*,\s*-?\d+\s*\)/.test(text)) return 'plume';
  if (/^[rw]\s+\d+\s+-?\d+\s*(?:\n|$)/.test(text)) return 'awdit';
  if (!/^[[{(;#]/.test(text) || !micro.test(text)) return undefined;
  return /^[[\s]*\{\s*"/.test(text) ? 'elle-json' : 'elle-edn';
}

/** Is this a file of transactions? Looks only at its beginning. */
export async function holdsTransactions(path: string): Promise<boolean> {
  let file: FileHandle | undefined;
  try {
    // What was read from a pipe would be missing from the history.
    if (!(await stat(path)).isFile()) return false;
    file = await open(path, 'r');
    const sample = Buffer.alloc(sampleBytes);
    const { bytesRead } = await file.read(sample, 0, sampleBytes);
    return transactionFormat(textOf(sample.subarray(0, bytesRead))) !== undefined;
  } catch {
    // The reader of other histories says what is wrong with a file that can't be read or unpacked.
    return false;
  } finally {
    await file?.close();
  }
}

const isZipped = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

function textOf(sample: Buffer): string {
  if (!isZipped(sample)) return decodeText(sample);
  // The sample ends in the middle of the archive.
  return decodeText(gunzipSync(sample, { finishFlush: 2 }));
}
