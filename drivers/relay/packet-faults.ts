/** Drops packets between nodes that have relays. Each fault has a table in the network of each receiver. */
import type { NodeNetwork, NodePair } from '../../core/contracts/driver.ts';
import type { Relay } from './relay.ts';

export interface FilteredNode {
  readonly relay: Pick<Relay, 'ask'>;
  readonly addresses: readonly string[];
}

interface Filter {
  /** For each counter among the rules, its sum over all receivers. */
  counters(): Promise<readonly number[]>;
  remove(): Promise<void>;
}

export function packetFaults(nodeNamed: (name: string) => FilteredNode): NodeNetwork {
  let faults = 0;

  const filter = async (pairs: readonly NodePair[], rules: readonly string[]): Promise<Filter> => {
    faults += 1;
    const table = `table inet seamproof_fault${faults}`;
    const receivers = [...new Set(pairs.map(({ to }) => to))];
    const inEach = (scriptOf: (receiver: string) => string): Promise<string>[] =>
      receivers.map((to) => nodeNamed(to).relay.ask({ does: 'nft', script: scriptOf(to) }));
    const remove = async (): Promise<void> => void (await Promise.all(inEach(() => `${table}\ndelete ${table}\n`)));
    const added = await Promise.allSettled(
      inEach((receiver) => {
        const senders = new Set(pairs.flatMap(({ from, to }) => (to === receiver ? nodeNamed(from).addresses : [])));
        // What the relay passes on to its node has the caller's address too, but comes over the loopback interface.
        const lines = rules.map((rule) => `iif != lo ip saddr { ${[...senders].join(', ')} } ${rule}`);
        return `${table} {\nchain lose { type filter hook prerouting priority -400\n${lines.join('\n')}\n}\n}\n`;
      }),
    );
    const failed = added.find((result) => result.status === 'rejected');
    if (failed !== undefined) {
      await remove();
      throw failed.reason;
    }
    return {
      remove,
      async counters() {
        const sums: number[] = [];
        for (const listed of await Promise.all(inEach(() => `list ${table}\n`))) {
          for (const [index, [, count]] of [...listed.matchAll(/packets (\d+)/g)].entries())
            sums[index] = (sums[index] ?? 0) + Number(count);
        }
        return sums;
      },
    };
  };

  return {
    async cut(edges) {
      const pairs = edges.map(({ from, to, half }) => (half === 'request' ? { from, to } : { from: to, to: from }));
      const { counters, remove } = await filter(pairs, ['counter drop']);
      return { droppedPackets: async () => (await counters())[0] ?? 0, heal: remove };
    },
    async lose(pairs, share) {
      const loss = `numgen random mod 1000 < ${Math.round(share * 1000)} drop`;
      const { counters, remove } = await filter(pairs, ['counter', loss, 'counter']);
      return {
        async packets() {
          const [sent = 0, passed = 0] = await counters();
          return { sent, lost: sent - passed };
        },
        heal: remove,
      };
    },
  };
}
