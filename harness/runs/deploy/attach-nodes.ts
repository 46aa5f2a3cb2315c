/** Finds the nodes of a target that run already. */

import type { AttachedDriver, Preparation } from '../../../drivers/index.ts';
import { portNumbers, type Target, type TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';
import { leadThroughProxies } from './peers.ts';
import { redirectClients, relayedLinks } from './relayed-links.ts';
import { nowhere, type Site } from './site.ts';
import { deployStandIns } from './stand-ins.ts';
import { identities } from './tls.ts';

export async function attachNodes(
  options: DeployOptions & { readonly driver: AttachedDriver },
  nodes: readonly TargetNode[],
): Promise<Site> {
  const { driver, target, uses, healthyMs: readyWithinMs, signal, remark } = options;
  const actsOnCalls = uses.has('calls');
  const wanted = nodes.map((node) => withPorts(node, target));
  const found = await driver.attach(wanted, { uses, readyWithinMs, signal, remark });
  const addresses = new Map(nodes.map(({ name }) => [name, found.get(name) ?? nowhere]));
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
  const site = { addresses, identityOf, standIns, start: () => Promise.resolve() };
  const { relayed } = driver;
  if (relayed === undefined) return site;
  const portsOf = (node: string): readonly number[] =>
    Object.values(wanted.find(({ name }) => name === node)?.ports ?? {});
  return {
    ...site,
    calleeOf: (node) => relayed.get(node)?.calleeAt(portsOf(node)[0] ?? nowhere.port) ?? nowhere,
    redirects: () => redirectClients(relayed, relayedLinks(options, nodes, identityOf), portsOf),
  };
}

function withPorts(node: TargetNode, { ports }: Target): Preparation['nodes'][number] {
  return ports === undefined ? node : { ...node, ports: portNumbers(ports[node.role]) ?? {} };
}
