/**
 * Finds the processes of a node that left its process group, because they began a session of their own. PostgreSQL's
 * server processes do so. A signal to the group doesn't reach them, and they would go on while the node counts as
 * paused or dead.
 */
import type { ProcessTable, ProcessView } from './process-table.ts';

export interface NodeIdentity {
  readonly pid: number;
  readonly runId: string;
  /** Absent: only descendants are found. */
  readonly node?: string;
}

export class Outsiders {
  readonly #table: ProcessTable;
  readonly #identity: NodeIdentity;
  /**
   * Process id → start time. A process that was found stays known, also after the process that started it has ended.
   */
  readonly #known = new Map<number, string>();
  /** Processes that carry no mark of the node. A process can't get one later. */
  readonly #foreign = new Map<number, string>();

  constructor(table: ProcessTable, identity: NodeIdentity) {
    this.#table = table;
    this.#identity = identity;
  }

  async living(): Promise<readonly ProcessView[]> {
    const all = (await this.#table.all()).filter(({ state }) => state !== 'dead');
    const { pid: group } = this.#identity;
    const found = new Set(all.filter((view) => view.group === group || this.#isKnown(view)).map(({ pid }) => pid));
    for (let before = -1; before < found.size;) {
      before = found.size;
      for (const view of all)
        if (!found.has(view.pid) && (found.has(view.parent) || this.#isMarked(view))) found.add(view.pid);
    }
    const outside = all.filter((view) => found.has(view.pid) && view.group !== group && view.pid !== process.pid);
    for (const { pid, startTime } of outside) this.#known.set(pid, startTime);
    return outside;
  }

  #isKnown({ pid, startTime }: ProcessView): boolean {
    return this.#known.get(pid) === startTime;
  }

  #isMarked(view: ProcessView): boolean {
    const { runId, node } = this.#identity;
    if (node === undefined || this.#foreign.get(view.pid) === view.startTime) return false;
    if (view.belongsTo(runId, node)) return true;
    this.#foreign.set(view.pid, view.startTime);
    return false;
  }
}
