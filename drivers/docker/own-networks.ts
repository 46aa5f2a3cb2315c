/**
 * Gives each container a network of its own, as processes have it (`networks/`): an address, a host name, all ports,
 * and one wire, to the harness.
 *
 * The network of a container ends with its process. So it belongs to another container, the holder, which does nothing,
 * and the node's container shares it. The wire and the rules end with the containers and the harness.
 */

import type Docker from 'dockerode';
import { defined } from '../../core/util/defined.ts';
import type { Networking } from '../networking.ts';
import { type Obstacle, obstacleToOwnNetworks } from '../networks/enter.ts';
import { harnessAddress } from '../networks/names.ts';
import { namespaceNetworking } from '../networks/namespaces.ts';
import { connectEngine, type Engine } from './engine.ts';
import { explainEngineError } from './engine-error.ts';
import { labelsOf, nameOf } from './labels.ts';
import { obstacleToReaching, processOf } from './reach.ts';
import type { RunNetwork, Site } from './run-network.ts';

export interface OwnNetworksOptions {
  readonly runId: string;
  readonly runDirectory: string;
}

export function ownNetworks({ runId, runDirectory }: OwnNetworksOptions): RunNetwork {
  const holders = new Map<string, string>();
  let networking: Networking | undefined;
  const opened = (): Networking => {
    if (networking === undefined) throw new Error('the nodes have no networks yet');
    return networking;
  };
  return {
    async open(engine, image, nodes, outside) {
      const hold = async (node: string, addresses: ReadonlyMap<string, string>): Promise<number> => {
        const holder = await startHolder(engine, holderFor({ node, addresses, image, runId }));
        holders.set(node, holder.id);
        return holder.pid;
      };
      // The holders end with the other containers of the run.
      networking = namespaceNetworking({ runDirectory, holders: { hold, release: () => undefined } });
      return new Map(
        [...(await networking.open(nodes, defined({ outside })))].map(([name, { host, ports }]): [string, Site] => {
          const [port = 0] = Object.values(ports);
          return [name, { host, port, ports, reachedAt: { host, port } }];
        }),
      );
    },
    connectionOf(node) {
      const sharedWith = holders.get(node);
      if (sharedWith === undefined) throw new Error(`${node} has no network yet`);
      return { sharedWith };
    },
    get listenHost() {
      return opened().listenHost;
    },
    urlFrom: () => {
      throw new Error('each node has one address for all others');
    },
    get faults() {
      return networking?.network;
    },
    get addresses() {
      const addresses = networking?.addresses;
      // Each caller is led to a proxy of its own, so the proxies know who calls.
      return addresses === undefined ? undefined : { ...addresses, callerAt: () => Promise.resolve(undefined) };
    },
    refresh: () => Promise.resolve(),
    close: async () => networking?.close(),
  };
}

interface HolderSettings {
  readonly node: string;
  /** Those of all nodes, by name. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly image: string;
  readonly runId: string;
}

function holderFor({ node, addresses, image, runId }: HolderSettings): Docker.ContainerCreateOptions {
  return {
    name: nameOf(runId, `${node}-network`),
    Hostname: node,
    Image: image,
    Cmd: ['sleep', 'infinity'],
    Labels: { ...labelsOf(runId) },
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      NetworkMode: 'none',
      ExtraHosts: [...addresses].map(([name, address]) => `${name}:${address}`),
      Dns: [harnessAddress],
      DnsSearch: ['.'],
      CapDrop: ['ALL'],
      ReadonlyRootfs: true,
    },
  };
}

async function startHolder(
  { docker, address }: Engine,
  settings: Docker.ContainerCreateOptions,
): Promise<{ id: string; pid: number }> {
  const { Hostname: node = '' } = settings;
  try {
    const container = await docker.createContainer(settings);
    await container.start();
    return { id: container.id, pid: await processOf(container, node) };
  } catch (error) {
    throw explainEngineError(error, `${node} got no network of its own`, address);
  }
}

/** Why containers can't have networks of their own here; `undefined` when they can. Throws if there is no engine. */
export async function obstacleToOwnNetworksOfContainers(): Promise<Obstacle | undefined> {
  const engine = await connectEngine();
  const obstacle = obstacleToReaching(engine);
  if (obstacle !== undefined) return { ...obstacle, advice: `${obstacle.advice}; or use --driver local` };
  if (!engine.address.startsWith('unix:')) {
    const advice = 'point DOCKER_HOST at the socket of the engine: unix:///var/run/docker.sock';
    return { reason: `the harness would lose its connection to ${engine.address} there`, advice };
  }
  return obstacleToOwnNetworks();
}
