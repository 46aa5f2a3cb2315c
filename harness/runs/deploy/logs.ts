/** Reads the logs of nodes while they are written. */
import { closeSync, createReadStream, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { stripVTControlCharacters } from 'node:util';
import { errorExcerpt } from '../../../core/util/error-excerpt.ts';
import type { Driver } from '../../../drivers/index.ts';

const fileOf = (runDirectory: string, node: string): string => path.join(runDirectory, 'logs', `${node}.log`);

/** If that fails, an older log is better than none. */
export async function collectLog(driver: Pick<Driver, 'collectLog'>, node: string): Promise<void> {
  await driver.collectLog?.(node).catch(() => undefined);
}

export function logBytes(runDirectory: string, node: string): number {
  return statSync(fileOf(runDirectory, node), { throwIfNoEntry: false })?.size ?? 0;
}

/** Resolves with a function that reads what the node has printed from now on. */
export async function followLog(
  driver: Pick<Driver, 'collectLog'>,
  runDirectory: string,
  node: string,
): Promise<() => Promise<string>> {
  await driver.collectLog?.(node);
  const start = logBytes(runDirectory, node);
  return async () => {
    await driver.collectLog?.(node);
    return stripVTControlCharacters(await text(createReadStream(fileOf(runDirectory, node), { start })));
  };
}

const lineBytes = 800;

/** Empty when the node has no log, or an empty one. */
export function lastLogLines(
  runDirectory: string,
  node: string,
  tailLines = 5,
): readonly { readonly node: string; readonly line: string }[] {
  const tailBytes = tailLines * lineBytes;
  let descriptor: number | undefined;
  try {
    descriptor = openSync(fileOf(runDirectory, node), 'r');
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, tailBytes));
    readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    const lines = stripVTControlCharacters(bytes.toString('utf8')).split(/\r*\n/);
    // The tail may begin in the middle of a line.
    if (size > tailBytes) lines.shift();
    return lines
      .filter((line) => line !== '')
      .slice(-tailLines)
      .map((line) => ({ node, line }));
  } catch {
    return [];
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Stacks of Spring and Rails have hundreds of frames. */
const searchedLines = 500;

/** The lines that say why a node has failed. */
export function errorInLog(runDirectory: string, node: string): readonly string[] {
  const lines = lastLogLines(runDirectory, node, searchedLines).map(({ line }) => line);
  return errorExcerpt(lines.join('\n'), 5);
}

const lineBytesMax = 64 * 1024;

/** Returns a function that tells whether the node has printed such a line since the last call. */
export function watchLog(runDirectory: string, node: string, pattern: RegExp): () => Promise<boolean> {
  const file = fileOf(runDirectory, node);
  let read = 0;
  return async () => {
    if (!existsSync(file)) return false;
    let [start, rest, hasMatched] = [read, Buffer.alloc(0), false];
    for await (const chunk of createReadStream(file, { start })) {
      const bytes = Buffer.concat([rest, chunk as Buffer]);
      const lines = stripVTControlCharacters(bytes.toString('utf8')).split(/\r?\n/);
      hasMatched ||= lines.some((line) => line !== '' && line.search(pattern) >= 0);
      rest = bytes.subarray(bytes.lastIndexOf('\n') + 1).subarray(-lineBytesMax);
      start += (chunk as Buffer).length;
    }
    // The last line may not be complete yet.
    read = hasMatched ? start : start - rest.length;
    return hasMatched;
  };
}
