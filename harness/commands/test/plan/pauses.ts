/** The plan of `pause-leader`: each point of each job. At a write to a store, both nodes get to write first. */
import {
  hasNoLease,
  outlastedLease,
  staleFirstSuffix,
  type TakeoverFacts,
} from '../../../../core/evidence/takeover.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { isClaimed, pauseTimesOf } from '../../../../nemesis/takeover/index.ts';
import { defaults } from '../../../config/index.ts';
import type { StoreLeases } from '../../../learn/index.ts';
import {
  failureKinds,
  type PlannedTrial,
  type RankedPoint,
  seamName,
  withAliasesOfScripts,
} from '../../../plan/index.ts';
import { statedHorizonMs } from '../../../runs/index.ts';
import type { Load, PlannedPause } from '../../../trials/index.ts';
import { anywhere, type Entry, isStep, narrowed, omitted, type Step } from '../coverage/index.ts';
import { distinctPointsOf, noBackgroundWork, whyNoSecondNode } from './background-work.ts';
import { rowOf } from './seams.ts';
import type { Setting } from './setting.ts';

const usualMs = 5000;
/** After so many pauses of a job without a takeover, further ones would only take as long. */
const inVainMax = 2;
/** Behind all trials in which the successor writes first. */
const staleFirstRank = 100;

interface Made extends TakeoverFacts {
  readonly at: RankedPoint;
  /** See `periodMsSince`. */
  readonly reaperPeriodMs: number;
}

/** A lease is usually several times as long as the work that it guards. */
const horizonsOfLease = 10;

export class Pauses {
  /** By the name of a trial. */
  readonly #planned = new Map<string, Omit<PlannedPause, 'horizonMs' | 'giveUpMs' | 'leases' | 'onMade'>>();
  readonly #made: Made[] = [];

  stepsOf({ nemesis, options }: PlannedFault, { run, context, instance, journeys }: Setting): readonly Entry[] {
    const points = distinctPointsOf(instance, journeys);
    if (points.length === 0) return [omitted(anywhere(nemesis), 'does not apply', noBackgroundWork)];
    const { budgetMs = defaults.budgetMs, isAll } = run.config;
    return points.flatMap((point): Entry | readonly Entry[] => {
      const { job, seam, journey, rank } = point;
      const { from, to, request } = seam;
      const name = `${journey}: ${nemesis} ${seamName(seam)}${point.kind === 'begin' ? ' (BEGIN)' : ''}`;
      const alias = withAliasesOfScripts(name, journeys.find((one) => one.name === journey)?.seams ?? []);
      const names = { name, ...defined({ alias }) };
      const place = { ...names, nemesis, seam: rowOf(seam) };
      if (point.isUnqueued && isAll)
        return omitted(place, 'does not apply', 'no queue or poll brings this work, so no node could take it over');
      const hasAddedNode = instance.nodesOf(job.role) === 1;
      const { why, question } = (hasAddedNode && whyNoSecondNode(run, context, point)) || {};
      if (question && narrowed([{ ...place, options }], run.config).some(isStep)) context.recorder.ask([question]);
      if (why !== undefined) return omitted(place, question ? 'left out' : 'does not apply', why);
      const pause = {
        ...{ point, hasAddedNode, holdMs: Number(options['holdMs']) },
        // A singleton may have no reaper, so it is not awaited for longer than after a kill.
        reaperMs: hasAddedNode ? (context.load?.reaperMs ?? budgetMs) : budgetMs,
        unseenLeaseMs: statedHorizonMs(run) ?? defaults.timersMs,
      };
      this.#planned.set(name, pause);
      const inWords = `a node of ${job.role} is paused before ${point.place}`;
      const failures = [{ failure: nemesis, seam: { from, to, request }, inWords }];
      const planned = failureKinds.flatMap((kind) => (kind.name === nemesis ? { kind, seam } : []));
      // Behind a lock, only the lease that an earlier pause has measured says how long to wait.
      const series = mayLock(point) && { series: `pauses of job ${points.findIndex((one) => one.job === job)}` };
      const copy = hasAddedNode && { secondNode: job.role, series: `pauses of ${job.role}` };
      const trial: PlannedTrial = { ...names, journey, failures, planned, rank, tier: 'reduced', ...series, ...copy };
      const step = { ...place, options, trial };
      if (point.kind !== 'write') return step;
      const twin = withStaleFirst(step, trial);
      this.#planned.set(twin.name, { ...pause, isStaleFirst: true });
      return [step, twin];
    });
  }

  /** What the earlier pauses of its job have shown. */
  whyNot(trial: string): ReturnType<Load['whyNot']> {
    const { point, isStaleFirst, hasAddedNode } = this.#planned.get(trial) ?? {};
    if (point === undefined) return undefined;
    const here = this.#made.filter(({ at }) => at === point);
    if (isStaleFirst && here.length > 0 && here.every(({ successor }) => successor?.how !== 'took over'))
      return {
        status: 'skipped',
        isRequired: false,
        why: 'no other node comes to that write while one is paused there',
      };
    if (isHeldByLock(this.#ofJob(point), point))
      return { status: 'skipped', isRequired: false, why: 'a transaction holds its job, and has no lease' };
    if (hasAddedNode && hasNoReaper(this.#ofJob(point)))
      return { status: 'skipped', isRequired: false, why: 'no reaper hands its job over to a second node' };
    return isInVain(this.#ofJob(point))
      ? { status: 'not reached', why: 'no node took over at earlier points of its job' }
      : undefined;
  }

  of(trial: string, leases: StoreLeases): PlannedPause | undefined {
    const planned = this.#planned.get(trial);
    if (planned === undefined) return undefined;
    const { point, reaperMs, unseenLeaseMs = 0 } = planned;
    const { horizonMs } = leases.options.instance.system.settler;
    return {
      ...planned,
      ...pauseTimesOf(horizonMs, mayLock(point) ? leaseMsIn(this.#ofJob(point)) : undefined),
      leases,
      reaperMs: Math.min(reaperMs, reaperMsAfter(this.#ofJob(point))),
      unseenLeaseMs: Math.max(
        unseenLeaseMsAfter(this.#ofJob(point)) ?? unseenLeaseMs,
        mayLock(point) ? lockedLeaseMsAfter(this.#ofJob(point), horizonMs) : 0,
      ),
      onMade: (facts) =>
        this.#made.push({ ...facts, at: point, reaperPeriodMs: leases.reaperPeriodMs(facts.pausedAt) }),
    };
  }

  #ofJob(point: RankedPoint): readonly Made[] {
    return this.#made.filter(({ at }) => at.job === point.job && isClaimed(at) === isClaimed(point));
  }
}

/** It stays in the lane of the usual trial, which shows what a takeover changes by itself. */
function withStaleFirst(step: Step, usual: PlannedTrial): Step {
  const names = { name: usual.name + staleFirstSuffix, ...defined({ alias: usual.alias?.concat(staleFirstSuffix) }) };
  const failures = usual.failures.map((one) => ({
    ...one,
    inWords: `${one.inWords}, and woken just before its successor makes that write`,
  }));
  const rank = usual.rank + staleFirstRank;
  return { ...step, ...names, trial: { ...usual, ...names, failures, rank, series: usual.series ?? usual.name } };
}

const mayLock = ({ seam: { record } }: RankedPoint): boolean =>
  record?.transaction !== undefined && record.protocol !== 'redis';

/** These points lie in one transaction, which is the claim. Any other job may take a lease with its next write. */
const isHeldByLock = (pauses: readonly Made[], point: RankedPoint): boolean =>
  !isClaimed(point) &&
  !pauses.some(outlastedLease) &&
  pauses.some((one) => hasNoLease(one) && one.lease?.heldBy === 'lock');

/** Elsewhere a row lock may keep a successor away, or the job may count as done. */
const isRightAfterClaim = ({ at }: Made): boolean => at.opening.length > 0 && (at.kind === 'begin' || !mayLock(at));

const hasNoReaper = (pauses: readonly Made[]): boolean =>
  !pauses.some(outlastedLease) &&
  pauses.some((one) => isRightAfterClaim(one) && hasNoLease(one) && one.lease?.endedBy === 'ageing');

/** One wait for a reaper or a broker has taken the whole budget. */
function isInVain(pauses: readonly Made[]): boolean {
  const waited = pauses.filter((one) => one.successor === undefined && !hasNoLease(one));
  const wasLong = waited.some(({ lease }) => lease?.heldBy === 'store' || lease?.heldBy === 'broker');
  return !pauses.some(outlastedLease) && (wasLong || waited.length >= inVainMax);
}

/** The longest that a takeover has taken. */
function leaseMsIn(pauses: readonly TakeoverFacts[]): number | undefined {
  const all = pauses
    .filter(outlastedLease)
    .flatMap(({ pausedAt, successor }) => (successor ? successor.at - pausedAt : []));
  return all.length === 0 ? undefined : msOf(Math.max(...all));
}

/**
 * A reaper that has come at one point may come at another, where no lease is in sight. If none has, one wait will do.
 */
function unseenLeaseMsAfter(pauses: readonly Made[]): number | undefined {
  const leaseMs = leaseMsIn(pauses);
  if (leaseMs !== undefined) return 2 * leaseMs + usualMs;
  return pauses.some((one) => isRightAfterClaim(one) && one.successor === undefined) ? 0 : undefined;
}

/**
 * Ageing has cut the earlier takeovers short, so they say nothing of the length of the lease. But it can't reach a row
 * that the paused node has locked, whose lease must run out. If no reaper comes for such a row, one wait will do.
 */
function lockedLeaseMsAfter(pauses: readonly Made[], horizonMs: number): number {
  const wasAged = pauses.some((one) => outlastedLease(one) && one.lease?.endedBy === 'ageing');
  const hasWaited = pauses.some((one) => one.lease?.heldBy === 'unknown' && one.successor === undefined);
  return wasAged && !hasWaited ? Math.min(defaults.timersMs, horizonsOfLease * horizonMs) : 0;
}

/** An earlier takeover may have come just before the reaper's turn, so its own time is no limit. */
function reaperMsAfter(pauses: readonly Made[]): number {
  const periods = pauses.filter(outlastedLease).map(({ reaperPeriodMs }) => reaperPeriodMs);
  return 3 * (leaseMsIn(pauses) ?? Number.POSITIVE_INFINITY) + 2 * Math.min(...periods) + usualMs;
}
