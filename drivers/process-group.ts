/**
 * A node's processes, and functions to end them: its process group, which can live longer than its first process, and
 * processes that left it.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { Outsiders } from './outsiders.ts';
import type { ProcessTable, ProcessView } from './process-table.ts';

export interface GroupIdentity {
  /** The id of the group's first process, which is also the id of the group. */
  readonly pid: number;
  readonly startTime: string;
  readonly runId: string;
  /** The name of the node that the processes belong to. */
  readonly node?: string;
}

export class ProcessGroup {
  readonly #table: ProcessTable;
  readonly #identity: GroupIdentity;
  readonly #outsiders: Outsiders;
  /** By id: the start times of the processes that were seen with the run's id. */
  readonly #marked = new Map<number, string>();

  constructor(table: ProcessTable, identity: GroupIdentity) {
    this.#table = table;
    this.#identity = identity;
    this.#outsiders = new Outsiders(table, identity);
  }

  /** The group's first process. `undefined` once it has exited, even if another process has got its id since. */
  async leader(): Promise<ProcessView | undefined> {
    const { pid, startTime } = this.#identity;
    const view = await this.#table.view(pid);
    return view?.startTime === startTime && view.state !== 'dead' ? view : undefined;
  }

  /** All living processes of the node. */
  async members(): Promise<readonly ProcessView[]> {
    return [...(await this.ofGroup()), ...(await this.#outsiders.living())];
  }

  /**
   * The living processes of the group. Once the first process is gone, the system may give the group's id to another
   * group. So from then on only processes that carry the run's id count.
   */
  async ofGroup(): Promise<readonly ProcessView[]> {
    const { pid } = this.#identity;
    if (!this.#mayExist()) return [];
    const leaderLives = (await this.leader()) !== undefined;
    return (await this.#table.all()).filter(
      (view) => view.group === pid && view.state !== 'dead' && (leaderLives || this.#isOfRun(view)),
    );
  }

  /** A dying process loses its environment, and so the run's id, before it closes its files and ports. */
  #isOfRun(view: ProcessView): boolean {
    if (view.belongsTo(this.#identity.runId)) this.#marked.set(view.pid, view.startTime);
    return this.#marked.get(view.pid) === view.startTime;
  }

  async isGone(): Promise<boolean> {
    return (await this.leader()) === undefined && (await this.members()).length === 0;
  }

  /**
   * Signals every process of the node. Those that left the group are signalled one by one, and new ones may have begun
   * meanwhile.
   */
  async signal(signal: NodeJS.Signals): Promise<void> {
    // Looked up first: once the process that started them is gone, they are harder to find.
    const outsiders = await this.#outsiders.living();
    await this.signalGroup(signal);
    for (const { pid } of outsiders) send(pid, signal);
  }

  /**
   * Signals every process of the group at once, or does nothing if none is left. It can't hit another group: the system
   * doesn't give a group's id to another one while a process is in the group.
   */
  async signalGroup(signal: NodeJS.Signals): Promise<void> {
    if ((await this.leader()) !== undefined || (await this.ofGroup()).length > 0) send(-this.#identity.pid, signal);
  }

  /** A cheap check before the process table is searched: does the kernel know a group with this id? */
  #mayExist(): boolean {
    try {
      process.kill(-this.#identity.pid, 0);
      return true;
    } catch (error) {
      return !isNoSuchProcess(error);
    }
  }
}

/** How long a killed process may take to disappear. It may have to write a core file or wait for a disk first. */
const disappearWithinMs = 5_000;
/** A look reads the whole process table, so a node that takes its time is looked at less often. */
const pollMs = { first: 10, max: 100 };

/**
 * Ends a group: SIGTERM, then SIGKILL if it is still there after the grace period. Resolves with whether the group is
 * gone.
 *
 * A paused process doesn't receive SIGTERM, so it is resumed with SIGCONT. SIGTERM is sent first, so that the process
 * handles it before it does any more work.
 */
export async function terminate(group: ProcessGroup, graceMs: number): Promise<boolean> {
  // Processes that left the group get no SIGTERM, because the node ends them in an order of its own.
  await group.signalGroup('SIGTERM');
  await group.signal('SIGCONT');
  if (await becomes(() => group.isGone(), graceMs)) return true;
  return kill(group);
}

/** Sends SIGKILL, which also ends a paused process. Resolves with whether the group is gone. */
export function kill(group: ProcessGroup): Promise<boolean> {
  return signalUntil(group, 'SIGKILL', () => group.isGone(), disappearWithinMs);
}

/**
 * Sends the signal again until the condition holds, because a process may have begun another one just before it got the
 * signal.
 */
export async function signalUntil(
  group: ProcessGroup,
  signal: NodeJS.Signals,
  condition: () => Promise<boolean>,
  withinMs: number,
): Promise<boolean> {
  await group.signal(signal);
  return becomes(async () => {
    if (await condition()) return true;
    await group.signal(signal);
    return false;
  }, withinMs);
}

/** Waits until the condition holds. Resolves with false if it doesn't within the time. */
export async function becomes(condition: () => boolean | Promise<boolean>, withinMs: number): Promise<boolean> {
  const deadline = performance.now() + withinMs;
  for (let pauseMs = pollMs.first; !(await condition()); pauseMs = Math.min(pollMs.max, 1.5 * pauseMs)) {
    if (performance.now() >= deadline) return false;
    await delay(pauseMs);
  }
  return true;
}

/** `pid`: a process, or with a minus a process group. Does nothing if it ended meanwhile. */
export function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!isNoSuchProcess(error)) throw error;
  }
}

function isNoSuchProcess(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ESRCH';
}
