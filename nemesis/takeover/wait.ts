/** How long a node stays paused: until its successor is done, or until none can be expected any more. */
import type { LeaseFacts } from '../../core/evidence/takeover.ts';
import { msOf } from '../../core/util/nanoseconds.ts';
import type { NemesisContext } from '../nemesis.ts';
import { electionIn } from './claim.ts';
import type { EndedLease, LeaseWatch } from './lease.ts';
import { type Scene, type Succession, successionIn } from './successor.ts';
import { does, type Sent } from './watch.ts';
import { isLocked } from './work.ts';

export interface Patience {
  /** Without a certain takeover the pause lasts at least a horizon. */
  readonly horizonMs: number;
  /** It lasts at most `giveUpMs`, or `reaperMs` if a lease was found, whose end the queue has to notice. */
  readonly giveUpMs: number;
  readonly reaperMs?: number;
  /** If none was found, it lasts at least this long. A reaper may keep its times in memory, as that of Bull does. */
  readonly unseenLeaseMs?: number;
}

const lookMs = 100;
const finishMs = 300;
/** A lease that is shorter than this ends by itself. */
const shortLeaseMs = 5000;
/** No wait ends a session's lock. But a server may end the node's other connections, and its stale write with them. */
const sessionLockMs = 1000;

/** Unlike the lock of a session, it has no name. */
export const rowLock: LeaseFacts = { heldBy: 'lock', names: [] };

/** A new leader is a successor even if it finds the job half done, and skips it. But not for a job's own lease. */
export function takeoverIn(scene: Scene, lease: EndedLease | undefined): Succession | undefined {
  const found = successionIn(scene);
  const by = found === undefined && lease?.isOfJob === false ? electionIn(scene) : undefined;
  return found ?? (by && { by, how: 'took over', isCertain: false });
}

/** A long poll has begun long before it gets its work, and a blocked statement ends only after the pause. */
export const timeOf = ({ head, record }: Sent, until: number): number =>
  record !== undefined && record.endedAt <= until ? record.endedAt : head.receivedAt;

/** Resolves with the lease, if it had to look for that. */
export async function awaitTakeover(
  sceneAt: (until: number) => Scene,
  patience: Patience,
  watch: LeaseWatch | undefined,
  { now, sleep, note }: NemesisContext,
  signal: AbortSignal,
): Promise<EndedLease | undefined> {
  const { horizonMs } = patience;
  const pausedAt = now();
  let lease: EndedLease | undefined;
  let limitMs = patience.giveUpMs;
  const graceMs = Math.min(watch?.hasOnlySession?.() ? sessionLockMs : shortLeaseMs, horizonMs);
  while (!signal.aborted) {
    const scene = sceneAt(now());
    if (scene.rival !== undefined) break;
    const found = takeoverIn(scene, lease);
    const pausedMs = msOf(scene.until - pausedAt);
    if (watch && lease === undefined && !found?.isCertain && pausedMs >= graceMs) {
      lease = await watch.end();
      // No reaper can free a row that is locked, whatever other leases its node has.
      const holder = isLocked(scene.point) ? rowLock : lease;
      limitMs = limitFor(holder, patience, msOf(now() - pausedAt));
      if (found === undefined && limitMs > pausedMs) note(waitInWords(scene.held.from, holder, limitMs));
      continue;
    }
    if (found === undefined && pausedMs >= limitMs) break;
    if (found !== undefined && (found.isCertain || pausedMs >= horizonMs)) {
      // The successor gets the time to finish, so that a stale write can also undo its later steps.
      // One that has only claimed the job may have a backlog before it.
      const hasOnlyClaimed = found.how === 'took over' && !found.isCertain && does(found.by, 'start');
      const restMs = 2 * scene.point.job.durationMs + (hasOnlyClaimed ? horizonMs : finishMs);
      if (msOf(scene.until - timeOf(found.by, scene.until)) >= restMs || pausedMs >= limitMs + restMs) break;
    }
    // A look goes through all requests of the pause.
    await sleep(Math.max(lookMs, pausedMs / 100), signal).catch(() => undefined);
  }
  return lease;
}

function limitFor({ heldBy, names, endedBy }: LeaseFacts, patience: Patience, pausedMs: number): number {
  const { horizonMs, giveUpMs, reaperMs = giveUpMs, unseenLeaseMs = 0 } = patience;
  if (heldBy === 'nothing') return Math.max(horizonMs, unseenLeaseMs);
  if (heldBy === 'unknown') return Math.max(giveUpMs, unseenLeaseMs);
  if (heldBy === 'lock') return names.length === 0 ? horizonMs : giveUpMs;
  // A broker delivers again as soon as a connection has ended.
  return endedBy === 'disconnecting' ? pausedMs + giveUpMs : Math.max(reaperMs, giveUpMs);
}

function waitInWords(node: string, { heldBy, names, endedBy }: LeaseFacts, limitMs: number): string {
  const limit = limitMs < 120_000 ? `${Math.round(limitMs / 1000)} s` : `${Math.round(limitMs / 60_000)} min`;
  const where = names.join(', ');
  const how = { ageing: 'its lease was aged', disconnecting: 'its connection was ended' };
  const awaited = {
    store: endedBy
      ? `the queue to notice that ${node}'s lease is over (aged: ${where})`
      : `the end of the lease in ${where}`,
    broker: `${where} to give ${node}'s job to another node${endedBy ? ` (${how[endedBy]})` : ''}`,
    lock: endedBy
      ? `a node to take the lock that ${node}'s session had (${how[endedBy]})`
      : `a node to come for the job that ${node} has locked`,
    nothing: `a takeover, although no store shows a lease of ${node}`,
    unknown: `a node to take over from ${node}`,
  };
  return `waiting at most ${limit} for ${awaited[heldBy]}`;
}
