/** Which node does the background work, when that changes, and how long customers wait for it. */
import type { SignalSample, TrafficRecord } from '../../../../../core/evidence/index.ts';
import { isInner } from '../../../../../core/evidence/link-load.ts';
import { type LedJob, proxiesNode, proxySignals } from '../../../../../core/evidence/signals.ts';
import { hasFailed } from '../../../../../core/evidence/storm.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import { isLike } from '../../../../../nemesis/takeover/work.ts';
import type { Run } from '../../../../runs/index.ts';
import { isChange } from '../../../../workloads/index.ts';
import type { LinkMeter } from '../link-meter.ts';

type Known = Pick<Run['seen'], 'backgroundWork' | 'servedAt' | 'ledJobs'>;

/** A job has a leader if one node did all its work before the faults, in at least so many samples. */
const samplesLeast = 4;
const silenceLeastNs = 1.5e9;

/** As it is learned before the faults. */
interface Job extends LedJob {
  readonly node: string;
  readonly workedAt: number;
  readonly samples: number;
  readonly isShared: boolean;
}

interface Leader extends LedJob {
  /** Absent until this copy has seen the job. */
  node?: string | undefined;
  workedAt?: number | undefined;
  takeovers: number;
}

export class BackgroundSampler {
  readonly #meter: LinkMeter;
  readonly #known: Known;
  /** By job. The nodes of a role may share one job, as consumers of a queue, while only a leader does another. */
  readonly #jobs = new Map<string, Job>();
  #leaders: readonly Leader[] | undefined;

  constructor(meter: LinkMeter, known: Known) {
    this.#meter = meter;
    this.#known = known;
  }

  next(ended: readonly TrafficRecord[], time: number, isBeforeFaults: boolean): readonly SignalSample[] {
    const { load, roleOf } = this.#meter;
    const callers = new Set(load.links.filter(isInner).map(({ from }) => from));
    const callees = new Set(load.links.map(({ to }) => to));
    const writes = ended.filter((one) => isChange(one) && !hasFailed(one) && callers.has(roleOf(one.from)));
    const work = Map.groupBy(
      writes.filter((one) => this.#isBackground(one, callees)),
      ({ from }) => from,
    );
    for (const [job, records] of Map.groupBy(
      [...work.values()].flat(),
      (one) => this.#jobOf(one) ?? roleOf(one.from),
    )) {
      const nodes = records.map(({ from }) => from);
      if (this.#leaders !== undefined) this.#follow(job, nodes, time);
      else if (isBeforeFaults) this.#learn(job, nodes, time);
    }
    // Only now, because a counter must begin at 0, or its first increase is lost.
    this.#leaders ??= this.#ledJobs(isBeforeFaults)?.map((one) => {
      const { node, workedAt, isShared = true } = this.#jobs.get(one.job) ?? {};
      return { ...one, ...(!isShared && { node, workedAt }), takeovers: 0 };
    });
    return [
      ...[...work].map(([node, { length }]) => ({ time, node, name: proxySignals.work, value: length })),
      ...this.#takeovers(time),
      ...this.#lag(writes, time),
    ];
  }

  /**
   * Without learned jobs, only a role that nobody calls is sure to serve no request. Its heartbeats name no customer.
   */
  #isBackground(record: TrafficRecord, callees: ReadonlySet<string>): boolean {
    const isOfWorker = !callees.has(this.#meter.roleOf(record.from));
    return (isOfWorker && (record.journeys ?? record.returned) !== undefined) || this.#jobOf(record) !== undefined;
  }

  /** The learned job that has this write. */
  #jobOf(record: TrafficRecord): string | undefined {
    const [role, to] = [this.#meter.roleOf(record.from), this.#meter.roleOf(record.to)];
    const point = this.#known.backgroundWork?.points.find(
      ({ job, request }) =>
        job.role === role && request.does === 'write' && !request.isShared && isLike(request, to, record),
    );
    return point && `${role} ${point.job.requests[0]?.name}`;
  }

  #learn(job: string, nodes: readonly string[], time: number): void {
    const before = this.#jobs.get(job);
    const node = before?.node ?? nodes[0] ?? '';
    this.#jobs.set(job, {
      job,
      role: this.#meter.roleOf(node),
      node,
      workedAt: time,
      longestSilenceNs: Math.max(before?.longestSilenceNs ?? silenceLeastNs, time - (before?.workedAt ?? time)),
      samples: (before?.samples ?? 0) + 1,
      isShared: before?.isShared === true || nodes.some((one) => one !== node),
    });
  }

  /** `undefined`: no copy has learned them yet. */
  #ledJobs(isBeforeFaults: boolean): readonly LedJob[] | undefined {
    const told = this.#known.ledJobs?.get();
    if (told !== undefined || isBeforeFaults) return told;
    const own = [...this.#jobs.values()].flatMap(({ job, role, longestSilenceNs, isShared, samples }) =>
      !isShared && samples >= samplesLeast ? { job, role, longestSilenceNs } : [],
    );
    this.#known.ledJobs?.set(own);
    return own;
  }

  /** The leader must have fallen silent, so the stale write of its predecessor is no second takeover. */
  #follow(job: string, nodes: readonly string[], time: number): void {
    const leader = this.#leaders?.find((one) => one.job === job);
    if (leader === undefined) return;
    leader.node ??= nodes[0];
    if (!nodes.includes(leader.node ?? '')) {
      if (time - (leader.workedAt ?? time) <= leader.longestSilenceNs) return;
      leader.node = nodes[0];
      leader.takeovers += 1;
    }
    leader.workedAt = time;
  }

  #takeovers(time: number): readonly SignalSample[] {
    // One takeover moves all jobs of a leader.
    return [...Map.groupBy(this.#leaders ?? [], ({ role }) => role)].map(([role, own]) => ({
      ...{ time, node: proxiesNode, name: proxySignals.takeovers },
      ...{ labels: { role }, value: maxOf(own.map(({ takeovers }) => takeovers)) },
    }));
  }

  /** No late write gives no sample, rather than 0: the late writes may only lack the customer's id. */
  #lag(writes: readonly TrafficRecord[], time: number): readonly SignalSample[] {
    const lagNs = maxOf(
      writes.flatMap(({ journeys = [], endedAt }) =>
        journeys.map((key) => endedAt - (this.#known.servedAt?.get(key) ?? endedAt)),
      ),
    );
    return lagNs > 0 ? [{ time, node: proxiesNode, name: proxySignals.lag, value: lagNs / 1e9 }] : [];
  }
}
