/**
 * The requests of proposers and the responses of replicas: CASPaxos (Rystsov 2018), with a fencing token checked before
 * the ballot. Over HTTP they are sent as JSON.
 *
 * A value is *chosen* once a write quorum of replicas has accepted it under the same ballot. From then on, every read
 * returns it or a newer value.
 */
import type { Ballot } from './ballot.ts';

/** The fencing token that a request carries, and the scope in which that token counts. */
export interface Fence {
  readonly scope: string;
  readonly token: number;
}

/** The content of a register: its value, and the data that makes retries and scans safe. */
export interface Envelope {
  readonly value: unknown;
  /** The id of each node's latest change. A proposer that got no response can see here whether its change was made. */
  readonly operationIds: readonly string[];
  /**
   * True if the value describes unfinished work, such as an order in progress. A new leader scans for these registers
   * to continue it.
   */
  readonly open: boolean;
}

export interface PrepareRequest {
  readonly key: string;
  readonly ballot: Ballot;
  readonly fence?: Fence;
  /** The node that sends the request; only written to the log. */
  readonly from: string;
}

export interface AcceptRequest extends PrepareRequest {
  readonly envelope: Envelope;
}

/** A replica's copy of a register: the last accepted envelope and its ballot. Both are `null` if there is none. */
export interface Accepted {
  readonly ballot: Ballot | null;
  readonly envelope: Envelope | null;
}

export type PrepareResponse =
  | ({ readonly kind: 'promised' } & Accepted)
  | { readonly kind: 'conflict'; readonly promised: Ballot }
  | { readonly kind: 'fenced'; readonly highest: number };

export type AcceptResponse =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'conflict'; readonly promised: Ballot }
  | { readonly kind: 'fenced'; readonly highest: number };

export type FenceResponse = { readonly kind: 'raised' } | { readonly kind: 'fenced'; readonly highest: number };

export interface ScanPage {
  readonly cells: readonly (Accepted & { readonly key: string })[];
  /** The `after` value for requesting the next page; absent on the last page. */
  readonly next?: string;
}

/** One replica, as a proposer sees it. Every method may reject with `ReplicaUnreachableError`. */
export interface ReplicaPeer {
  readonly name: string;
  prepare(request: PrepareRequest, deadlineMs: number): Promise<PrepareResponse>;
  accept(request: AcceptRequest, deadlineMs: number): Promise<AcceptResponse>;
  read(key: string, deadlineMs: number): Promise<Accepted>;
  raiseFence(fence: Fence, from: string, deadlineMs: number): Promise<FenceResponse>;
  scan(
    query: { readonly prefix: string; readonly after?: string; readonly limit: number; readonly openOnly: boolean },
    deadlineMs: number,
  ): Promise<ScanPage>;
}

/** The replica sent no response, or none that can be used. The request may or may not have been executed. */
export class ReplicaUnreachableError extends Error {
  override readonly name = 'ReplicaUnreachableError';
}
