/** How nodes on this machine are networked: their addresses, and what a command needs to run there. */

import type { NodeNetwork, NodePorts, OwnAddresses, Preparation } from '../core/contracts/driver.ts';
import type { User } from './ordinary-user.ts';

export interface NodeBinding {
  readonly host: string;
  readonly ports: NodePorts;
}

export interface Networking {
  /** Is called once, before any node starts. */
  open(
    nodes: Preparation['nodes'],
    around?: Pick<Preparation, 'services' | 'outside' | 'remark'>,
    user?: User,
  ): Promise<ReadonlyMap<string, NodeBinding>>;
  /** Is called before each start of a node. Never rejects. */
  beforeStart?(): Promise<void>;
  /** The arguments that start a command in the node's network namespace, as this user if there is one. */
  commandIn(node: string, argv: readonly string[], user?: User): readonly string[];
  /** Variables that the node's commands get, unless they set them themselves. */
  variablesOf?(node: string): Readonly<Record<string, string>> | undefined;
  /** Where the harness finds what the nodes see at this real path. Absent: at the same. */
  inView?(file: string): string;
  /** Where proxies listen for the nodes. */
  readonly listenHost: string;
  readonly network?: NodeNetwork;
  readonly addresses?: Omit<OwnAddresses, 'callerAt'> | undefined;
  close(): Promise<void>;
}
