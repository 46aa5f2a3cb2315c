/**
 * Holds one customer at each of several points of a node, for one kill or pause. A trial alone strikes at once, and a
 * member waits for the others. So it counts only if nothing has happened to its customer meanwhile.
 */
import assert from 'node:assert';
import type { FaultRule, RequestView } from '../../../../../core/contracts/links.ts';
import { whyUnproven } from '../../../../../core/evidence/faults.ts';
import { type FaultRecord, factsOf, type TrafficRecord } from '../../../../../core/evidence/index.ts';
import { hasFailed } from '../../../../../core/evidence/storm.ts';
import { takeover, wasStopped } from '../../../../../core/evidence/takeover.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { Joint } from '../../../../../nemesis/joint.ts';
import { crashLabel } from '../../../../../nemesis/requests/crash.ts';
import { pauseAtWork } from '../../../../../nemesis/takeover/index.ts';
import type { Learned } from '../../../../learn/index.ts';
import type { PlannedFailure, PlannedTrial } from '../../../../plan/index.ts';
import { requestWaitMs } from '../../../../runs/index.ts';
import { isChange } from '../../../../workloads/index.ts';
import type { Aim } from '../owners.ts';
import type { AttemptContext } from '../types.ts';
import type { Crowd } from './crowd.ts';
import { lineUp } from './line-up.ts';
import type { PlayedFault } from './types.ts';

interface Scene {
  readonly crowd: Crowd;
  readonly context: AttemptContext;
  readonly learned: Learned;
  readonly customers: number;
}

export interface Member {
  readonly trial: PlannedTrial;
  readonly aim: Aim;
  readonly joint: Joint;
  readonly progress: { hasEnded: boolean; hadNoAnswer: boolean };
}

/** Resolves with the function that puts the fault in place, which it does before it returns its promise. */
type Prepare = (member: Member) => Promise<() => Promise<PlayedFault>>;

/** A kill takes at most about so long. */
const killMs = 100;

const failureOf = ({ planned }: PlannedTrial): PlannedFailure => planned[0] as PlannedFailure;
const seamOf = (trial: PlannedTrial): PlannedFailure['seam'] => failureOf(trial).seam;

export async function holdTogether(
  { crowd, learned, customers }: Scene,
  trials: readonly PlannedTrial[],
  prepare: Prepare,
): Promise<readonly PlayedFault[]> {
  const { plane } = crowd.instance.system;
  const [joint, progress] = [new Joint(trials.length), { hasEnded: false, hadNoAnswer: false }];
  const members = trials
    .toSorted((a, b) => seamOf(b).atMs - seamOf(a).atMs)
    .map((trial, at): Member => ({ trial, joint, progress, aim: crowd.owners.aimAt(failureOf(trial), learned, at) }));
  const prepared = await Promise.all(members.map(prepare));
  const records: TrafficRecord[] = [];
  const stop = plane.onTraffic((record) => void records.push(record));
  const faults = prepared.map((begin) => begin());
  const isKill = failureOf(members[0]?.trial as PlannedTrial).kind.failure.name === 'crash-point';
  const stopKeeping = isKill ? plane.addRule(keepingStill(crowd, members, joint)) : undefined;
  void joint.stopped.promise.then(stopKeeping);
  const seams = members.map(({ trial }) => seamOf(trial));
  const visiting = lineUp(crowd, learned, seams, customers).finally(() => {
    progress.hasEnded = true;
  });
  const [played] = await Promise.all([Promise.all(faults), visiting])
    .finally(stop)
    .finally(stopKeeping);
  return played.map((fault, at) => {
    const wentOn = hasGoneOn(crowd, members[at] as Member, records);
    return fault.missed === undefined && wentOn
      ? { ...fault, missed: 'its customer went on while it was held' }
      : fault;
  });
}

/**
 * Another thread of the node may take up a held customer's work, as a worker does once the order is stored. Alone, the
 * kill would have come before that. So its writes are kept back too, and are lost with the node. But one that follows
 * at once might have passed alone too, so that one leaves its trial in doubt.
 */
function keepingStill({ owners }: Crowd, members: readonly Member[], joint: Joint): FaultRule {
  const isHeld = (customer: string, at: number): boolean =>
    members.some(({ aim }) => aim.customer === customer && msOf(at - (aim.heldAt ?? at)) > killMs);
  return {
    id: 'kept still',
    does: 'silence',
    decide(request) {
      const [owner, other] = owners.of(request);
      const isOfHeld = owner !== undefined && other === undefined && isHeld(owner, request.receivedAt);
      return isOfHeld && request.edge.from === joint.node && request.mayWrite
        ? { label: crashLabel, does: 'silence', until: joint.stopped.promise }
        : undefined;
    },
  };
}

/** Has its caller given up, or the node done more for that customer, before the node was struck? */
function hasGoneOn({ owners, instance }: Crowd, { aim, joint }: Member, records: readonly TrafficRecord[]): boolean {
  const { heldAt = 0, customer = '' } = aim;
  const { struckAt = 0, node } = joint;
  const namedBy = (record: TrafficRecord): readonly string[] => record.journeys ?? owners.of(record);
  // An acknowledgement names only its message.
  const ownersOf = (record: TrafficRecord): readonly string[] =>
    record.purpose === 'ack'
      ? records.flatMap((one) =>
          one.messages?.some((message) => record.messages?.includes(message)) ? (one.returned ?? namedBy(one)) : [],
        )
      : namedBy(record);
  return records.some((record) => {
    if (namedBy(record).includes(customer) && hasFailed(record) && record.endedAt < struckAt) return true;
    if (record.from !== node || record.receivedAt <= heldAt || (record.forwardedAt ?? struckAt) >= struckAt)
      return false;
    const whose = ownersOf(record);
    // What an open transaction has written is gone with it. A record may lack its response, since the node has ended.
    const mayLast = record.effect !== 'pending' && (isChange(record) || hasFailed(record));
    const { background } = instance.system.settler.activity;
    return mayLast && (whose.length === 0 ? !background.mayInclude(record) : whose.includes(customer));
  });
}

export async function pauseAmongOthers({ crowd, context, learned }: Scene, member: Member): ReturnType<Prepare> {
  const { trial, aim, joint } = member;
  const { nodes, settler, inject, idPrefix, signal } = crowd.instance.system;
  const { point, leases, onMade: _, ...times } = context.load?.pauseOf(trial.name) ?? assert.fail('it is a pause');
  assert(inject !== undefined, 'a pause of this job was made');
  const options = {
    ...times,
    point,
    work: { points: [point], nodes, idPrefix, ownersOf: crowd.owners.of },
    lease: await leases.open(idPrefix),
    catchMs: requestWaitMs.inTrial(point.seam.atMs) + learned.pauseMs + settler.horizonMs,
    isDue: (request: object) => aim.matches(request as RequestView, false),
    shared: { joint, customer: () => aim.customer },
  };
  return async () => {
    crowd.instance.wasPaused = true;
    const asSeen = (record: FaultRecord): FaultRecord | [] => (whyUnproven(record) === undefined ? record : []);
    const { id, ended } = inject(
      takeover.nemesis,
      point.place,
      { inject: (fault, ofFault, own) => pauseAtWork(fault, options, ofFault, AbortSignal.any([own, signal])) },
      asSeen,
    );
    const record = await ended;
    const facts = factsOf(record, takeover);
    // Otherwise only the work for another customer may have told that receiver of the new token.
    const isFenced = facts?.successor?.request.to === facts?.held.to;
    // With any other fate, only a look at the stores around that write tells what it has done.
    const isHarmless = isFenced && wasStopped(facts?.staleWrite.fate) && !facts?.staleWrite.overwritten;
    const missed = whyUnproven(record) ?? (isHarmless ? undefined : 'its stale write was not refused');
    const failure = trial.failures[0] as PlayedFault['failure'];
    return { id, name: trial.name, failure, customer: aim.customer, missed, isPassedOver: facts === undefined };
  };
}
