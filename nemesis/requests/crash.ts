/** Holds a message until the node at one of its ends stands still, and then lets happen what would have. */
import type { Choice, FaultAction, RequestView } from '../../core/contracts/links.ts';
import { deferred } from '../../core/util/deferred.ts';
import { type OutageContext, takeNodesDown } from '../outage.ts';
import { pauseNodes } from '../pausing.ts';
import { inTurn, redeploy } from '../rolling.ts';

export const crashLabel = 'crash-point';

/**
 * After a stop signal the message waits so long: enough for a service that just exits, and no time-out for one that
 * drains.
 */
const drainMs = 300;

export interface Crash {
  nodeOf(request: RequestView): string;
  /** For a crash before the request arrives. */
  request(request: RequestView): FaultAction;
  /** For a crash after its effect. */
  response(): Promise<Choice>;
  /** Resolves once the nodes run again. The first is the one at the request. */
  strike(nodes: readonly string[], durationMs: number, outage: OutageContext): Promise<void>;
  /** Must be called in the end, whatever has happened. */
  end(): void;
}

export function prepareCrash({ does, node, when }: Readonly<Record<'does' | 'node' | 'when', string>>): Crash {
  const isCaller = node === 'caller';
  const [stopped, over] = [deferred(), deferred()];
  // What a paused node has not sent yet waits for it. What a killed one has not sent is lost.
  const isUnsent = isCaller === (when === 'before');
  const until = does === 'pause' && isUnsent ? over.promise : stopped.promise;
  let isGone = does === 'kill';
  const isLost = (): boolean => isGone && (isUnsent || when === 'after');
  const deploy = (one: string, durationMs: number, outage: OutageContext, isAtRequest: boolean): Promise<void> =>
    redeploy(one, durationMs, outage, (ending) => {
      if (!isAtRequest) return;
      const hasEnded = ending.then(
        () => true,
        () => false,
      );
      void Promise.race([hasEnded, outage.context.sleep(drainMs).then(() => false)]).then((ended) => {
        isGone = ended;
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
