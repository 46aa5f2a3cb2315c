/** What a pause asks of the stores and brokers. The harness, which can read them, implements it. */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { LeaseFacts } from '../../core/evidence/takeover.ts';
import type { PausePoint } from './work.ts';

export interface Leases {
  /** Call it before the node takes its job. */
  open(): Promise<LeaseWatch>;
}

/** What a paused node has in hand. */
export interface Holding {
  readonly node: string;
  readonly point: PausePoint;
  readonly customers: readonly string[];
  /** The requests of its latest claim. Empty: it has made none, but may lead. */
  readonly claim: readonly TrafficRecord[];
  /** Its open transaction may have locked rows. */
  readonly isInTransaction: boolean;
}

export interface EndedLease extends LeaseFacts {
  /** The job has a lease of its own, beside any of a leader. */
  readonly isOfJob: boolean;
}

/** Of one pause. Its functions are called in this order, and none rejects. */
export interface LeaseWatch {
  /** The node stands still now. */
  paused(holding: Holding): Promise<void>;
  /** The node has the lock of a session, and no lease that time would end. */
  hasOnlySession?(): boolean;
  /** Only if no successor has come by itself: finds the lease, and ends it if that is possible. */
  end(): Promise<EndedLease>;
  beforeResume(isTakenOver: boolean): Promise<void>;
  /** Is asked after the held write, and again at the end of the woken node's job. */
  aftermath(): Promise<Aftermath>;
  /** Takes the ageing back where no other node has written since. */
  restore(): Promise<void>;
}

/** What the stores show of the woken node's writes. */
export interface Aftermath {
  /** Have they changed the rows of its job? `undefined`: those are not known. */
  readonly hasChanged: boolean | undefined;
  readonly overwritten: readonly string[];
}
