/**
 * Records on disk what a run is about to start. When the harness is killed, `harness recover` reads this journal and
 * undoes the run.
 *
 * The file is `journal.jsonl`, one entry a line. It is not fsynced, because it only has to survive the death of the
 * harness. When the whole machine dies, the processes that the journal names are gone, too.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, truncateSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { defined } from '../core/util/defined.ts';
import type { ProcessIdentity } from './guardian.ts';
import { startTimeOf } from './process-table.ts';
import { journalFileName } from './run-entries.ts';

const processIdentity = { pid: z.int().positive(), startTime: z.string() };

const entrySchema = z.discriminatedUnion('entry', [
  /**
   * The first line. It names the harness's own process: as long as that lives, `harness recover` leaves the run alone.
   * `guardian` is the process that recovers the run if the harness is killed.
   */
  z.object({
    entry: z.literal('run'),
    schemaVersion: z.literal(1),
    runId: z.uuid(),
    ...processIdentity,
    guardian: z.object(processIdentity).exactOptional(),
  }),
  /** The node is about to start. If no `started` follows, the harness died in between, and the node may be running. */
  z.object({ entry: z.literal('starting'), node: z.string() }),
  z.object({ entry: z.literal('started'), node: z.string(), ...processIdentity }),
  /**
   * The driver is about to make something that isn't a process of this machine, or to change a container that the run
   * didn't make. `thing` describes it in the driver's own format.
   */
  z.object({ entry: z.literal('made'), driver: z.string(), thing: z.unknown() }),
  /** The driver has removed everything it made. */
  z.object({ entry: z.literal('disposed') }),
  /**
   * What was ended, removed and healed after the harness had been killed: by its guardian, or by a `harness recover` of
   * the user.
   */
  z.object({
    entry: z.literal('recovered'),
    by: z.literal('guardian').exactOptional(),
    pids: z.array(z.int()),
    removed: z.array(z.string()).readonly().optional(),
  }),
]);

export type JournalEntry = z.infer<typeof entrySchema>;

export interface Journal {
  readonly runId: string;
  /** When it returns, other processes can read the entry. */
  append(entry: JournalEntry): void;
}

/** Begins the journal of a run. Throws when the directory has one already. */
export function openJournal(runDirectory: string, guardian?: ProcessIdentity): Journal {
  const file = path.join(runDirectory, journalFileName);
  if (existsSync(file))
    throw new Error(
      `${file} exists: this directory belongs to another run. Use a new one, or \`harness recover\` to undo that run.`,
    );
  mkdirSync(runDirectory, { recursive: true });
  const startTime = startTimeOf(process.pid);
  if (startTime === undefined)
    throw new Error(`Cannot find the harness's own process ${process.pid} in the process table.`);
  const append = (entry: JournalEntry): void => write(file, entry);
  const runId = randomUUID();
  append({ entry: 'run', schemaVersion: 1, runId, pid: process.pid, startTime, ...defined({ guardian }) });
  return { runId, append };
}

/**
 * Returns `undefined` when the directory has no journal. Throws on a line that isn't an entry, except a last one that
 * was cut short.
 */
export function readJournal(runDirectory: string): readonly JournalEntry[] | undefined {
  const read = readWhatIsLeft(runDirectory);
  if (read?.damage !== undefined) throw read.damage;
  return read?.entries;
}

/** Like `readJournal`, but leaves out lines that aren't entries. `damage` describes the first of them. */
export function readWhatIsLeft(
  runDirectory: string,
): { readonly entries: readonly JournalEntry[]; readonly damage?: Error } | undefined {
  const file = path.join(runDirectory, journalFileName);
  if (!existsSync(file)) return undefined;
  const lines = readFileSync(file, 'utf8').split('\n');
  // Text after the last line feed is an entry that the harness was writing when it died.
  lines.pop();
  const entries: JournalEntry[] = [];
  let damage: Error | undefined;
  for (const [index, line] of lines.entries()) {
    try {
      entries.push(entrySchema.parse(JSON.parse(line)));
    } catch (cause) {
      damage ??= new Error(`${file}:${index + 1} is not a journal entry: ${line.slice(0, 200)}`, { cause });
    }
  }
  return { entries, ...defined({ damage }) };
}

/**
 * Adds to the journal of a run whose harness is gone. A last line that was cut short is removed first, or the entry
 * would continue it.
 */
export function appendToJournal(runDirectory: string, entry: JournalEntry): void {
  const file = path.join(runDirectory, journalFileName);
  truncateSync(file, readFileSync(file).lastIndexOf('\n') + 1);
  write(file, entry);
}

function write(file: string, entry: JournalEntry): void {
  try {
    appendFileSync(file, `${JSON.stringify(entry)}\n`);
  } catch (error) {
    // These follow a clean-up, which has not failed just because the disk is full. `harness recover` looks again.
    if (entry.entry !== 'disposed' && entry.entry !== 'recovered') throw error;
  }
}
