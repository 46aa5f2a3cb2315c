/** Holds a message until the node at one of its ends stands still, and then lets happen what would have. */
import type { Choice, FaultAction, RequestView } from '../../core/contracts/links.ts';
import { deferred } from '../../core/util/deferred.ts';
import { type OutageContext, takeNodesDown } from '../outage.ts';
import { pauseNodes } from '../pausing.ts';

export const crashLabel = 'crash-point';

export interface Crash {
  nodeOf(request: RequestView): string;
  /** For a crash before the request arrives. */
  request(request: RequestView): FaultAction;
  /** For a crash after its effect. */
  response(): Promise<Choice>;
  /** Resolves once the nodes run again. */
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
  const isLost = does === 'kill' && (isUnsent || when === 'after');
  return {
    nodeOf: ({ edge }) => (isCaller ? edge.from : edge.to),
    // A delivery goes from the callee to the caller, and reaches nobody if either is killed.
    request: ({ purpose }) => ({
      label: crashLabel,
      does: isLost || (does === 'kill' && purpose === 'delivery') ? 'silence' : 'hold',
      until,
    }),
    response: () => until.then(() => (isLost ? { how: 'reset' } : 'pass')),
    strike(nodes, durationMs, outage) {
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
