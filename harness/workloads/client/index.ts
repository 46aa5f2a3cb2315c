/**
 * Runs the clients: logical processes that perform the operations of a generator on the target, and record their
 * outcomes.
 */

export { createAffinity } from './affinity.ts';
export {
  type Argument,
  type CallContext,
  type ClientPlace,
  type ClientProperties,
  callsFor,
  type InitialState,
  type NodePlace,
  type OwnClient,
  type OwnOperation,
  type OwnOperations,
  type PerformOperation,
  type WorkloadCalls,
} from './definition.ts';
export { Effects } from './effects.ts';
export { missingLibraries } from './libraries.ts';
export { placesOf, type Redirects, redirectsOf } from './places.ts';
export { Refusal, refused } from './refusal.ts';
export { type RunClientsOptions, runClients } from './run-clients.ts';
export { Calls } from './settle.ts';
export { type ClientStats, type FunctionStats, noStats, sumOfStats } from './stats.ts';
export { startThreadClient, type ThreadClient, type ThreadClientOptions } from './thread/index.ts';
export { thrownWhile } from './thrown.ts';
export type {
  Attempt,
  ClientOperation,
  ClientOptions,
  Endpoint,
  OperationMeaning,
  Outcome,
  WorkloadClient,
} from './types.ts';
export { withSignal } from './with-signal.ts';
