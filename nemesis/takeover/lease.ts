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
  /** By its end, the ageing is taken back where no other node has written since. */
  afterStaleWrite(): Promise<Aftermath>;
}

/** What the stores show of a stale write. */
export interface Aftermath {
  /** Has it changed the rows of its job? `undefined`: they are not known. */
  readonly hasChanged: boolean | undefined;
  readonly overwritten: readonly string[];
}
