/** The names under which nodes find each other. */
import type { ServiceHost } from '../../core/contracts/service-host.ts';

/** Addresses by name, in lower case. Several services can have the same alias. */
export type HostNames = ReadonlyMap<string, readonly string[]>;

const hostnameLengthMax = 63;

/** What `hostname` prints on a node. That program accepts fewer names than compose does: no `_`, for example. */
export function hostnameOf(node: string, host?: ServiceHost): string {
  const name = (host?.hostname ?? node).slice(0, hostnameLengthMax);
  if (/^[a-z\d]+(?:(?:-+|\.)[a-z\d]+)*$/i.test(name)) return name;
  return name.match(/[a-z\d]+/gi)?.join('-') ?? 'node';
}

/** The names that the node `caller` knows; without one, those that all know. */
export function hostNames(
  addresses: ReadonlyMap<string, string>,
  hosts: ReadonlyMap<string, ServiceHost> = new Map(),
  caller?: string,
): HostNames {
  const names = new Map<string, readonly string[]>();
  const add = (name: string, node: string): void => {
    const [key, address] = [name.toLowerCase(), addresses.get(node)];
    // Other characters could begin a new line or a comment in the hosts file.
    if (address !== undefined && /^[\w.-]+$/.test(key)) names.set(key, [...new Set(names.get(key)).add(address)]);
  };
  for (const node of addresses.keys()) add(node, node);
  for (const [node, { aliases }] of hosts) for (const alias of aliases) add(alias, node);
  for (const { alias, service } of hosts.get(caller ?? '')?.links ?? []) add(alias, service);
  // Programs look up their own host name to find their address.
  for (const node of addresses.keys()) {
    const hostname = hostnameOf(node, hosts.get(node));
    if (!names.has(hostname.toLowerCase())) add(hostname, node);
  }
  return names;
}

export function hostsFileOf(names: HostNames): string {
  const lines = [...names].flatMap(([name, addresses]) => addresses.map((address) => `${address} ${name}\n`));
  return `127.0.0.1 localhost\n${lines.join('')}`;
}
