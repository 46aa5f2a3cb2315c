/** Quorum registers, the replicas that store them, and the write-ahead log of a replica. */
export { type AcceptorRules, type Admission, acceptorRules } from './acceptor.ts';
export { type Ballot, compareBallots } from './ballot.ts';
export type { ChangeOptions, ChangeOutcome, Decision } from './change.ts';
export { type ProposerRules, proposerRules } from './proposer-rules.ts';
export type { Accepted, Envelope, Fence, ReplicaPeer } from './protocol.ts';
export { fenceQuorum, gather, type QuorumSizes, quorumProblem, responsesOf } from './quorum.ts';
export { openRecoveringAcceptor } from './recovering-acceptor.ts';
export { Registers } from './registers.ts';
export { createReplicaPeer } from './replica-peer.ts';
export { createReplicaService } from './replica-service.ts';
export { scanAll, scanEntries } from './scan.ts';
export { newestOf, settledValue } from './settled.ts';
export { AppendRefusedError, CorruptLogError, openWriteAheadLog, type WriteAheadLog } from './write-ahead-log.ts';
