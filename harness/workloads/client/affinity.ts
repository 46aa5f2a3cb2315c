/**
 * Session affinity: chooses the node that each process sends its requests to. Nodes are assigned round robin, starting
 * at a random one. A process moves to the next node only if it can't connect to its own, as with a load balancer. It
 * stays with a node that is slow or wrong, so that such failures show.
 */

import type { Process } from '../../../core/history/index.ts';
import type { Random } from '../generator/index.ts';
import type { Affinity, Endpoint } from './types.ts';

export function createAffinity(endpoints: readonly Endpoint[], random: Random): Affinity {
  if (endpoints.length === 0) throw new RangeError('expected at least one endpoint to talk to, got none');
  const positions = new Map<Process, number>();
  let nextPosition = random.int(0, endpoints.length - 1);
  const assignNext = (): number => {
    const position = nextPosition;
    nextPosition = (position + 1) % endpoints.length;
    return position;
  };
  return {
    of: (process) => {
      const position = positions.get(process) ?? assignNext();
      positions.set(process, position);
      return endpoints[position] as Endpoint;
    },
    after: (process, outcome) => {
      // After `info`, this process number is never used again. If it were kept, the map would grow for as long as the
      // run lasts.
      if (outcome.type === 'info') positions.delete(process);
      else if (outcome.type === 'fail' && outcome.error.code === 'connection-refused') {
        positions.set(process, ((positions.get(process) ?? 0) + 1) % endpoints.length);
      }
    },
  };
}
