/** Restarts nodes one after the other, as a deployment does. */
import { type OutageContext, takeNodesDown } from './outage.ts';

/** Calls `replace` for each node. The next node goes down only once the last one can do its work. */
export async function inTurn(
  nodes: readonly string[],
  outage: OutageContext,
  replace: (node: string) => Promise<void>,
): Promise<void> {
  for (const [index, node] of nodes.entries()) {
    if (index > 0) await untilReady(outage);
    if (outage.signal.aborted) return;
    await replace(node);
  }
}

/** Also resolves when the fault is told to end. Rejects if a node doesn't get ready in time. */
export async function untilReady({ context, signal }: OutageContext): Promise<void> {
  try {
    await context.target.healthy(signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/**
 * Stops a node gracefully and starts it again, and proves both. `onStop` is called as the driver begins to stop it,
 * with a promise of its end.
 */
export function redeploy(
  node: string,
  downMs: number,
  outage: OutageContext,
  onStop?: (stopped: Promise<void>) => void,
): Promise<void> {
  const { context, recorder } = outage;
  const stop = async (): Promise<void> => {
    const beganAt = context.now();
    const stopped = context.driver.stop(node);
    onStop?.(stopped);
    await stopped;
    const tookMs = Math.round((context.now() - beganAt) / 1e6);
    const { state, exit } = await context.driver.status(node);
    const how = exit === 'SIGKILL' ? 'was killed at the end of its grace period,' : 'ended by itself';
    recorder.prove(`${node} got its stop signal`, state === 'exited', `it ${how} after ${tookMs} ms`);
  };
  return takeNodesDown({ verb: stop, pastTense: 'stopped' }, [node], downMs, outage);
}
