/**
 * Loses a share of the packets between some nodes. The chains of single faults don't disturb each other, nor the rules
 * for partitions.
 */
import type { NodePair, PacketLoss } from '../../core/contracts/driver.ts';
import type { Wire } from './names.ts';
import { table } from './rules.ts';
import { runTool } from './tools.ts';

let chains = 0;

export async function losePackets(
  pairs: readonly NodePair[],
  share: number,
  wires: ReadonlyMap<string, Wire>,
): Promise<PacketLoss> {
  chains += 1;
  const chain = `ip ${table} loss${chains}`;
  const addressOf = (node: string): string => wires.get(node)?.address ?? '';
  const between = `ip saddr . ip daddr { ${pairs.map(({ from, to }) => `${addressOf(from)} . ${addressOf(to)}`).join(', ')} }`;
  // Packets are lost on their way into the harness, so each of them only once.
  await runTool(
    ['nft', '-f', '-'],
    `add chain ${chain} { type filter hook prerouting priority -140; }
     add rule ${chain} ${between} counter
     add rule ${chain} ${between} numgen random mod 1000 < ${Math.round(share * 1000)} drop
     add rule ${chain} ${between} counter`,
  );
  let isHealed = false;
  return {
    async packets() {
      // Counted before the loss and after it, so that the difference shows what was really lost.
      const [sent = 0, passed = 0] = [
        ...(await runTool(['nft', 'list', 'chain', ...chain.split(' ')])).matchAll(/packets (\d+)/g),
      ].map(([, count]) => Number(count));
      return { sent, lost: sent - passed };
    },
    async heal() {
      if (isHealed) return;
      isHealed = true;
      await runTool(['nft', '-f', '-'], `flush chain ${chain}\ndelete chain ${chain}`);
    },
  };
}
