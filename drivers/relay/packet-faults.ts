/** Drops packets between nodes that have relays. Each fault has a table in the network of each receiver. */
import type { NodeNetwork, NodePair } from '../../core/contracts/driver.ts';
import type { Relay } from './relay.ts';

export interface FilteredNode {
  readonly relay: Pick<Relay, 'ask' | 'isClosed'>;
  readonly addresses: readonly string[];
}

interface Filter {
  /** For each counter among the rules, its sum over all chains. */
  counters(): Promise<readonly number[]>;
  remove(): Promise<void>;
}

/**
 * `atBothEnds`: a cut also drops at the sender. Through a Service of Kubernetes, responses arrive from the Service's
 * address, by which the receiver can't tell the sender.
 */
export function packetFaults(nodeNamed: (name: string) => FilteredNode, atBothEnds: boolean): NodeNetwork {
  let faults = 0;

  const filter = async (pairs: readonly NodePair[], rules: readonly string[], atSender = false): Promise<Filter> => {
    faults += 1;
    const name = `seamproof_fault${faults}`;
    const chain = (hook: string, match: string, peers: readonly string[]): string => {
      const addresses = [...new Set(peers.flatMap((peer) => nodeNamed(peer).addresses))].join(', ');
      const lines = rules.map((rule) => `${match} { ${addresses} } ${rule}`).join('\n');
      return peers.length === 0 ? '' : `chain at_${hook} { type filter hook ${hook} priority -400\n${lines}\n}\n`;
    };
    const tables = [...new Set(pairs.flatMap(({ from, to }) => (atSender ? [from, to] : to)))].map((node) => {
      const senders = pairs.flatMap(({ from, to }) => (to === node ? from : []));
      const receivers = pairs.flatMap(({ from, to }) => (from === node && atSender ? to : []));
      // What the relay passes on to its node has the caller's address too, but comes over the loopback interface.
      const body =
        chain('prerouting', 'iif != lo ip saddr', senders) + chain('postrouting', 'oif != lo ip daddr', receivers);
      return { relay: nodeNamed(node).relay, body };
    });
    // A pod that is deleted takes its relay and its tables along.
    const inEach = (does: 'add-table' | 'list-table' | 'remove-table'): Promise<string>[] =>
      tables.map(({ relay, body }) =>
        relay.ask({ does, name, body }).catch((error: unknown) => (relay.isClosed ? '' : Promise.reject(error))),
      );
    const remove = async (): Promise<void> => void (await Promise.all(inEach('remove-table')));
    const added = await Promise.allSettled(inEach('add-table'));
    const failed = added.find((result) => result.status === 'rejected');
    if (failed !== undefined) {
      await remove();
      throw failed.reason;
    }
    return {
      remove,
      async counters() {
        const sums: number[] = [];
        for (const listed of await Promise.all(inEach('list-table'))) {
          for (const [index, [, count]] of [...listed.matchAll(/packets (\d+)/g)].entries())
            sums[index % rules.length] = (sums[index % rules.length] ?? 0) + Number(count);
        }
        return sums;
      },
    };
  };

  return {
    async cut(edges) {
      const pairs = edges.map(({ from, to, half }) => (half === 'request' ? { from, to } : { from: to, to: from }));
      const { counters, remove } = await filter(pairs, ['counter drop'], atBothEnds);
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
