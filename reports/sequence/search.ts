/** Searches the files of a run for a subject. They can have gigabytes, so they are streamed. */
import { createReadStream, existsSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import type { Subject } from '../../core/evidence/journeys.ts';
import { uncompressed } from '../../core/history/text-file.ts';

/** A node may print without ever ending its line. */
const lineLengthMax = 16 * 1024 * 1024;

/** Reads the file or its `.gz`, if there is one. */
export async function eachLine(file: string, visit: (line: string) => void): Promise<void> {
  const found = [file, `${file}.gz`].find((one) => existsSync(one));
  if (found === undefined) return;
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of uncompressed(createReadStream(found, { highWaterMark: 1024 * 1024 }), 'may-be-cut-off')) {
    const lines = `${rest}${decoder.write(chunk)}`.split('\n');
    rest = (lines.pop() ?? '').slice(0, lineLengthMax);
    for (const line of lines) visit(line);
  }
  if (rest !== '') visit(rest);
}

/** `undefined` for the torn last line of a file that is still written. */
export function parseLine(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

const literally = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
const anyOf = (patterns: readonly string[]): RegExp => new RegExp(patterns.join('|') || '(?!)');

/** Finds lines of JSON that may have one of these strings. That is much faster than parsing each. */
export function inJson(texts: Iterable<string>): RegExp {
  return anyOf([...texts].map((text) => literally(JSON.stringify(text).slice(1, -1))));
}

/** A serial id such as 17. Many other things have the same number. */
export const isSmallNumber = (word: string): boolean => /^\d{1,6}$/.test(word);

/** Finds the ids of the journey, and its words as whole words. 17 is no word of `10:17:03`, `0.17` or `sku-17`. */
export function mentionOf({ journey, words }: Pick<Subject, 'journey' | 'words'>): RegExp {
  const whole = words
    .filter((word) => word !== '')
    .map((word) =>
      isSmallNumber(word)
        ? `(?<!\\w-?|\\d[.:/])${word}(?!\\w|[.:/-]\\d)`
        : `(?<![A-Za-z\\d])${literally(word)}(?![A-Za-z\\d])`,
    );
  return anyOf(journey === undefined ? whole : [literally(journey), ...whole]);
}

export function isAloneAt({ alone }: Subject, at: number | undefined): boolean {
  return alone !== undefined && at !== undefined && at >= alone.from && at <= alone.to;
}
