/** What keeps a job with its paused node. That decides how long the pause waits, and what it advises. */
import { recordedSqlLength, type TrafficRecord } from '../../../core/evidence/traffic.ts';
import { type EndedLease, type Holding, isClaimed } from '../../../nemesis/takeover/index.ts';
import { nameOfStamp, type Stamp } from './stamps.ts';

export interface InStores {
  /** Some were there when the pause began. */
  readonly hadStamps: boolean;
  /** Those that are still there. */
  readonly ofJob: readonly Stamp[];
  readonly ofNode: readonly Stamp[];
  /** Absent: ageing is off. */
  readonly aged: readonly Stamp[] | undefined;
  /** Would the harness see a time that this request has set? */
  isRead(request: TrafficRecord): boolean;
}

const namesOf = (stamps: readonly Stamp[]): string[] => [...new Set(stamps.map(nameOfStamp))];

export function leaseInStores(holding: Holding, { hadStamps, ofJob, ofNode, aged, isRead }: InStores): EndedLease {
  const isOfJob = ofJob.some((stamp) => aged?.includes(stamp) ?? true);
  // Its own transaction probably has the lock of that row, which keeps a successor away too.
  if (holding.isInTransaction && ofJob.length > 0 && !isOfJob) return { heldBy: 'unknown', names: [], isOfJob };
  if (aged?.length) return { heldBy: 'store', names: namesOf(aged), endedBy: 'ageing', isOfJob };
  if (ofJob.length + ofNode.length > 0) return { heldBy: 'store', names: namesOf([...ofJob, ...ofNode]), isOfJob };
  // If a short lease has ended by itself, there is no slow reaper to wait for.
  return { heldBy: hadStamps ? 'unknown' : withoutStamps(holding, isRead), names: [], isOfJob };
}

/** A short lease may be gone before the first look. A record has only the beginning of a long statement. */
const maySetTime = ({ path }: TrafficRecord): boolean =>
  path.length >= recordedSqlLength || /\bset\b(?:(?!\bwhere\b).)*(?:now\s*\(|interval|timestamp)/is.test(path);

function withoutStamps({ point, claim, isInTransaction }: Holding, isRead: InStores['isRead']): EndedLease['heldBy'] {
  const [first] = point.job.requests;
  // Without a poll or a delivery, the first write need not be a claim.
  const hasClaim = first?.does === 'start' && first.isClaim === true;
  if (isInTransaction && hasClaim && !isClaimed(point)) return 'lock';
  const isWithoutTime = claim.length > 0 && claim.every((one) => isRead(one) && !maySetTime(one));
  return point.isUnqueued || (hasClaim && isWithoutTime) ? 'nothing' : 'unknown';
}
