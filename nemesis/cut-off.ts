/** A partition as one step of a fault of a user's own, such as a failover. */
import { isolate } from './cuts.ts';
import type { FaultRecorder } from './fault-recorder.ts';
import type { NemesisContext } from './nemesis.ts';
import { linksToCut } from './packet-cut.ts';
import { nodesNamed } from './select-links.ts';

/**
 * Cuts with packet filters if the driver has them, otherwise at the proxies. Returns the function that heals the cut,
 * and records its proof.
 */
export async function cutOff(
  names: readonly string[],
  { driver, plane, target }: Pick<NemesisContext, 'driver' | 'plane' | 'target'>,
  { prove }: Pick<FaultRecorder, 'prove'>,
): Promise<() => Promise<void>> {
  const nodes = names.flatMap((name) => nodesNamed('cutOff: node', name, target));
  const partition = isolate(nodes, target, false);
  if (driver.network === undefined) {
    const links = plane.cut((edge) => (partition.cut(edge) === undefined ? [] : ['request', 'response']));
    return () => {
      const waiting = links.heal();
      prove(
        `what was sent across the cut waited until it was healed: ${partition.description}`,
        waiting > 0,
        `on ${waiting} links`,
      );
      return Promise.resolve();
    };
  }
  const packets = await driver.network.cut(linksToCut(partition, target.nodes));
  return async () => {
    // The cut must end even if its counter can't be read.
    const dropped = await packets.droppedPackets().catch(() => 0);
    await packets.heal();
    prove(`packets across the cut were dropped: ${partition.description}`, dropped > 0, `${dropped} packets`);
  };
}
