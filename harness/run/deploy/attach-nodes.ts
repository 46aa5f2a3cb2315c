/** Finds the nodes of a target that run already. */

import type { AttachedDriver, Preparation } from '../../../drivers/index.ts';
import { portNumbers, type Target, type TargetNode } from '../../targets/index.ts';
import type { DeployOptions } from './options.ts';
import { leadThroughProxies } from './peers.ts';
import { relayedLinks } from './relayed-links.ts';
import type { Site } from './site.ts';
import { deployStandIns } from './stand-ins.ts';
import { identities } from './tls.ts';

export async function attachNodes(
  options: DeployOptions & { readonly driver: AttachedDriver },
  nodes: readonly TargetNode[],
): Promise<Site> {
  const { driver, target, actsOnCalls } = options;
  const addresses = await driver.attach(nodes.map((node) => withPorts(node, target)));
  const identityOf = identities();
  const redirects = actsOnCalls ? await driver.openRedirects() : undefined;
  if (redirects !== undefined) await leadThroughProxies(redirects, { ...options, nodes, identityOf });
  else if (actsOnCalls) {
    const linkTo = relayedLinks(options, nodes, identityOf);
    await driver.relayCalls(({ from = '', to, callee, caller }) => linkTo(from, to, callee).admit(caller));
  }
  // There are none: a target that has some was refused.
  const standIns = await deployStandIns(options, {
    nodes,
    certificate: undefined,
    identityOf,
    calleeOf: () => undefined,
  });
  return { addresses, identityOf, standIns, start: () => Promise.resolve() };
}

function withPorts(node: TargetNode, { ports }: Target): Preparation['nodes'][number] {
  return ports === undefined ? node : { ...node, ports: portNumbers(ports[node.role]) ?? {} };
}
