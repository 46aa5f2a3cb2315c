/**
 * Traces an uncaught exception back to the handler that caused it, in a timer or in a promise that nothing awaits. It
 * would otherwise end the run as a bug of the harness.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

/** Within the user's code, and all that it starts: what takes its errors. */
export const strayErrors = new AsyncLocalStorage<((error: unknown) => void) | undefined>();

/** For listeners of `uncaughtException`, which run in the context of the code that threw. */
export function claimStrayError(error: unknown): boolean {
  const claim = strayErrors.getStore();
  claim?.(error);
  return claim !== undefined;
}
