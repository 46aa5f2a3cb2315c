/** Holds a message until the node at one of its ends stands still, and then lets happen what would have. */
import type { Choice, FaultAction, RequestView } from '../../core/contracts/links.ts';
import { msOf } from '../../core/util/nanoseconds.ts';
import { type OutageContext, takeNodesDown } from '../outage.ts';
import { pauseNodes } from '../pausing.ts';
import { inTurn, redeploy } from '../rolling.ts';

export const crashLabel = 'crash-point';

/**
 * After a stop signal the message is held until the node has ended, or has done nothing but wait for `idle`: then it
 * drains. While it works, the time doesn't count, since a slow machine would make a node that just exits look like one
 * that drains. `atMost` is for one that drains and never rests.
 */
const drainMs = { look: 50, idle: 300, atMost: 5000 };

export interface Crash {
  nodeOf(request: Pick<RequestView, 'edge'>): string;
  /** For a crash before the request arrives. */
  request(request: RequestView): FaultAction;
  /** For a crash after its effect. */
  response(): Promise<Choice>;
  /** Resolves once the nodes run again. The first is the one at the request. */
  strike(nodes: readonly string[], durationMs: number, outage: OutageContext): Promise<void>;
  /** Must be called in the end, whatever has happened. */
  end(): void;
}

/** `stopped` is resolved once the node stands still. Crashes that share one kill share it. */
export function prepareCrash(
  { does, node, when }: Readonly<Record<'does' | 'node' | 'when', string>>,
  stopped = Promise.withResolvers<void>(),
): Crash {
  const isCaller = node === 'caller';
  const over = Promise.withResolvers<void>();
  // What a paused node has not sent yet waits for it. What a killed one has not sent is lost.
  const isUnsent = isCaller === (when === 'before');
  const until = does === 'pause' && isUnsent ? over.promise : stopped.promise;
  let isGone = does === 'kill';
  const isLost = (): boolean => isGone && (isUnsent || when === 'after');
  const deploy = (one: string, durationMs: number, outage: OutageContext, isAtRequest: boolean): Promise<void> =>
    redeploy(one, durationMs, outage, (ending) => {
      if (!isAtRequest) return;
      void endsWithoutDraining(one, ending, outage).then((hasEnded) => {
        isGone = hasEnded;
        stopped.resolve();
      });
    });
  return {
    nodeOf: ({ edge }) => (isCaller ? edge.from : edge.to),
    request({ purpose }) {
      // A delivery goes from the callee to the caller, so it is lost if either is gone.
      const isRequestLost = (): boolean => isLost() || (isGone && purpose === 'delivery');
      return isRequestLost()
        ? { label: crashLabel, does: 'silence', until }
        : { label: crashLabel, does: 'hold', until, isLost: isRequestLost };
    },
    response: () => until.then(() => (isLost() ? { how: 'reset' } : 'pass')),
    strike(nodes, durationMs, outage) {
      if (does === 'deploy') return inTurn(nodes, outage, (one) => deploy(one, durationMs, outage, one === nodes[0]));
      if (does === 'pause') return pauseNodes(nodes, durationMs, outage, stopped.resolve);
      let left = nodes.length;
      const kill = async (one: string): Promise<void> => {
        await outage.context.driver.kill(one);
        left -= 1;
        if (left === 0) stopped.resolve();
      };
      return takeNodesDown({ verb: kill, pastTense: 'killed' }, nodes, durationMs, outage);
    },
    end() {
      stopped.resolve();
      over.resolve();
    },
  };
}

async function endsWithoutDraining(node: string, ending: Promise<void>, { context }: OutageContext): Promise<boolean> {
  const beganAt = context.now();
  const hasEnded = ending.then(
    () => true,
    () => false,
  );
  let idleMs = 0;
  for (;;) {
    const result = await Promise.race([hasEnded, context.sleep(drainMs.look).then(() => undefined)]);
    if (result !== undefined) return result;
    // A driver that can't tell leaves only the clock.
    const isIdle = await context.driver.isDraining?.(node).catch(() => undefined);
    if (isIdle !== false) idleMs += drainMs.look;
    if (idleMs >= drainMs.idle || msOf(context.now() - beganAt) >= drainMs.atMost) return false;
  }
}
