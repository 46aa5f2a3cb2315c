/**
 * A script starts several programs for each poll, so the customers who wait out a storm can take all cores, and starve
 * the system for which they wait. Their `sleep` is then made to last longer, as it would on a busy machine. Nothing
 * else is stopped, so no request runs into its time-out. The same keeps a script from giving up during a slow restart.
 */
import { readFileSync } from 'node:fs';

/** All late customers together poll about so often. */
const pollsPerSecond = 6;
/** A customer learns that much later that it is served. */
const pauseMsMax = 5000;
/** Nothing tells a customer when a restart is over. */
const inVainPauseMs = 3000;
/** So many poll at their own pace. */
const fewMax = 6;

const late = new Set<LatePoller>();

/** Empty if the process has ended, or this is no Linux. */
function ofProcess(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** A script that does something else meanwhile isn't between two polls. */
function sleepOf(pid: string): number | undefined {
  const [child, other] = ofProcess(pid, `task/${pid}/children`).match(/\d+/g) ?? [];
  if (child !== undefined) return other === undefined ? sleepOf(child) : undefined;
  return ofProcess(pid, 'comm') === 'sleep\n' ? Number(pid) : undefined;
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended.
  }
}

export class LatePoller {
  readonly #pid: number;
  #stopped: { readonly pid: number; readonly untilMs: number } | undefined;
  #last: number | undefined;

  constructor(pid: number) {
    this.#pid = pid;
  }

  /** Call it several times a second, from when the customer is late. `isInVain`: no poll can bring news. */
  slowDown(nowMs: number, isInVain = false): void {
    late.add(this);
    if (this.#stopped !== undefined) {
      if (nowMs >= this.#stopped.untilMs) this.#wake();
      return;
    }
    const pid = isInVain || late.size > fewMax ? sleepOf(String(this.#pid)) : undefined;
    if (pid === undefined || pid === this.#last) return;
    this.#last = pid;
    const pauseMs = isInVain ? inVainPauseMs : Math.min(pauseMsMax, (1000 * late.size) / pollsPerSecond);
    this.#stopped = { pid, untilMs: nowMs + pauseMs };
    send(pid, 'SIGSTOP');
  }

  end(): void {
    late.delete(this);
    this.#wake();
  }

  #wake(): void {
    if (this.#stopped !== undefined) send(this.#stopped.pid, 'SIGCONT');
    this.#stopped = undefined;
  }
}
