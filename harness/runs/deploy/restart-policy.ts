/** Starts processes again that have ended by themselves, as an engine does with containers. */
import type { Driver, NodeExit } from '../../../drivers/index.ts';
import type { RestartPolicy } from '../../system/index.ts';
import type { RunClock } from '../time.ts';

/** The delay doubles as in Docker. There it grows to a minute, which is longer than many runs. */
const firstDelayMs = 100;
const delayMaxMs = 2000;
/** After a process has lived so long, the delay is the first one again. */
const steadyNs = 10e9;

export interface RestartPolicies {
  /** Is told of every exit. Returns whether it will start the node again. */
  restartsAfter(node: string, exit: NodeExit): boolean;
  /** Resolves once nothing is being started any more. */
  stop(): Promise<void>;
}

export function applyRestartPolicies(
  {
    driver,
    clock,
  }: { readonly driver: Pick<Driver, 'status' | 'restart'>; readonly clock: Pick<RunClock, 'now' | 'sleep'> },
  policyOf: (node: string) => RestartPolicy | undefined,
  onFailure: (node: string, exit: string, error: unknown) => void,
): RestartPolicies {
  const stopped = new AbortController();
  const earlier = new Map<string, { readonly attempts: number; readonly delayMs: number; readonly at: number }>();
  const pending = new Set<Promise<void>>();
  const restart = async (node: string, { pid, exit }: NodeExit, delayMs: number): Promise<void> => {
    try {
      await clock.sleep(delayMs, stopped.signal);
      // A fault may have started it meanwhile, or even taken it down again.
      if ((await driver.status(node)).pid === pid) await driver.restart(node);
    } catch (error) {
      if (!stopped.signal.aborted) onFailure(node, exit, error);
    }
  };
  return {
    restartsAfter(node, how) {
      const policy = policyOf(node);
      if (how.expected) earlier.delete(node);
      if (how.expected || policy === undefined || (how.exit === '0' && !policy.afterSuccess)) return false;
      const { attempts = 0, delayMs: before = 0, at = Number.NEGATIVE_INFINITY } = earlier.get(node) ?? {};
      if (attempts >= policy.attemptsMax) return false;
      const delayMs = clock.now() - at > steadyNs ? firstDelayMs : Math.min(2 * before, delayMaxMs);
      earlier.set(node, { attempts: attempts + 1, delayMs, at: clock.now() });
      const restarting = restart(node, how, delayMs).finally(() => pending.delete(restarting));
      pending.add(restarting);
      return true;
    },
    async stop() {
      stopped.abort();
      await Promise.all(pending);
    },
  };
}
