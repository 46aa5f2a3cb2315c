/** The background work of a system, as plain data. The harness learns it from customers without faults. */
import type { RequestFacts } from '../../core/evidence/index.ts';
import type { PointKind } from '../../core/evidence/takeover.ts';

export interface JobRequest {
  /** A role or a stand-in. */
  readonly to: string;
  /** `*` and `:id` stand for any segment. */
  readonly name: string;
  readonly shape?: string;
  /** `start`: the poll, claim or delivery that brings the work. */
  readonly does: 'start' | 'read' | 'write' | 'commit';
  /** It belongs to the delivery, or the first commit of the job, by which the node makes the work its own. */
  readonly isClaim?: true;
  /** It is a claim by a poll that locks the job's row until its transaction ends. */
  readonly isLocking?: true;
  readonly isAck?: true;
  /** It carries the id of its customer. */
  readonly namesCustomer: boolean;
  /** The role also sends it while it serves a request. */
  readonly isShared: boolean;
}

/** What one node does in the background for one customer. */
export interface Job {
  readonly role: string;
  readonly requests: readonly JobRequest[];
  readonly durationMs: number;
  /** The period of the poll that brings it, if that only reads. 0: it is not known. */
  readonly pollMs?: number;
}

/** The moment before one request of a job. */
export interface PausePoint {
  readonly job: Job;
  /** Of `begin`: the first statement of the transaction. */
  readonly request: JobRequest;
  readonly kind: PointKind;
  /** Such as `INSERT payouts (worker → db)`. */
  readonly place: string;
  /** Its role serves requests, and no poll or delivery has brought this work. So it may exist only in memory. */
  readonly isUnqueued?: boolean;
}

/** Has a node at this point committed its claim? */
export function isClaimed({ job: { requests }, request }: PausePoint): boolean {
  const end = requests.findLastIndex(({ isClaim }) => isClaim);
  return end !== -1 && end < requests.indexOf(request);
}

/** Does a node at this point hold its job by the row lock of an open transaction, as after SKIP LOCKED? */
export const isLocked = (point: PausePoint): boolean => point.job.requests[0]?.isLocking === true && !isClaimed(point);

const segmentsOf = (name: string): readonly string[] => name.replaceAll('/:id', '/*').split(/[ /:.]/);

/** Is `seen` this request, with whatever values? */
export function isLike(known: JobRequest, to: string, seen: Pick<RequestFacts, 'name' | 'shape'>): boolean {
  if (known.to !== to || known.shape !== seen.shape) return false;
  const wanted = segmentsOf(known.name);
  const given = segmentsOf(seen.name ?? '');
  return wanted.length === given.length && wanted.every((segment, at) => segment === '*' || segment === given[at]);
}
