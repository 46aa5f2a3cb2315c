/** Finds the log lines of a subject, and when they were printed. */
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Subject } from '../../core/evidence/journeys.ts';
import { defined } from '../../core/util/defined.ts';
import { clip } from '../text/format.ts';
import { eachLine, isAloneAt, mentionOf } from './search.ts';
import type { LogLine, StorySources } from './story.ts';

const linesOfNodeMax = 50;
const charactersMax = 500;

export async function findLogLines(
  { runDirectory, startedAtIso = '', mask = (line) => line }: StorySources,
  subject: Subject,
): Promise<{ readonly lines: readonly LogLine[]; readonly omitted: number }> {
  const directory = path.join(runDirectory, 'logs');
  const files = await readdir(directory).catch(() => []);
  const mention = mentionOf(subject);
  const startedAtMs = Date.parse(startedAtIso);
  const lines: LogLine[] = [];
  let omitted = 0;
  for (const file of files.filter((name) => name.endsWith('.log')).sort()) {
    const limit = lines.length + linesOfNodeMax;
    await eachLine(path.join(directory, file), (printed) => {
      const line = printed.includes('\u001b') ? stripVTControlCharacters(printed) : printed;
      const isMentioned = mention.test(line);
      if (!isMentioned && subject.alone === undefined) return;
      const at = timeOf(line, startedAtMs);
      if (!isMentioned && !isAloneAt(subject, at)) return;
      if (lines.length >= limit) omitted += 1;
      else
        lines.push({
          node: path.basename(file, '.log'),
          line: clip(mask(line.trimEnd()), charactersMax),
          ...defined({ at }),
        });
    });
  }
  return { lines, omitted };
}

/** Both need milliseconds: with whole seconds, a line would stand before the request that caused it. */
const dateAndTime = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)[.,](\d{3})\d*(Z|[+-]\d\d:?\d\d)?/;
const unixTime = /"(?:time|ts|timestamp)": ?(\d{10})\.?(\d{3})/;

/** Nanoseconds since the run began, by the node's own clock. */
function timeOf(line: string, startedAtMs: number): number | undefined {
  const [, year, month, day, time, milliseconds, zone] = dateAndTime.exec(line) ?? [];
  const unix = unixTime.exec(line);
  // Without a zone, it is UTC in a container and local time in a process.
  const candidates =
    unix === null
      ? [zone ?? 'Z', zone ?? ''].map((one) => Date.parse(`${year}-${month}-${day}T${time}.${milliseconds}${one}`))
      : [Number(`${unix[1]}${unix[2]}`)];
  return candidates
    .map((ms) => (ms - startedAtMs) * 1e6)
    .filter((at) => at >= 0)
    .sort((a, b) => a - b)[0];
}

export function withoutTimestamp(line: string): string {
  return line.replace(/^\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,+Z-]+\s+/, '');
}
