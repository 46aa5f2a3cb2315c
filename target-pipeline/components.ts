/**
 * The parts of a node that a seeded bug can replace. A bug is a function that takes these components and returns
 * changed ones. It is applied once, when the node starts, so the services contain no code for bugs.
 */

import { type ElectionRules, electionRules } from './coordination/index.ts';
import { acknowledgeAfterwards, type TakeBatch } from './events/consumer.ts';
import { createHybridLogicalClock } from './events/hybrid-logical-clock.ts';
import {
  type KeyGuard,
  type KeyOfAttempt,
  plannedKey,
  type RetryLayer,
  refuseWhileInFlight,
  retryLayer,
} from './resilience/index.ts';
import type { Disk, Timers } from './runtime/port.ts';
import { type ClassifyCall, classifyCall, type SagaRules, sagaRules } from './saga/index.ts';
import {
  type ReleaseStock,
  type ReserveStock,
  releaseInOneChange,
  reserveInOneChange,
} from './services/inventory/holding.ts';
import { commit, type Sell } from './services/inventory/stock.ts';
import { type CustomerRules, customerRules } from './services/order/customer-rules.ts';
import { type ReadOrder, readFromQuorum } from './services/order/reading.ts';
import type { StockReader } from './services/order/stock-reading.ts';
import { type MoveMoney, moveInOneChange } from './services/payment/paying.ts';
import {
  type AcceptorRules,
  acceptorRules,
  type ProposerRules,
  proposerRules,
  type QuorumSizes,
  quorumProblem,
} from './store/index.ts';

export interface Components {
  /** Returns the disk on which a replica stores its log. The reference uses the node's disk as it is. */
  readonly replicaDisk: (disk: Disk, timers: Timers) => Disk;
  readonly acceptorRules: AcceptorRules;
  readonly electionRules: ElectionRules;
  /** Returns the quorum sizes to use. Throws if the configured ones don't fit the number of replicas. */
  readonly chooseQuorum: (configured: QuorumSizes, replicas: number) => QuorumSizes;
  readonly proposerRules: ProposerRules;
  readonly createClock: typeof createHybridLogicalClock;
  readonly retryLayer: RetryLayer;
  readonly classifyCall: ClassifyCall;
  readonly sagaRules: SagaRules;
  readonly keyOfAttempt: KeyOfAttempt;
  readonly guardKeys: (retryAfterSeconds: number) => KeyGuard;
  readonly moveMoney: MoveMoney;
  readonly reserveStock: ReserveStock;
  readonly releaseStock: ReleaseStock;
  readonly sell: Sell;
  readonly takeBatch: TakeBatch;
  readonly readOrder: ReadOrder;
  /** Returns the reader that answers customers. The reference uses the node's reader as it is. */
  readonly stockReader: (reader: StockReader, timers: Timers) => StockReader;
  readonly customerRules: CustomerRules;
}

export class QuorumError extends Error {
  override readonly name = 'QuorumError';
}

export const components: Components = {
  replicaDisk: (disk) => disk,
  acceptorRules,
  electionRules,
  chooseQuorum(configured, replicas) {
    const problem = quorumProblem(configured, replicas);
    if (problem !== undefined) throw new QuorumError(problem);
    return configured;
  },
  proposerRules,
  createClock: createHybridLogicalClock,
  retryLayer,
  classifyCall,
  sagaRules,
  keyOfAttempt: plannedKey,
  guardKeys: refuseWhileInFlight,
  moveMoney: moveInOneChange,
  reserveStock: reserveInOneChange,
  releaseStock: releaseInOneChange,
  sell: commit,
  takeBatch: acknowledgeAfterwards,
  readOrder: readFromQuorum,
  stockReader: (reader) => reader,
  customerRules,
};
