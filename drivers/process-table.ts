/**
 * Lists the processes of this machine, from /proc if there is one and else from `ps`. While `ps` runs, this thread goes
 * on with other work, because it also runs the proxies: a request would be late, and the target would look slow.
 *
 * A process id alone doesn't identify a process, because the system reuses ids. The id together with the start time
 * does.
 */
import { execFile, execFileSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs';
import { promisify } from 'node:util';

/**
 * Every node is started with this environment variable, and the processes it starts inherit it. It holds the run's id.
 */
export const runIdVariable = 'SEAMPROOF_RUN_ID';
/** The same for the node's name. */
export const nodeVariable = 'SEAMPROOF_NODE';

export interface ProcessView {
  readonly pid: number;
  /** The id of the process that started it. 1, or that of another guardian, once that process has ended. */
  readonly parent: number;
  /** Process group id. */
  readonly group: number;
  readonly state: 'running' | 'stopped' | 'dead';
  /** Compare it only with start times from the same kind of table, because `/proc` and `ps` have different formats. */
  readonly startTime: string;
  /** Are this run's id, and the node's name if one is given, in the environment or the command line of the process? */
  belongsTo(runId: string, node?: string): boolean;
}

export interface ProcessTable {
  /** Resolves with `undefined` when there is no such process. */
  view(pid: number): Promise<ProcessView | undefined>;
  all(): Promise<readonly ProcessView[]>;
}

export function systemProcessTable(): ProcessTable {
  return hasProc() ? procTable : psTable;
}

/**
 * The start time of a process, in the format of `systemProcessTable`. It is read at once, so ask for it only before a
 * run has begun.
 */
export function startTimeOf(pid: number): string | undefined {
  if (hasProc()) return procView(pid)?.startTime;
  return parsePs(
    execFileSync('ps', psArguments('eww', '-p', String(pid)), { ...psOptions(), stdio: ['ignore', 'pipe', 'ignore'] }),
  )[0]?.startTime;
}

function hasProc(): boolean {
  return existsSync('/proc/self/stat');
}

// --- Linux: /proc
// ----------------------------------------------------------------------------------------------------------------

export const procTable: ProcessTable = {
  view: async (pid) => procView(pid),
  all: async () =>
    procIds()
      .map(procView)
      .filter((view) => view !== undefined),
};

export function procIds(): readonly number[] {
  return (hasProc() ? readdirSync('/proc') : []).filter((name) => /^[0-9]+$/.test(name)).map(Number);
}

/** The fields of `/proc/<pid>/stat`, from the third on. */
export function statFieldsOf(pid: number): readonly string[] | undefined {
  const stat = readIfThere(`/proc/${pid}/stat`);
  // proc(5): the second field is the command's name in parentheses. The name may itself contain spaces and parentheses,
  // so the other fields are counted from the last closing one.
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ');
}

export function procView(pid: number): ProcessView | undefined {
  const fields = statFieldsOf(pid);
  if (fields === undefined) return undefined;
  const [state = '', parent = '', group = ''] = fields;
  const startTicks = fields[19] ?? '';
  return {
    pid,
    parent: Number(parent),
    group: Number(group),
    state: stateOf(state),
    // The start time is in ticks since boot, so after a reboot another process can have the same. The boot id tells
    // them apart.
    startTime: `${bootId()}:${startTicks}`,
    belongsTo: (runId, node) =>
      [`/proc/${pid}/environ`, `/proc/${pid}/cmdline`].some((file) =>
        isMarked(readIfThere(file)?.split('\0') ?? [], runId, node),
      ),
  };
}

export const hasVariable = (pid: number, name: string): boolean =>
  `\0${readIfThere(`/proc/${pid}/environ`)}`.includes(`\0${name}=`);

export const isOfAnyRun = (pid: number): boolean => hasVariable(pid, runIdVariable);

function isMarked(words: readonly string[], runId: string, node: string | undefined): boolean {
  return (
    words.includes(`${runIdVariable}=${runId}`) && (node === undefined || words.includes(`${nodeVariable}=${node}`))
  );
}

let knownBootId: string | undefined;

function bootId(): string {
  knownBootId ??= readIfThere('/proc/sys/kernel/random/boot_id')?.trim() ?? '';
  return knownBootId;
}

/** `readFileSync` allocates anew for each file without a size, which takes longer than reading one of /proc. */
const scratch = Buffer.allocUnsafeSlow(65_536);

/**
 * Returns `undefined` for a process that has just exited, and for files of other users' processes, which we may not
 * read.
 */
export function readIfThere(file: string): string | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    let text = '';
    for (let length = readSync(descriptor, scratch); length > 0; length = readSync(descriptor, scratch))
      text += scratch.toString('latin1', 0, length);
    return text;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

// --- Elsewhere: ps
// ---------------------------------------------------------------------------------------------------------------

const psDeadlineMs = 5_000;
const psLine = /^\s*([0-9]+)\s+([0-9]+)\s+([0-9]+)\s+([A-Za-z]\S*)\s+(\S+\s+\S+\s+[0-9]+\s+[0-9:]+\s+[0-9]+)\s(.*)$/;

export const psTable: ProcessTable = {
  view: async (pid) => (await psViews('eww', '-p', String(pid)))[0],
  all: () => psViews('axeww'),
};

async function psViews(...selection: readonly string[]): Promise<readonly ProcessView[]> {
  try {
    return parsePs((await promisify(execFile)('ps', psArguments(...selection), psOptions())).stdout);
  } catch (error) {
    // `ps` exits with 1 when no process was selected.
    if (error instanceof Error && 'code' in error && error.code === 1) return [];
    throw error;
  }
}

/** `e` (from BSD) appends the environment to the command line. `ww` keeps `ps` from cutting long lines. */
function psArguments(...selection: readonly string[]): readonly string[] {
  return [...selection, '-o', 'pid=,ppid=,pgid=,stat=,lstart=,args='];
}

function psOptions() {
  return {
    encoding: 'latin1',
    env: { ...process.env, LC_ALL: 'C' },
    maxBuffer: 256 * 1024 * 1024,
    timeout: psDeadlineMs,
  } as const;
}

function parsePs(output: string): readonly ProcessView[] {
  return output.split('\n').flatMap((line) => {
    const [, pid, parent, group, state = '', startTime = '', command = ''] = psLine.exec(line) ?? [];
    if (pid === undefined || group === undefined) return [];
    const words = command.split(' ');
    return [
      {
        pid: Number(pid),
        parent: Number(parent),
        group: Number(group),
        state: stateOf(state),
        startTime,
        belongsTo: (runId: string, node?: string) => isMarked(words, runId, node),
      },
    ];
  });
}

function stateOf(letters: string): ProcessView['state'] {
  switch (letters[0]) {
    case 'T':
    case 't':
      return 'stopped';
    case 'Z':
    case 'X':
    case 'x':
      return 'dead';
    default:
      return 'running';
  }
}
