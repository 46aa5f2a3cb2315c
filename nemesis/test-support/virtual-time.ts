/** Time that a test advances: nothing waits for real. */
/** A test that needs more virtual time than this has a bug. */
const runMsMax = 3_600_000;

export interface Time {
  nowMs(): number;
  after(ms: number, work: () => void): () => void;
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Resolves with `undefined` if the promise takes longer. */
  within<T>(ms: number, promise: Promise<T>): Promise<T | undefined>;
  run<T>(promise: Promise<T>): Promise<T>;
}

interface Timer {
  readonly atMs: number;
  readonly work: () => void;
}

export function createTime(): Time {
  let nowMs = 0;
  const timers = new Set<Timer>();
  const after = (ms: number, work: () => void): (() => void) => {
    const timer = { atMs: nowMs + Math.max(0, ms), work };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  return {
    nowMs: () => nowMs,
    after,
    sleep: (ms, signal) =>
      new Promise((resolve, reject) => {
        const stop = (): void => {
          cancel();
          reject(signal?.reason as Error);
        };
        const cancel = after(ms, () => {
          signal?.removeEventListener('abort', stop);
          resolve();
        });
        if (signal?.aborted === true) stop();
        else signal?.addEventListener('abort', stop, { once: true });
      }),
    within: (ms, promise) =>
      new Promise((resolve, reject) => {
        const cancel = after(ms, () => resolve(undefined));
        promise.finally(cancel).then(resolve, reject);
      }),
    async run(promise) {
      let settled = false;
      void promise.catch(() => undefined).finally(() => (settled = true));
      await new Promise((resolve) => setImmediate(resolve));
      for (;;) {
        // First run everything that needs no virtual time to pass. A tick that a promise asks for comes after all
        // promises.
        await new Promise((resolve) => process.nextTick(resolve));
        if (settled) return promise;
        let next: Timer | undefined;
        for (const timer of timers) if (next === undefined || timer.atMs < next.atMs) next = timer;
        if (next === undefined || next.atMs > runMsMax)
          throw new Error(`the promise cannot settle any more: no timer is left after ${nowMs} ms of virtual time`);
        timers.delete(next);
        nowMs = next.atMs;
        next.work();
      }
    },
  };
}
