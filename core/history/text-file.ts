/**
 * Reads text files in UTF-8 or UTF-16, also compressed ones. PowerShell writes UTF-16 when output is redirected to a
 * file.
 */

import { closeSync, createReadStream, constants as fileFlags, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type { TextDecoder } from 'node:util';
import { constants, createGunzip } from 'node:zlib';
import { refuseBinary } from '../formats/binary.ts';
import { decoderFor, decodeText } from '../util/decode-text.ts';

/** The name that stands for standard input, as for other commands. */
export const standardInput = '-';

/** Yields the text of a file in pieces. A last character that a crash has cut off is left out. */
export async function* readText(path: string, chunkBytes = 64 * 1024): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined;
  for await (const chunk of readBytes(path, chunkBytes)) {
    // Replacement characters would make different values equal, and so change the verdict.
    decoder ??= decoderFor(chunk, { fatal: true });
    yield decoded(decoder, chunk);
  }
}

function decoded(decoder: TextDecoder, chunk: Buffer): string {
  try {
    return decoder.decode(chunk, { stream: true });
  } catch (cause) {
    refuseBinary(decodeText(chunk));
    throw new Error(
      'it is neither UTF-8, nor UTF-16 with a byte-order mark. Convert it, as with iconv -f latin1 -t utf-8',
      { cause },
    );
  }
}

/** Yields the bytes of a file in pieces, unpacked if it is a gzip file. */
export async function* readBytes(path: string, chunkBytes: number): AsyncGenerator<Buffer> {
  try {
    yield* uncompressed(await bytesOf(path, chunkBytes));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'Z_BUF_ERROR') error.message = gzipBreaksOff;
    throw error;
  }
}

const gzipBreaksOff =
  'the gzip data breaks off. Copy the file again, or unpack the part that is there with gzip -dc FILE > part, and check that';

/**
 * The bytes of a file or of standard input. Pipes and terminals are not read like files. Such a read blocks a thread
 * until data comes, and the process couldn't end at its time limit. Their modules load only when they are needed, to
 * keep the start short.
 */
async function bytesOf(path: string, highWaterMark: number): Promise<AsyncIterable<Buffer>> {
  const isStandardInput = path === standardInput;
  const stats = isStandardInput ? fstatSync(0) : statSync(path, { throwIfNoEntry: false });
  if (stats?.isFIFO() === true || (isStandardInput && stats?.isSocket() === true)) {
    const { Socket } = await import('node:net');
    const fd = isStandardInput ? 0 : openSync(path, fileFlags.O_RDONLY | fileFlags.O_NONBLOCK);
    return new Socket({ fd, readable: true, writable: false });
  }
  if (!isStandardInput)
    return stats?.isFile() === true ? partsOf(path, highWaterMark) : createReadStream(path, { highWaterMark });
  const { isatty, ReadStream } = await import('node:tty');
  return isatty(0) ? new ReadStream(0) : createReadStream('', { highWaterMark, fd: 0, autoClose: false });
}

/** For a short file, a stream takes longer than the rest of reading. */
async function* partsOf(path: string, partBytes: number): AsyncGenerator<Buffer> {
  const file = openSync(path, 'r');
  try {
    for (;;) {
      const part = Buffer.allocUnsafe(partBytes);
      const length = readSync(file, part);
      if (length === 0) return;
      yield part.subarray(0, length);
      // Lets timers and signals through.
      if (length === partBytes) await setImmediate();
    }
  } finally {
    closeSync(file);
  }
}

/**
 * The bytes of a file, unpacked if it is a gzip file. A compressed file that breaks off is an error, unless `end`
 * allows that.
 */
export async function* uncompressed(
  file: AsyncIterable<Buffer>,
  end: 'complete' | 'may-be-cut-off' = 'complete',
): AsyncGenerator<Buffer> {
  const chunks = file[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done) return;
  const all = (async function* (): AsyncGenerator<Buffer> {
    try {
      yield first.value;
      yield* { [Symbol.asyncIterator]: () => chunks };
    } finally {
      // A reader that refuses the first part must not leave the file open.
      await chunks.return?.();
    }
  })();
  if (first.value[0] !== 0x1f || first.value[1] !== 0x8b) yield* all;
  // An error of either stream ends both, and is thrown to the reader.
  else
    yield* pipeline(
      Readable.from(all),
      createGunzip(end === 'complete' ? {} : { finishFlush: constants.Z_SYNC_FLUSH }),
      () => undefined,
    ) as AsyncIterable<Buffer>;
}
