/**
 * Cuts nodes off from each other in the rules of the run's own networks. Open connections are cut too, and packets that
 * were lost are sent again later.
 */
import type { EdgeCut, NodeNetwork } from '../../core/contracts/driver.ts';
import { losePackets } from './loss.ts';
import type { Wire } from './names.ts';
import { table } from './rules.ts';
import { runTool } from './tools.ts';

export function cutter(wires: ReadonlyMap<string, Wire>): NodeNetwork {
  /** How many faults cut each pair at the moment. */
  const cuts = new Map<string, number>();
  const change = async (pairs: readonly string[], by: 1 | -1): Promise<void> => {
    const changed = pairs.filter((pair) => {
      const before = cuts.get(pair) ?? 0;
      cuts.set(pair, before + by);
      return Math.max(before, before + by) === 1;
    });
    if (changed.length === 0) return;
    await runTool(['nft', `${by === 1 ? 'add' : 'delete'} element ip ${table} cut { ${changed.join(', ')} }`]);
  };
  return {
    lose: (between, share) => losePackets(between, share, wires),
    async cut(edges) {
      const pairs = lostPairs(edges, wires);
      const before = await dropped();
      await change(pairs, 1);
      let isHealed = false;
      return {
        droppedPackets: async () => (await dropped()) - before,
        async heal() {
          if (isHealed) return;
          isHealed = true;
          await change(pairs, -1);
        },
      };
    },
  };
}

/**
 * What is lost goes from the first address of a pair to the second. A link that is cut whole loses what its caller
 * sends, and one that loses its responses what its callee sends.
 */
function lostPairs(edges: readonly EdgeCut[], wires: ReadonlyMap<string, Wire>): readonly string[] {
  const addressOf = (node: string): string => wires.get(node)?.address ?? '';
  return [
    ...new Set(
      edges.map(({ from, to, half }) =>
        half === 'request' ? `${addressOf(from)} . ${addressOf(to)}` : `${addressOf(to)} . ${addressOf(from)}`,
      ),
    ),
  ];
}

async function dropped(): Promise<number> {
  const found = /packets (\d+)/.exec(await runTool(['nft', 'list', 'counter', 'ip', table, 'dropped']));
  return Number(found?.[1] ?? 0);
}
