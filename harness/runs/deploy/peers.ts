/** Leads what nodes send each other through proxies, and tells each node how it reaches the others. */

import type { StandInRoute } from '../../../core/contracts/driver.ts';
import type { Callee } from '../../../core/contracts/links.ts';
import { defined } from '../../../core/util/defined.ts';
import { httpUrl } from '../../../core/util/http-url.ts';
import type { NatRedirects, NodeAddress, NodePlace, ProxyRoute, RunDriver } from '../../../drivers/index.ts';
import { type LinkProtocol, type ProxyPlane, takeOver } from '../../../proxy/index.ts';
import { type Port, portsByName, type Target, type TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';
import type { LinkedStandIns } from './stand-ins.ts';
import type { IdentityOf } from './tls.ts';

export interface Peers {
  /** Names and URLs of the nodes of a role, for the node `caller`. */
  of(caller: string, role: string): ReadonlyMap<string, string>;
  hostOf(node: string): string;
}

export interface PeersOptions extends Pick<DeployOptions, 'note' | 'remark' | 'ports'> {
  readonly target: Target;
  readonly driver: RunDriver;
  readonly plane: ProxyPlane;
  readonly protocols: readonly LinkProtocol[];
  readonly nodes: readonly TargetNode[];
  readonly places: ReadonlyMap<string, NodePlace>;
  readonly identityOf: IdentityOf;
}

/** Do nodes find the stand-ins under their outside names? That needs networks of their own. */
export const resolvesOutsideNames = ({ addresses }: RunDriver): boolean => addresses?.redirect !== undefined;

/** Every node may call every stand-in. Among its peers, a stand-in is a role with one node. */
export async function openPeers(options: PeersOptions, standIns: LinkedStandIns): Promise<Peers> {
  const { target, driver, nodes } = options;
  const urls = new Map<string, ReadonlyMap<string, string>>();
  const routes: StandInRoute[] = [];
  for (const { name: from } of nodes) {
    for (const to of standIns.names) {
      const listener = await standIns.linkTo(to, from).listen({ host: driver.listenHost(from) });
      const url = resolvesOutsideNames(driver) ? `http://${to}` : await driver.urlFrom(from, listener, to);
      const scheme = target.standIns?.[to]?.protocol ?? 'http';
      urls.set(`${from} ${to}`, new Map([[to, url.replace(/^http/, scheme)]]));
      routes.push({ from, to, proxyPort: listener.port });
      for (const port of standIns.addresses.get(to)?.atPorts?.keys() ?? []) {
        const own = await standIns.linkTo(to, from, port).listen({ host: driver.listenHost(from) });
        routes.push({ from, to, port, proxyPort: own.port });
      }
    }
  }
  const peers = await (driver.addresses === undefined ? peersByCaller(options) : peersByName(options, routes));
  return { ...peers, of: (caller, role) => urls.get(`${caller} ${role}`) ?? peers.of(caller, role) };
}

/**
 * Each caller is told the addresses of proxies of its own. There are proxies only between the roles that call each
 * other.
 */
async function peersByCaller({ target, driver, plane, nodes, places }: PeersOptions): Promise<Peers> {
  const urls = new Map<string, Map<string, string>>();
  for (const node of nodes) {
    for (const role of target.calls(node.role)) {
      const ofRole = new Map<string, string>();
      for (const peer of nodes.filter((candidate) => candidate.role === role && candidate.name !== node.name)) {
        const link = await plane.openEdge({ from: node.name, to: peer.name }, placeOf(peer.name, places).reachedAt, {
          host: driver.listenHost(node.name),
        });
        ofRole.set(peer.name, await driver.urlFrom(node.name, link, peer.name));
      }
      urls.set(`${node.name} ${role}`, ofRole);
    }
  }
  return {
    of: (caller, role) => urls.get(`${caller} ${role}`) ?? new Map<string, string>(),
    hostOf: () => {
      throw new Error('`hostOf` needs `ports` in the target: only then has each node one address for all others');
    },
  };
}

const unlistedPassBy =
  "calls to ports that the compose file doesn't list pass no proxy, so faults of links miss them: this kernel's nftables lack `socket` or `dup`. List those ports under `expose`";

/** Each node has one address. The harness leads each caller of it through the proxy between the two. */
async function peersByName(options: PeersOptions, toStandIns: readonly StandInRoute[]): Promise<Peers> {
  const { target, driver, plane, nodes, places } = options;
  const { addresses } = driver;
  if (addresses === undefined) throw new Error(`nodes of the driver ${driver.name} have no addresses of their own`);
  const routes = await openRoutes(options, {
    addressOf: (node, port) => ({ host: placeOf(node, places).host, port }),
    relayedAt: (node, port) => placeOf(node, places).relayed?.calleeAt(port),
    portsOf({ name, role }) {
      const { port, ports = { main: port } } = placeOf(name, places);
      const spoken = portsByName(target.ports?.[role] ?? { port });
      return Object.entries(ports).map(([part, number]) => ({ ...spoken[part], port: number }));
    },
    listenHost: (node) => driver.listenHost(node),
    calledFrom: (node) => addresses.calledFrom?.(node),
    // Packet rules leave alone what a node sends to itself.
    callsItself: addresses.redirect === undefined,
  });
  if (addresses.redirect !== undefined) await addresses.redirect(routes, toStandIns);
  else {
    for (const { name } of nodes) {
      for (const port of Object.values(placeOf(name, places).ports ?? {}))
        await plane.openFront(name, port, { host: addresses.nameOf(name) }, (caller) => addresses.callerAt(caller));
    }
  }
  const isCaught = await addresses.redirectUnlisted?.(routes, ({ from, to, port }, caller) => {
    const callee = { host: placeOf(to, places).host, port, ...defined({ localAddress: addresses.calledFrom?.(from) }) };
    plane.link({ from, to }, callee).admit(takeOver(caller));
  });
  if (isCaught === false) options.remark(unlistedPassBy);
  const urlOf = (node: string): string => httpUrl({ host: addresses.nameOf(node), port: placeOf(node, places).port });
  return {
    of: (caller, role) =>
      new Map(
        nodes.filter((node) => node.role === role && node.name !== caller).map(({ name }) => [name, urlOf(name)]),
      ),
    hostOf: (node) => addresses.nameOf(placeOf(node, places) && node),
  };
}

interface Sites {
  portsOf(node: TargetNode): readonly Port[];
  /** Is asked for each connection. */
  addressOf(node: string, port: number): NodeAddress;
  relayedAt?(node: string, port: number): Callee | undefined;
  listenHost(node: string): string;
  calledFrom?(node: string): string | undefined;
  readonly callsItself: boolean;
}

/** Opens a proxy for each caller of each port. */
async function openRoutes(
  { plane, protocols, nodes, identityOf }: Pick<PeersOptions, 'plane' | 'protocols' | 'nodes' | 'identityOf'>,
  { portsOf, addressOf, relayedAt, listenHost, calledFrom, callsItself }: Sites,
): Promise<readonly ProxyRoute[]> {
  const routes: ProxyRoute[] = [];
  for (const from of nodes) {
    for (const to of nodes.filter(({ name }) => callsItself || name !== from.name)) {
      for (const { port, protocol: spoken, ...rest } of portsOf(to)) {
        const protocol = protocols.find(({ name }) => name === spoken);
        const callee = relayedAt?.(to.name, port) ?? {
          get host() {
            return addressOf(to.name, port).host;
          },
          get port() {
            return addressOf(to.name, port).port;
          },
          ...defined({ localAddress: calledFrom?.(from.name) }),
        };
        const link = await plane.openEdge({ from: from.name, to: to.name }, callee, {
          host: listenHost(from.name),
          tls: defined({ identity: identityOf(rest) }),
          ...defined({ protocol }),
        });
        routes.push({ from: from.name, to: to.name, port, proxyPort: link.port });
      }
    }
  }
  return routes;
}

/** Leads what nodes send each other through proxies, although they run already. */
export async function leadThroughProxies(
  redirects: NatRedirects,
  options: Pick<PeersOptions, 'target' | 'plane' | 'protocols' | 'nodes' | 'identityOf'>,
): Promise<void> {
  const { ports = {} } = options.target;
  const portsOf = ({ role }: TargetNode): readonly Port[] => {
    const ofRole = ports[role];
    return ofRole === undefined ? [] : Object.values(portsByName(ofRole));
  };
  await redirects.redirect(await openRoutes(options, { ...redirects, portsOf, callsItself: false }));
}

function placeOf(node: string, places: ReadonlyMap<string, NodePlace>): NodePlace {
  const place = places.get(node);
  if (place === undefined) throw new Error(`there is no node ${node}, only ${[...places.keys()].join(', ')}`);
  return place;
}
