/**
 * A network of the engine that belongs to the run. Its containers can reach the harness's proxies, but not each other.
 * The harness reaches them through ports published on 127.0.0.1.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type Docker from 'dockerode';
import type { EdgeCut } from '../../core/contracts/driver.ts';
import { httpUrl } from '../../core/util/http-url.ts';
import { choosePorts } from '../../core/util/ports.ts';
import { nodePort } from './container.ts';
import type { Engine } from './engine.ts';
import { explainEngineError } from './engine-error.ts';
import { labelsOf, nameOf } from './labels.ts';
import { NodeNetworks } from './node-networks.ts';
import type { FilterRule } from './packet-filter.ts';
import type { RunNetwork } from './run-network.ts';

export interface BridgeNetworkOptions {
  readonly runId: string;
  /** The first of consecutive ports on which nodes are published. When absent, free ports are looked for. */
  readonly basePort: number | undefined;
  /** Runs a script as root inside a node. Resolves with `undefined` if the node is paused or doesn't run. */
  readonly run: (node: string, script: string) => Promise<string | undefined>;
}

const loopback = '127.0.0.1';

export function bridgeNetwork({ runId, basePort, run }: BridgeNetworkOptions): RunNetwork {
  const name = nameOf(runId, 'network');
  const publishedPorts = new Map<string, number>();
  /** Where the requests on each link go. */
  const proxies = new Map<string, { readonly host: string; readonly port: number }>();
  /**
   * This machine's address on the network. Absent if the engine runs in a virtual machine or is rootless, and so has
   * its networks elsewhere.
   */
  let gateway: string | undefined;
  let hostSeenByContainers = loopback;

  /** A container sends all requests on a link to its proxy, so its own filter is enough to cut the link. */
  const rulesFor = ({ from, to, half }: EdgeCut): readonly FilterRule[] => {
    const proxy = proxies.get(`${from}->${to}`);
    return proxy === undefined
      ? []
      : [{ host: proxy.host, port: proxy.port, drops: half === 'request' ? 'both' : 'received' }];
  };
  const filters = new NodeNetworks({
    rulesOf: (node, edges) => edges.filter(({ from }) => from === node).flatMap(rulesFor),
    run,
  });

  return {
    async open(engine, _image, nodes) {
      const ports = await choosePorts(nodes.length, basePort);
      nodes.forEach((node, index) => void publishedPorts.set(node.name, ports[index] ?? 0));
      hostSeenByContainers = engine.hostSeenByContainers;
      gateway = await createNetwork(engine, name, runId);
      return new Map(
        [...publishedPorts].map(([node, port]) => [
          node,
          { host: '0.0.0.0', port: nodePort, reachedAt: { host: loopback, port } },
        ]),
      );
    },
    connectionOf: (node) => ({ network: name, publishedPort: publishedPorts.get(node) ?? 0 }),
    get listenHost() {
      return gateway ?? loopback;
    },
    urlFrom(node, listener, callee) {
      proxies.set(`${node}->${callee}`, listener);
      return httpUrl({ host: listener.host === loopback ? hostSeenByContainers : listener.host, port: listener.port });
    },
    /**
     * Absent if the engine runs in a virtual machine, since the proxies then have no address that a packet filter could
     * name.
     */
    get faults() {
      return gateway === undefined ? undefined : filters;
    },
    addresses: undefined,
    refresh: (node) => filters.refresh(node),
    close: () => Promise.resolve(),
  };
}

/** Resolves with this machine's address on the network, if it has one. */
async function createNetwork({ docker, address }: Engine, name: string, runId: string): Promise<string | undefined> {
  try {
    const network = await docker.createNetwork({
      Name: name,
      Driver: 'bridge',
      Labels: { ...labelsOf(runId) },
      // Containers can't reach each other directly, so every request between nodes goes through a proxy.
      Options: { 'com.docker.network.bridge.enable_icc': 'false' },
    });
    const { IPAM } = (await network.inspect()) as Docker.NetworkInspectInfo;
    const gateway = IPAM?.Config?.[0]?.['Gateway'];
    return gateway !== undefined && (await canListenOn(gateway)) ? gateway : undefined;
  } catch (error) {
    throw explainEngineError(error, 'the network of the run could not be created', address);
  }
}

/**
 * Finds out by trying. The list of network interfaces doesn't help: a bridge is missing from it until a container is
 * connected.
 */
export async function canListenOn(host: string): Promise<boolean> {
  const server = createServer().listen(0, host);
  try {
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
