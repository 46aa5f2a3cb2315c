/**
 * What a run leaves beside its history: traffic, faults, logs, signals, windows. `orders.ts`, `fencing.ts` and
 * `retries.ts` add what single domains record; import them directly.
 */

export { type AssertionFields, assertionEvents, assertionReader } from './assertions.ts';
export type { CallSite } from './call-sites.ts';
export type { ConnectionRecord, Darkness } from './connections.ts';
export { countedAtUnder } from './counted-at.ts';
export type { CpuSample } from './cpu.ts';
export { type FactsOf, type FaultKind, type FaultOf, type FaultRecord, factsOf, isFault } from './faults.ts';
export type { Complaint, LogRecord, NodeOutput } from './logs.ts';
export { type EvidencePart, type EvidenceSources, partOf } from './part.ts';
export {
  type EvidenceNode,
  nodesOfRole,
  type RunControl,
  type RunEvidence,
  type RunOutline,
  type RunWindow,
  rulesRevision,
} from './run.ts';
export type { SignalSample } from './signals.ts';
export {
  copyLabel,
  type Effect,
  earlierCoveredBy,
  type Gist,
  type GraphqlAnswer,
  type PublishedMessage,
  type Purpose,
  type RequestFacts,
  requestKinds,
  saysDone,
  type TrafficRecord,
} from './traffic.ts';
