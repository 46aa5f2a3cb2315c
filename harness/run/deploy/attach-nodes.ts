/** Finds the nodes of a target that run already. */
import type { AttachedDriver, Preparation } from '../../../drivers/index.ts';
import { portNumbers, type Target, type TargetNode } from '../../targets/index.ts';
import type { DeployOptions } from './options.ts';
import { leadThroughProxies } from './peers.ts';
import type { Site } from './site.ts';
import { identities } from './tls.ts';

export async function attachNodes(
  options: DeployOptions & { readonly driver: AttachedDriver },
  nodes: readonly TargetNode[],
): Promise<Site> {
  const { driver, target, actsOnCalls } = options;
  const addresses = await driver.attach(nodes.map((node) => withPorts(node, target)));
  const identityOf = identities();
  if (actsOnCalls) await leadThroughProxies(driver, { ...options, nodes, identityOf });
  return { addresses, identityOf, start: () => Promise.resolve() };
}

function withPorts(node: TargetNode, { ports }: Target): Preparation['nodes'][number] {
  return ports === undefined ? node : { ...node, ports: portNumbers(ports[node.role]) ?? {} };
}
