/** Links that are made when a relay reports their first connection. */
import type { NodeAddress, RelayedNode } from '../../../core/contracts/driver.ts';
import type { Callee } from '../../../core/contracts/links.ts';
import { defined } from '../../../core/util/defined.ts';
import type { OpenLink } from '../../../proxy/index.ts';
import { portsByName, type TargetNode } from '../../system/index.ts';
import { clientCaller, clientLinkTo } from './client-links.ts';
import type { DeployOptions } from './options.ts';
import type { IdentityOf } from './tls.ts';

export type LinkTo = (from: string, to: string, callee: Callee) => OpenLink;

/** What the target declares of a port holds. On other ports, the protocol is recognised. */
export function relayedLinks(
  { target, plane, protocols }: Pick<DeployOptions, 'target' | 'plane' | 'protocols'>,
  nodes: readonly TargetNode[],
  identityOf: IdentityOf,
): LinkTo {
  // A key that can't be read ends the run here, and not at the first connection.
  const declared = new Map(
    nodes.flatMap(({ name, role }) =>
      Object.values(portsByName(target.ports?.[role] ?? {})).map(
        (port) => [`${name}:${port.port}`, clientLinkTo(port, protocols, identityOf)] as const,
      ),
    ),
  );
  return (from, to, callee) => {
    const spoken = declared.get(`${to}:${callee.port}`) ?? {};
    const betweenNodes = { ...spoken, tls: defined({ identity: spoken.tls?.identity }) };
    return plane.link({ from, to }, callee, from === clientCaller ? spoken : betweenNodes);
  };
}

/** Every name and address of a node leads to its proxies, for each port that it is known to serve. */
export async function redirectClients(
  relayed: ReadonlyMap<string, RelayedNode>,
  linkTo: LinkTo,
  declared: (node: string) => readonly number[],
): Promise<ReadonlyMap<string, NodeAddress>> {
  const redirects = new Map<string, NodeAddress>();
  // In reverse, so that a name of several replicas leads to the first.
  for (const [node, { names, addresses, exposed, calleeAt, listeningPorts }] of [...relayed].reverse()) {
    const hosts = [...names.map((name) => name.toLowerCase()), ...addresses];
    for (const host of hosts) redirects.set(host, { host: addresses[0] ?? '', port: 0 });
    for (const port of new Set([...declared(node), ...exposed, ...(await listeningPorts())])) {
      const listener = await linkTo(clientCaller, node, calleeAt(port)).listen();
      for (const host of hosts) redirects.set(`${host}:${port}`, { host: listener.host, port: listener.port });
    }
  }
  return redirects;
}
