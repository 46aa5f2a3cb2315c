/** For callers that want a promise of an outcome, and abort with a signal. */
import type { Attempt, Outcome } from './types.ts';

/**
 * Resolves with the outcome. `begin` must call `onOutcome` once, also after it was aborted. An exception that it throws
 * becomes a rejection.
 */
export function withSignal(
  signal: AbortSignal,
  begin: (onOutcome: (outcome: Outcome) => void) => Attempt,
): Promise<Outcome> {
  return new Promise((resolve) => {
    let attempt: Attempt | undefined;
    const abort = (): void => attempt?.abort(signal.reason as Error);
    signal.addEventListener('abort', abort, { once: true });
    attempt = begin((outcome) => {
      signal.removeEventListener('abort', abort);
      resolve(outcome);
    });
    if (signal.aborted) abort();
  });
}
