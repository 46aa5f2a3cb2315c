/** Where nodes live that run on this machine: their addresses, and what a command needs to run there. */

import type { NodeNetwork, NodePorts, OwnAddresses, Preparation } from '../core/contracts/driver.ts';
import type { User } from './ordinary-user.ts';

export interface Home {
  readonly host: string;
  readonly ports: NodePorts;
}

export interface Homes {
  /** Is called once, before any node starts. */
  open(nodes: Preparation['nodes']): Promise<ReadonlyMap<string, Home>>;
  /** The arguments that start a command in the node's home, as this user if there is one. */
  commandIn(node: string, argv: readonly string[], user?: User): readonly string[];
  /** Where proxies listen for the nodes. */
  readonly listenHost: string;
  readonly network?: NodeNetwork;
  readonly addresses?: Omit<OwnAddresses, 'callerAt'> | undefined;
  close(): Promise<void>;
}
