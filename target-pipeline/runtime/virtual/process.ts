/**
 * The operating system process of a virtual node. It can be paused, as by SIGSTOP: actions that become due then wait,
 * and all run when it is resumed. It can crash: its planned actions never run, and a new process with the same name and
 * disk takes its place.
 */
import type { Timeline } from './timeline.ts';

/** A promise that never settles. Code of a crashed process waits for it, so that the code does not continue. */
export const neverSettles = new Promise<never>(() => undefined);

export class VirtualProcess {
  readonly name: string;
  /** Number of crashes so far. Code that was started before the last crash must have no effect any more. */
  crashCount = 0;
  private readonly timeline: Timeline;
  private paused = false;
  private waiting: (() => void | Promise<void>)[] = [];
  private readonly crashListeners = new Set<() => void>();

  constructor(name: string, timeline: Timeline) {
    this.name = name;
    this.timeline = timeline;
  }

  /** Plans to call `fn` in `delayMs`, or when the process is resumed after that. `fn` is never called after a crash. */
  plan(delayMs: number, fn: () => void): () => void {
    const crashCountWhenPlanned = this.crashCount;
    let cancelled = false;
    const cancel = this.timeline.plan(delayMs, () => {
      this.whenRunning(() => {
        if (!cancelled && this.crashCount === crashCountWhenPlanned) fn();
      });
    });
    return () => {
      cancelled = true;
      cancel();
    };
  }

  /** Calls `fn` now, or when the process is resumed if it is paused. */
  whenRunning(fn: () => void | Promise<void>): void {
    if (this.paused) this.waiting.push(fn);
    else void fn();
  }

  /** Calls `fn` when the process crashes. The returned function cancels that. */
  onCrash(fn: () => void): () => void {
    this.crashListeners.add(fn);
    return () => this.crashListeners.delete(fn);
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
    const { waiting } = this;
    this.waiting = [];
    for (const fn of waiting) this.timeline.plan(0, () => this.whenRunning(fn));
  }

  crash(): void {
    this.crashCount += 1;
    this.paused = false;
    this.waiting = [];
    const listeners = [...this.crashListeners];
    this.crashListeners.clear();
    for (const fn of listeners) fn();
  }
}
