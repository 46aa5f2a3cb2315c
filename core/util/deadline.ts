/**
 * Runs asynchronous work under a deadline. `AbortSignal.any([signal, AbortSignal.timeout(ms)])` would be shorter, but
 * its timer stays after the work has settled, and doesn't keep the process alive until then.
 */
import { setMaxListeners } from 'node:events';

/**
 * Runs `work` with a signal that aborts after `timeoutMs`, or as soon as `signal` aborts. The timer is cleared when
 * `work` settles.
 */
export async function withDeadline<T>(
  signal: AbortSignal,
  timeoutMs: number,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  // Many calls may listen to one signal at once. Node.js would warn of a leak, but each call removes its listener when
  // it ends.
  setMaxListeners(0, signal);
  const controller = new AbortController();
  const timer = setTimeout(
    () => controller.abort(new DOMException(`no answer within ${Math.round(timeoutMs)} ms`, 'TimeoutError')),
    timeoutMs,
  );
  const forwardAbort = (): void => controller.abort(signal.reason);
  signal.addEventListener('abort', forwardAbort, { once: true });
  try {
    return await work(controller.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', forwardAbort);
  }
}

/** For work that can't be aborted: rejects after `timeoutMs`, although the work itself may go on. */
export function within<T>(timeoutMs: number, work: Promise<T>): Promise<T> {
  return withDeadline(
    new AbortController().signal,
    timeoutMs,
    (signal) =>
      new Promise<T>((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason), { once: true });
        work.then(resolve, reject);
      }),
  );
}
