/**
 * The queue of planned actions of all nodes. Actions run in the order of their virtual time; actions with the same time
 * run in the order in which they were planned. After each action, all promises that can continue do so before the next
 * action runs. So every run of a test is the same.
 */
import { setImmediate as nextMacrotask } from 'node:timers/promises';

interface Planned {
  readonly dueMs: number;
  readonly order: number;
  readonly fn: () => void;
  cancelled: boolean;
}

export class Timeline {
  nowMs = 0;
  private readonly heap: Planned[] = [];
  private planned = 0;

  /** Plans to call `fn` in `delayMs`. The returned function cancels that. */
  plan(delayMs: number, fn: () => void): () => void {
    const item: Planned = { dueMs: this.nowMs + Math.max(delayMs, 0), order: this.planned++, fn, cancelled: false };
    this.push(item);
    return () => {
      item.cancelled = true;
    };
  }

  /**
   * Waits until every promise has either settled or needs a later planned action. One macrotask is enough, because
   * without real I/O there are only microtasks.
   */
  async settle(): Promise<void> {
    await nextMacrotask();
  }

  async advance(ms: number): Promise<void> {
    const limitAtMs = this.nowMs + ms;
    await this.settle();
    while (await this.step(limitAtMs));
    this.nowMs = limitAtMs;
  }

  /**
   * Runs the next planned action if it is due by `limitAtMs`. Returns false if there is none. Await `settle` before the
   * first step.
   */
  async step(limitAtMs: number): Promise<boolean> {
    let next = this.heap[0];
    while (next?.cancelled === true) {
      this.pop();
      next = this.heap[0];
    }
    if (next === undefined || next.dueMs > limitAtMs) return false;
    this.pop();
    this.nowMs = Math.max(this.nowMs, next.dueMs);
    next.fn();
    // A tick that a microtask asks for comes after all other microtasks, and needs no turn of the event loop.
    await new Promise((resolve) => process.nextTick(resolve));
    return true;
  }

  private push(item: Planned): void {
    const { heap } = this;
    let index = heap.length;
    heap.push(item);
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex] as Planned;
      if (!isBefore(item, parent)) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = item;
  }

  private pop(): void {
    const { heap } = this;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      let child = heap[childIndex];
      if (child === undefined) break;
      const right = heap[childIndex + 1];
      if (right !== undefined && isBefore(right, child)) {
        childIndex += 1;
        child = right;
      }
      if (!isBefore(child, last)) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = last;
  }
}

function isBefore(a: Planned, b: Planned): boolean {
  return a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order);
}
