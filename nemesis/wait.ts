/** Waits for a condition, with a deadline. */
import type { NemesisContext } from './nemesis.ts';

const pollMs = 25;

/**
 * Calls `condition` again and again until it returns something other than `undefined`, and returns that. Returns
 * `undefined` after `timeoutMs`, or once `signal` aborts. A condition that throws counts as not met.
 */
export async function waitFor<T>(
  context: Pick<NemesisContext, 'now' | 'sleep'>,
  condition: () => Promise<T | undefined> | T | undefined,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<T | undefined> {
  const until = context.now() + timeoutMs * 1e6;
  while (!signal.aborted && context.now() < until) {
    try {
      const met = await condition();
      if (met !== undefined) return met;
    } catch {
      // The condition may ask a node that a fault has made unreachable, so it is tried again.
    }
    await context.sleep(pollMs, signal).catch(() => undefined);
  }
  return undefined;
}
