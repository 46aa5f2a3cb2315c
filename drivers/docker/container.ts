/**
 * Describes the container of a node to the engine. A pure function, so that tests can check what the container may do.
 */
import type Docker from 'dockerode';
import type { NodeSpec } from '../../core/contracts/driver.ts';
import { weightOfNodes } from '../priority.ts';
import { labelsOf, nameOf } from './labels.ts';

export interface ContainerLimits {
  readonly memoryMb: number;
  readonly cpus: number;
}

/** How the engine connects a container. */
export type Connection =
  /** To a network of the engine. The harness reaches the node at this port of 127.0.0.1. */
  | { readonly network: string; readonly publishedPort: number }
  /** It shares the network of another container, which has its address and host name. */
  | { readonly sharedWith: string };

export interface ContainerSettings {
  readonly runId: string;
  readonly image: string;
  readonly connection: Connection;
  readonly limits: ContainerLimits;
  readonly cgroupParent?: string | undefined;
  readonly hasInit: boolean;
}

export const dataDirectory = '/data';
/** All nodes can listen on the same port, because each container has its own address. */
export const nodePort = 8080;
/** The kernel counts threads, too. A Java or Go program with many connections has hundreds of them. */
const threadsMax = 4096;
const loopback = '127.0.0.1';

export function containerFor(spec: NodeSpec, settings: ContainerSettings): Docker.ContainerCreateOptions {
  const { runId, image, connection, limits, cgroupParent, hasInit } = settings;
  const { HostConfig: connected, ...identity } = connectedBy(connection, spec);
  const labels = labelsOf(runId, spec.name);
  const memory = limits.memoryMb * 1024 * 1024;
  return {
    ...identity,
    Image: image,
    Cmd: [...spec.argv],
    Env: Object.entries(spec.env).map(([name, value]) => `${name}=${value}`),
    Labels: { ...labels },
    // The harness checks the health of nodes itself. The image's own check only knows the reference pipeline.
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      ...connected,
      // The first process of a container ignores SIGTERM unless it has a handler. With this, that is the engine's own
      // program, which passes signals on to the node and cleans up after its children.
      Init: hasInit,
      CapDrop: ['ALL'],
      ReadonlyRootfs: true,
      Tmpfs: { '/tmp': '', '/run': '' },
      Mounts: [
        {
          Type: 'volume',
          Source: nameOf(runId, spec.name),
          Target: dataDirectory,
          VolumeOptions: { Labels: { ...labels }, NoCopy: false, DriverConfig: { Name: 'local', Options: {} } },
        },
      ],
      Memory: memory,
      // The same value as `Memory` means no swap. With swap, a node that runs out of memory would get slow without any
      // error.
      MemorySwap: memory,
      NanoCpus: Math.round(limits.cpus * 1e9),
      ...(cgroupParent === undefined ? {} : { CgroupParent: cgroupParent, CpuShares: weightOfNodes }),
      PidsLimit: threadsMax,
      // The logs are evidence, and with other log drivers the engine may not be able to read them back.
      LogConfig: { Type: 'json-file', Config: {} },
    },
  };
}

function connectedBy(connection: Connection, { name, port }: NodeSpec): Docker.ContainerCreateOptions {
  if ('sharedWith' in connection) return { HostConfig: { NetworkMode: `container:${connection.sharedWith}` } };
  const inside = `${port}/tcp`;
  return {
    Hostname: name,
    ExposedPorts: { [inside]: {} },
    HostConfig: {
      NetworkMode: connection.network,
      PortBindings: { [inside]: [{ HostIp: loopback, HostPort: String(connection.publishedPort) }] },
      // Faults need NET_ADMIN: the harness runs `iptables` in the container as root. The node's own user can't use it,
      // because the image has no setuid programs. (`no-new-privileges` would take the right from root, too.)
      CapAdd: ['NET_ADMIN'],
    },
  };
}
