/** The nodes of a run where a driver has placed or found them. */

import type { Callee } from '../../../core/contracts/links.ts';
import type { NodeAddress } from '../../../drivers/index.ts';
import type { Redirects } from '../../load/index.ts';
import type { TargetNode } from '../../targets/index.ts';
import type { LinkedStandIns } from './stand-ins.ts';
import type { IdentityOf } from './tls.ts';

/** The address of a node that serves no port. No program listens there. */
export const nowhere: NodeAddress = { host: '127.0.0.1', port: 1 };

/** `started`: enough for the next service to start, unless its `depends_on` asks for more. */
export type Stage = 'started' | 'ready';

/** Resolves once these nodes are ready. */
export type AwaitReady = (nodes: readonly TargetNode[], stage?: Stage) => Promise<void>;

export interface Site {
  /** The address at which the harness reaches each node. */
  readonly addresses: ReadonlyMap<string, NodeAddress>;
  readonly identityOf: IdentityOf;
  readonly standIns: LinkedStandIns;
  start(awaitReady: AwaitReady): Promise<void>;
  /** How proxies reach the main port of a node. Absent: at its address. */
  calleeOf?(node: string): Callee;
  /** The TCP ports on which a node listens. Absent: the site can't see them, and readiness asks only the driver. */
  listeningPortsOf?(node: string): Promise<readonly number[]>;
  /** Further names and ports under which clients may call nodes. Is called once, when all are ready. */
  redirects?(): Promise<Redirects>;
}
