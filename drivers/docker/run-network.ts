/** How the containers of a run reach each other and the harness. */
import type { NodeNetwork, NodePlace, OwnAddresses, Preparation } from '../../core/contracts/driver.ts';
import type { Connection } from './container.ts';
import type { Engine } from './engine.ts';

export interface RunNetwork {
  /** Is called once, before any node starts. `image`: what the nodes are started from. */
  open(
    engine: Engine,
    image: string,
    nodes: Preparation['nodes'],
    outside?: Preparation['outside'],
  ): Promise<ReadonlyMap<string, Site>>;
  connectionOf(node: string): Connection;
  /** The address of this machine on which proxies listen. */
  readonly listenHost: string;
  /** The URL under which a node reaches the proxy that leads to another one. */
  urlFrom(node: string, listener: { readonly host: string; readonly port: number }, callee: string): string;
  /** Absent: packets can't be dropped here. */
  readonly faults: NodeNetwork | undefined;
  /** Absent: each node is told other addresses, those of its own proxies. */
  readonly addresses: OwnAddresses | undefined;
  /** Must be called after a node was resumed or restarted. */
  refresh(node: string): Promise<void>;
  /** Removes what the engine doesn't remove with the containers and networks of the run. */
  close(): Promise<void>;
}

export type Site = Pick<NodePlace, 'host' | 'port' | 'ports' | 'reachedAt'>;
