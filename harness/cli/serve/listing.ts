/**
 * Lists the runs in a directory, the newest first. A run has its own line in `summary.json`. Without
 * that, the line is made from the verdict. What can't be read is listed, too, with the reason.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import type { Rules } from '../../../reports/index.ts';
import {
  type ListedRun,
  type RunEntry,
  runEntry,
  runEntrySchema,
  summaryFile,
  trendFile,
} from '../../../reports/runs/index.ts';
import { readRunOutline, runFiles } from '../../runs/index.ts';
import { isExploration, partsOf } from './exploring.ts';

/** A run under way writes at least this often: history, traffic or signals. */
const silenceMs = 45_000;

export interface Listing {
  /** Reads again only what has changed since the last time. */
  all(): Promise<readonly ListedRun[]>;
}

interface Remembered {
  readonly changedMs: number;
  readonly run: ListedRun;
}

export function createListing(
  directory: string,
  loadRules: () => Promise<Rules>,
  nowMs: () => number = Date.now,
): Listing {
  const known = new Map<string, Remembered>();
  return {
    async all() {
      const [rules, ids] = [await loadRules(), await idsIn(directory)];
      const runs = await Promise.all(
        ids.map(async (id): Promise<ListedRun> => {
          const changedMs = await lastChange(path.join(directory, id), [runFiles.run, summaryFile]);
          const remembered = known.get(id);
          if (remembered !== undefined && remembered.changedMs === changedMs) return remembered.run;
          const run = await readListed(directory, id, rules, nowMs());
          // A run that isn't finished can change without these files.
          if (run.state.kind === 'finished') known.set(id, { changedMs, run });
          return run;
        }),
      );
      const all = [...runs, ...(await rememberedRuns(directory, runs))];
      return all.sort((a, b) => (a.startedAt < b.startedAt ? 1 : a.startedAt > b.startedAt ? -1 : 0));
    },
  };
}

/**
 * Directories `<name>/<time>` that a run began to fill. Links are left out: `latest` would list a run twice, others
 * could lead outside.
 */
async function idsIn(directory: string): Promise<readonly string[]> {
  const names = await directoriesIn(directory);
  const nested = await Promise.all(
    names.map(async (name) => (await directoriesIn(path.join(directory, name))).map((time) => `${name}/${time}`)),
  );
  const marks = [runFiles.run, runFiles.begun, runFiles.schedule, runFiles.verdict, runFiles.trials];
  return nested.flat().filter((id) => marks.some((file) => existsSync(path.join(directory, id, file))));
}

async function directoriesIn(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

async function lastChange(directory: string, files: readonly string[]): Promise<number> {
  const times = await Promise.all(
    files.map((file) =>
      stat(path.join(directory, file)).then(
        ({ mtimeMs }) => mtimeMs,
        () => 0,
      ),
    ),
  );
  return Math.max(0, ...times);
}

async function readListed(root: string, id: string, rules: Rules, nowMs: number): Promise<ListedRun> {
  const directory = path.join(root, id);
  const startedAt = startOf(id) ?? new Date((await stat(directory)).mtimeMs).toISOString();
  if (!existsSync(path.join(directory, runFiles.run))) {
    const growing = [
      runFiles.begun,
      runFiles.history,
      runFiles.signals,
      runFiles.traffic,
      runFiles.trials,
      'journal.jsonl',
    ];
    const changes = await Promise.all((await partsOf(directory)).map((part) => lastChange(part, growing)));
    if (changes.some((changedMs) => nowMs - changedMs < silenceMs))
      return { id, startedAt, state: { kind: 'running' } };
    const reason = isExploration(directory)
      ? 'This exploration has no verdict, and has written nothing for a while. If it has ended, `harness explore --resume` continues it'
      : 'The harness was killed before it could judge this run. `harness report` judges what clients had seen';
    return { id, startedAt, state: { kind: 'incomplete', reason } };
  }
  try {
    const entry = (await readEntry(directory)) ?? runEntry(await readRunOutline(directory), rules);
    return {
      id,
      startedAt: entry.startedAt,
      state: { kind: 'finished', entry, hasReport: existsSync(path.join(directory, 'report.html')) },
    };
  } catch (error) {
    return {
      id,
      startedAt,
      state: { kind: 'damaged', reason: error instanceof Error ? error.message : String(error) },
    };
  }
}

/** `undefined` if the line is missing or damaged. */
async function readEntry(directory: string): Promise<RunEntry | undefined> {
  const text = await readFile(path.join(directory, summaryFile), 'utf8').catch(() => undefined);
  return text === undefined ? undefined : entryIn(text);
}

function entryIn(line: string): RunEntry | undefined {
  try {
    return runEntrySchema.safeParse(JSON.parse(line)).data;
  } catch {
    return undefined;
  }
}

/** Runs that only `trend.jsonl` still knows: in CI, it is kept longer than the runs. */
async function rememberedRuns(directory: string, present: readonly ListedRun[]): Promise<readonly ListedRun[]> {
  const text = await readFile(path.join(directory, trendFile), 'utf8').catch(() => '');
  const known = new Set(present.map(({ startedAt }) => startedAt));
  return text.split('\n').flatMap((line): readonly ListedRun[] => {
    const entry = line === '' ? undefined : entryIn(line);
    if (entry === undefined || known.has(entry.startedAt)) return [];
    known.add(entry.startedAt);
    return [
      { id: `${entry.name}/${entry.startedAt}`, startedAt: entry.startedAt, state: { kind: 'remembered', entry } },
    ];
  });
}

/** The directory's name has the time: `2026-12-21T11-49-57-029Z`. */
function startOf(id: string): string | undefined {
  const [, day, hours, minutes, seconds, ms] = /\/(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)-(\d{3})Z/.exec(id) ?? [];
  return day === undefined ? undefined : `${day}T${hours}:${minutes}:${seconds}.${ms}Z`;
}
