/**
 * Undoes a run whose harness was killed. It ends the processes of the run that still live, also paused ones, and
 * touches no other process.
 */
import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { DriverKind, RecoveredElsewhere } from './driver-kind.ts';
import { appendToJournal, type JournalEntry, readWhatIsLeft } from './journal.ts';
import { becomes, ProcessGroup, terminate } from './process-group.ts';
import { type ProcessTable, systemProcessTable } from './process-table.ts';
import { filesOfRuns, journalFileName, machinesFolder } from './run-entries.ts';
import { findStrays, killStrays } from './strays.ts';

export interface RecoveredProcess {
  /** Absent for a process that no journal entry names. */
  readonly node?: string;
  readonly pid: number;
}

export interface Recovery {
  readonly runDirectory: string;
  /**
   * `harness-alive`: the run is still going, so it was left alone. `unreadable`: the journal is damaged. What its other
   * lines name was recovered, but more may be left.
   */
  readonly outcome: 'recovered' | 'nothing-left' | 'harness-alive' | 'no-journal' | 'unreadable';
  /** Why the journal is unreadable. */
  readonly reason?: string;
  readonly ended: readonly RecoveredProcess[];
  /** Processes that were not touched: their id and start time are in the journal, but they don't carry the run's id. */
  readonly notOurs: readonly RecoveredProcess[];
  /** Processes that could not be ended. */
  readonly left: readonly RecoveredProcess[];
  /** What was cleaned up on container engines and SSH hosts, and what could not be. */
  readonly elsewhere: RecoveredElsewhere;
}

export interface RecoverOptions {
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
  /** The drivers that can clean up on container engines and SSH hosts. */
  readonly kinds?: readonly DriverKind[];
}

const defaultGraceMs = 2_000;
/**
 * The pipe to the guardian closes before the harness's process is gone. The system may have to write its memory to a
 * core file in between.
 */
const harnessEndsMs = 30_000;
/** More time than a guardian needs, unless a host or a container engine doesn't respond. */
const guardianEndsMs = 60_000;

export async function recoverRun(runDirectory: string, options: RecoverOptions = {}): Promise<Recovery> {
  const { graceMs = defaultGraceMs, kinds = [] } = options;
  const table = systemProcessTable();
  const nothingFound = { runDirectory, ended: [], notOurs: [], left: [], elsewhere: { removed: [], left: [] } };
  const begun = runIn(readWhatIsLeft(runDirectory)?.entries);
  if (begun !== undefined && !(await isAbandoned(table, begun))) return { ...nothingFound, outcome: 'harness-alive' };
  const { entries, damage } = readWhatIsLeft(runDirectory) ?? { entries: [] };
  const unreadable = damage === undefined ? undefined : { outcome: 'unreadable' as const, reason: damage.message };
  const run = runIn(entries);
  if (run === undefined) return { ...nothingFound, outcome: 'no-journal', ...unreadable };

  const notOurs: RecoveredProcess[] = [];
  const ended: RecoveredProcess[] = [];
  const left: RecoveredProcess[] = [];
  const started = startedNodes(entries);
  // Listed first: some of them end together with their node, and they must be named too.
  const outsideGroups = (await findStrays(table, run.runId)).filter(
    ({ group }) => !started.some(({ pid }) => pid === group),
  );
  await Promise.all(
    started.map(async ({ node, pid, startTime }) => {
      const group = new ProcessGroup(table, { pid, startTime, runId: run.runId });
      if ((await group.leader())?.belongsTo(run.runId) === false) notOurs.push({ node, pid });
      else if (!(await group.isGone())) ((await terminate(group, graceMs)) ? ended : left).push({ node, pid });
    }),
  );
  const strays = await killStrays(table, run.runId);
  const endedOutside = new Set([
    ...outsideGroups.map(({ pid }) => pid).filter((pid) => !strays.left.includes(pid)),
    ...strays.killed,
  ]);
  ended.push(...[...endedOutside].map((pid) => ({ pid })));
  left.push(...strays.left.filter((pid) => !left.some((listed) => listed.pid === pid)).map((pid) => ({ pid })));
  // It may have secrets. What a node has made read-only stays.
  if (left.length === 0)
    await rm(path.join(runDirectory, machinesFolder), { recursive: true, force: true }).catch(() => undefined);
  const elsewhere = await recoverElsewhere(entries, kinds);
  const undone = [...elsewhere.removed, ...(elsewhere.healed ?? [])];

  if (ended.length + undone.length > 0) {
    const by = isGuardian(run) ? { by: 'guardian' as const } : {};
    appendToJournal(runDirectory, { entry: 'recovered', ...by, pids: ended.map(({ pid }) => pid), removed: undone });
  }
  // Nothing is left on engines and hosts, so a later `harness recover` need not ask them again.
  if (undone.length > 0 && left.length + elsewhere.left.length === 0)
    appendToJournal(runDirectory, { entry: 'disposed' });
  const found = ended.length + left.length + undone.length + elsewhere.left.length;
  return {
    runDirectory,
    outcome: found > 0 ? 'recovered' : 'nothing-left',
    ended,
    notOurs,
    left,
    elsewhere,
    ...unreadable,
  };
}

type Begun = Extract<JournalEntry, { readonly entry: 'run' }>;

function runIn(entries: readonly JournalEntry[] = []): Begun | undefined {
  return entries.find((entry) => entry.entry === 'run');
}

/** Is this process the guardian of the run? */
function isGuardian({ guardian }: Begun): boolean {
  return guardian?.pid === process.pid;
}

/**
 * Resolves with false if the harness of the run lives. If its guardian is at work, this waits for it: two recoveries at
 * the same time would report each other's work as failures.
 */
async function isAbandoned(table: ProcessTable, run: Begun): Promise<boolean> {
  const endsWithin = ({ pid, startTime }: Pick<Begun, 'pid' | 'startTime'>, ms: number): Promise<boolean> =>
    becomes(
      async () => (await new ProcessGroup(table, { pid, startTime, runId: run.runId }).leader()) === undefined,
      ms,
    );
  if (!(await endsWithin(run, isGuardian(run) ? harnessEndsMs : 0))) return false;
  if (run.guardian !== undefined && !isGuardian(run)) await endsWithin(run.guardian, guardianEndsMs);
  return true;
}

async function recoverElsewhere(
  entries: readonly JournalEntry[],
  kinds: readonly DriverKind[],
): Promise<RecoveredElsewhere> {
  const made = entries.filter((entry) => entry.entry === 'made');
  if (entries.some(({ entry }) => entry === 'disposed')) return { removed: [], left: [] };
  const undone = await Promise.all(
    [...new Set(made.map(({ driver }) => driver))].map(async (name): Promise<RecoveredElsewhere> => {
      const recover = kinds.find((kind) => kind.name === name)?.recover;
      if (recover === undefined)
        return { removed: [], left: [`what the driver ${name} made: this version of the harness has no such driver`] };
      return recover(made.filter(({ driver }) => driver === name).map(({ thing }) => thing));
    }),
  );
  const healed = undone.flatMap((one) => one.healed ?? []);
  return {
    removed: undone.flatMap(({ removed }) => removed),
    ...(healed.length === 0 ? {} : { healed }),
    left: undone.flatMap(({ left }) => left),
  };
}

/** Recovers every run in or below a directory, with all its parts. */
export async function recoverAll(runsDirectory: string, options: RecoverOptions = {}): Promise<readonly Recovery[]> {
  const journals = filesOfRuns(runsDirectory).filter((file) => path.basename(file) === journalFileName);
  return Promise.all(journals.map((file) => recoverRun(path.dirname(file), options)));
}

type Started = Extract<JournalEntry, { readonly entry: 'started' }>;

function startedNodes(entries: readonly JournalEntry[]): readonly Started[] {
  return entries.filter((entry) => entry.entry === 'started');
}
