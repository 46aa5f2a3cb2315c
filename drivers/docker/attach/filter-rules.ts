/**
 * Finds the packets to drop so that containers are cut off from each other. They reach each other directly, at any
 * port.
 */
import type Docker from 'dockerode';
import type { EdgeCut } from '../../../core/contracts/driver.ts';
import type { FilterRule } from '../packet-filter.ts';

/** Network → the container's addresses on it, of IPv4 and IPv6. */
export type Addresses = ReadonlyMap<string, readonly string[]>;

/** A container that isn't running has no addresses. */
export function addressesOf({ NetworkSettings }: Pick<Docker.ContainerInspectInfo, 'NetworkSettings'>): Addresses {
  return new Map(
    Object.entries(NetworkSettings.Networks).map(([name, { IPAddress, GlobalIPv6Address }]) => [
      name,
      // Some engines leave out the address of a family that the network doesn't have.
      [IPAddress, GlobalIPv6Address].filter((address: string | undefined) => address !== undefined && address !== ''),
    ]),
  );
}

/**
 * The rules for one container. Either end may have begun a connection, and on any port, so a packet doesn't show
 * whether it belongs to a request or a response. What counts is its direction: a container's packets are lost if its
 * requests are cut, or its responses to the other one.
 */
export function rulesFor(
  node: string,
  edges: readonly EdgeCut[],
  addresses: ReadonlyMap<string, Addresses>,
  proxiesBetween: (caller: string, callee: string) => readonly Pick<FilterRule, 'host' | 'port'>[] = () => [],
): readonly FilterRule[] {
  const halfOf = (caller: string, callee: string) =>
    edges.find(({ from, to }) => from === caller && to === callee)?.half;
  const loses = (sender: string, receiver: string): boolean =>
    halfOf(sender, receiver) === 'request' || halfOf(receiver, sender) === 'response';
  const others = new Set(edges.flatMap(({ from, to }) => (from === node ? [to] : to === node ? [from] : [])));
  return [...others].flatMap((other) => {
    const sent = loses(node, other);
    const received = loses(other, node);
    const drops = sent && received ? ('both' as const) : sent ? ('sent' as const) : ('received' as const);
    // Where packets are led through a proxy, the filter sees only its address.
    return [
      ...reachable(addresses.get(other), addresses.get(node)).map((host) => ({ host })),
      ...proxiesBetween(node, other),
    ].map((end) => ({ ...end, drops }));
  });
}

/** The addresses of a container on the networks that the other one is on as well. */
function reachable(callee: Addresses = new Map(), caller: Addresses = new Map()): readonly string[] {
  return [...callee].flatMap(([network, hosts]) => (caller.has(network) ? hosts : []));
}
