/** The nodes of a run where a driver has placed or found them. */

import type { Callee } from '../../../core/contracts/links.ts';
import type { NodeAddress } from '../../../drivers/index.ts';
import type { TargetNode } from '../../system/index.ts';
import type { Redirects } from '../../workloads/index.ts';
import type { LinkedStandIns } from './stand-ins.ts';
import type { IdentityOf } from './tls.ts';

/** The address of a node that serves no port. No program listens there. */
export const nowhere: NodeAddress = { host: '127.0.0.1', port: 1 };

/** `started`: enough for the next service to start, unless its `depends_on` asks for more. */
export type Stage = 'started' | 'ready';

/** Resolves once these nodes are ready. `withinMs`: rejects after this time, if that is before the usual limit. */
export type AwaitReady = (nodes: readonly TargetNode[], stage?: Stage, withinMs?: number) => Promise<void>;

/** Of an application that shares the network of this machine. */
export interface Unfenced {
  /** For a test command, in place of the team's addresses and keys. */
  readonly variables: Readonly<Record<string, string>>;
  /** Is called between the fault-free runs and the first fault. Throws if a store has had no call through its proxy. */
  requireProxied(): void;
}

export interface Site {
  readonly unfenced?: Unfenced | undefined;
  /** The address at which the harness reaches each node. */
  readonly addresses: ReadonlyMap<string, NodeAddress>;
  readonly identityOf: IdentityOf;
  readonly standIns: LinkedStandIns;
  start(awaitReady: AwaitReady): Promise<void>;
  /** How proxies reach the main port of a node. Absent: at its address. */
  calleeOf?(node: string): Callee | undefined;
  /** The TCP ports on which a node listens. Absent: the site can't see them, and readiness asks only the driver. */
  listeningPortsOf?(node: string): Promise<readonly number[]>;
  /** Lets the processes of an application call each other at the ports that they have opened by now. */
  readonly shareOpenPorts?: (() => Promise<void>) | undefined;
  /** Further names and ports under which clients may call nodes. Is called once, when all are ready. */
  redirects?(): Promise<Redirects>;
}
