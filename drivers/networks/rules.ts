/**
 * The packet rules of a run's own networks. They redirect each link to its proxy (DNAT), keep the caller's address
 * visible to the callee, and drop what a partition cuts. Connections remember how they were redirected, so that part is
 * set once, before any node starts. Faults change the set `cut` alone.
 */
import type { ProxyRoute, StandInRoute } from '../../core/contracts/driver.ts';
import { addressesOf, gatewayAddress, harnessAddress, standInAddresses, type Wire } from './names.ts';

export const table = 'seamproof';

export function redirectRules(
  routes: readonly ProxyRoute[],
  toStandIns: readonly StandInRoute[],
  wires: ReadonlyMap<string, Wire>,
  standIns: readonly string[],
  hasGateway: boolean,
): string {
  const addresses = new Map([...addressesOf(wires), ...standInAddresses(standIns)]);
  const addressOf = (name: string): string => addresses.get(name) ?? '';
  const outside = toStandIns
    .filter(({ port }) => port === undefined)
    .map(({ from, to, proxyPort }) => `${addressOf(from)} . ${addressOf(to)} : ${harnessAddress} . ${proxyPort}`);
  const links = [...routes, ...toStandIns.filter(({ port }) => port !== undefined)].map(
    ({ from, to, port, proxyPort }) =>
      `${addressOf(from)} . ${addressOf(to)} . ${port} : ${harnessAddress} . ${proxyPort}`,
  );
  const callers = [...wires.values()].map(({ calledFrom, address }) => `${calledFrom} : ${address}`);
  const gateway = hasGateway
    ? `ip saddr ${harnessAddress} oifname "node*" meta l4proto tcp snat to ${gatewayAddress};`
    : '';
  return `
table ip ${table} {
  counter dropped { }
  set cut { type ipv4_addr . ipv4_addr; }
  map links { type ipv4_addr . ipv4_addr . inet_service : ipv4_addr . inet_service; ${elements(links)} }
  map outside { type ipv4_addr . ipv4_addr : ipv4_addr . inet_service; ${elements(outside)} }
  map callers { type ipv4_addr : ipv4_addr; ${elements(callers)} }
  chain early { type filter hook prerouting priority -150; ip saddr . ip daddr @cut counter name dropped drop; }
  chain late { type filter hook postrouting priority 150; ip saddr . ip daddr @cut counter name dropped drop; }
  chain to {
    type nat hook prerouting priority -100
    dnat ip to ip saddr . ip daddr . tcp dport map @links
    meta l4proto tcp dnat ip to ip saddr . ip daddr map @outside
  }
  chain from { type nat hook postrouting priority 100; snat ip to ip saddr map @callers; ${gateway} }
}
`;
}

const elements = (items: readonly string[]): string =>
  items.length === 0 ? '' : `elements = { ${items.join(', ')} };`;
