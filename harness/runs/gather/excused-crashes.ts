/**
 * The parts of logs in which a stack trace is no violation, because a service relies on its restart policy. They are
 * written at once, so that a run that was killed is judged the same.
 */
import { appendFileSync, createReadStream, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { runFiles } from '../stored/files.ts';

/** `from` and `to` count the bytes of the node's log. */
const schema = z.object({ node: z.string(), from: z.number(), to: z.number() });
/** It replaces all crashes of its node. */
const pinned = z.object({ node: z.string(), lines: z.array(z.number()) });
type ExcusedCrash = z.infer<typeof schema>;

export function excuseCrash(runDirectory: string, crash: ExcusedCrash | z.infer<typeof pinned>): void {
  appendFileSync(path.join(runDirectory, runFiles.restarts), `${JSON.stringify(crash)}\n`);
}

/** Masks shift the bytes of a log but not its lines, and a run may be judged where `original` is missing. */
export async function pinExcusedLines(log: string, original: string): Promise<void> {
  const [runDirectory, node] = [path.join(log, '../..'), path.basename(log, '.log')];
  const lines = await excusedLines(runDirectory, node, original);
  if (lines.size > 0) excuseCrash(runDirectory, { node, lines: [...lines] });
}

/** The numbers of the lines, from 1, that begin in such a part. */
export async function excusedLines(runDirectory: string, node: string, log: string): Promise<ReadonlySet<number>> {
  const file = path.join(runDirectory, runFiles.restarts);
  const entries = (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [])
    .map((line) => schema.or(pinned).parse(JSON.parse(line)))
    .filter((entry) => entry.node === node);
  const known = entries.find((entry) => 'lines' in entry);
  if (known !== undefined) return new Set(known.lines);
  const parts = entries.filter((entry) => 'from' in entry).sort((a, b) => a.from - b.from);
  const lines = new Set<number>();
  if (parts.length === 0) return lines;
  let [number, read] = [0, 0];
  const lineBeginsAt = (offset: number): void => {
    number += 1;
    while (parts[0] !== undefined && parts[0].to <= offset) parts.shift();
    if (parts[0] !== undefined && parts[0].from <= offset) lines.add(number);
  };
  lineBeginsAt(0);
  for await (const chunk of createReadStream(log) as AsyncIterable<Buffer>) {
    for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', end + 1)) lineBeginsAt(read + end + 1);
    read += chunk.length;
  }
  return lines;
}
