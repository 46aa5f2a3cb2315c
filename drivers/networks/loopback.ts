/**
 * Makes a node's `localhost` what it is on a developer's machine: the ports of others lead to them, and a server that
 * listens only there can be called. Packet rules do it, so a call passes its proxy like any other, and a closed port
 * still refuses.
 */
import type { ServiceHost } from '../../core/contracts/service-host.ts';
import { table } from './rules.ts';
import { runTool } from './tools.ts';

/** `into`: the words that enter the node's network. `addresses`: of nodes and stand-ins, by name. */
export async function shareLoopback(
  node: string,
  ports: NonNullable<ServiceHost['loopback']>,
  addresses: ReadonlyMap<string, string>,
  into: readonly string[],
): Promise<void> {
  const outgoing = ports
    .filter(({ to }) => to !== node && addresses.has(to))
    .map(({ host, port, to, target }) => `ip daddr ${host} tcp dport ${port} dnat to ${addresses.get(to)}:${target};`);
  const incoming = ports.filter(({ to }) => to === node).map(({ target }) => `tcp dport ${target} dnat to 127.0.0.1;`);
  const rules = `
table ip ${table} {
  chain outgoing { type nat hook output priority -100; ${outgoing.join(' ')} }
  chain source { type nat hook postrouting priority 100; oifname eth0 ip saddr 127.0.0.0/8 snat to ${addresses.get(node)}; }
  chain incoming { type nat hook prerouting priority -100; ${incoming.join(' ')} }
}
`;
  await runTool([...into, 'sh', '-ec', 'echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet; nft -f -'], rules);
}
