/**
 * `seamproof/target`: describes your own system to the harness. Write a file whose default export is a target, and pass
 * it as `--target ./target.ts`. The nodes can be written in any language. `harness init` writes such a file, and
 * docs/reference/target.md explains it. Released names must not change.
 */

import type { Addresses } from '../../../core/contracts/addresses.ts';
import type { FencingTarget } from '../../../core/contracts/fencing.ts';
import type { OrdersTarget } from '../../../core/contracts/orders.ts';
import type { RetriesTarget } from '../../../core/contracts/retries.ts';
import type { TargetDefinition as CoreDefinition, StartOptions } from '../../system/definition.ts';
import type { DeploymentOptions, NodePlacement, StartCommand, TargetNode } from '../../system/target.ts';
import type { Requests } from '../../workloads/client/http1/index.ts';
import type { Ledger } from './ledger.ts';

export type { Addresses } from '../../../core/contracts/addresses.ts';
export type { LogRecord, TrafficRecord } from '../../../core/evidence/index.ts';
export type { ErrorCode } from '../../../core/history/index.ts';
export type { StartOptions } from '../../system/definition.ts';
export type { Port, Ports } from '../../system/ports.ts';
export type {
  DeploymentOptions,
  Membership,
  NodePlacement,
  OtherNodes,
  Placement,
  StartCommand,
  TargetNode,
} from '../../system/target.ts';
export type { Request, Requests } from '../../workloads/client/http1/index.ts';
export type { Ledger } from './ledger.ts';

/** Most properties are optional. A run that needs a missing one is refused before anything starts. */
export interface TargetDefinition
  extends Omit<CoreDefinition, 'requests' | 'finalReads' | 'clientRole' | 'start' | 'prepare'>,
    FencingTarget,
    OrdersTarget,
    RetriesTarget {
  /** Role of the nodes that clients send requests to. Also the default of `replicaRole`. */
  readonly clientRole: string;
  /**
   * The command that starts a node. The node must listen on `placement.port`, and use only `placement.peers(role)` to
   * reach its peers.
   */
  start(node: TargetNode, placement: NodePlacement, options: StartOptions): StartCommand;
  /** The command that prepares a node before its first start, such as `initdb`. `undefined`: none. */
  prepare?(node: TargetNode, placement: NodePlacement, options: StartOptions): StartCommand | undefined;
  /**
   * Converts the operations of a workload to requests of your API. Absent: your system has the default API of the
   * workload, which for `orders`, `stock` and `registers` is that of the reference pipeline.
   */
  readonly requests?: Requests;
  /**
   * Reads the final state once the target is quiet. Absent: only the operations of clients are judged. All parts of the
   * final state must be from the same moment, but after an interruption the target may still be busy. So read the
   * orders first and again at the end, and repeat everything if they have changed.
   */
  finalReads?(
    addresses: Addresses,
    keys: readonly string[],
    options: DeploymentOptions,
    signal: AbortSignal,
  ): Promise<Ledger>;
}

/** Gives a target definition its types, so that editors can complete it. Returns its argument. */
export function defineTarget(definition: TargetDefinition): TargetDefinition {
  return definition;
}
