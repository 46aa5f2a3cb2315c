/**
 * The leases that workers keep in stores. It follows their writes for the whole run, and opens a watch for each pause.
 */
import type { TrafficRecord } from '../../../core/evidence/traffic.ts';
import { defined } from '../../../core/util/defined.ts';
import { isLike, type Leases, type LeaseWatch } from '../../../nemesis/takeover/index.ts';
import { NodeWrites } from './node-writes.ts';
import { type AfterTakeover, type LeaseOptions, readStores, Watch } from './watch.ts';

export class StoreLeases implements Leases {
  readonly writes: NodeWrites;
  /** Is called for each. */
  onTakeover: ((seen: AfterTakeover) => void) | undefined;
  readonly options: LeaseOptions;

  constructor(options: LeaseOptions) {
    const { plane, instance, points } = options;
    this.options = options;
    this.writes = new NodeWrites(plane, (node) => points.some(({ job }) => job.role === instance.roleOf(node)));
  }

  readonly #isLikeAnyJob = (record: TrafficRecord): boolean => {
    const { instance, points } = this.options;
    return points.some(({ job }) => job.requests.some((known) => isLike(known, instance.roleOf(record.to), record)));
  };

  isOfAnyJob(record: TrafficRecord): boolean {
    return (record.journeys ?? record.returned) !== undefined || this.#isLikeAnyJob(record);
  }

  /** See `periodMsSince`. */
  reaperPeriodMs(pausedAt: number): number {
    return this.writes.periodMsSince(pausedAt, (record) => record.journeys !== undefined || this.#isLikeAnyJob(record));
  }

  /** `idPrefix`: this pause comes among other customers. */
  async open(idPrefix?: string): Promise<LeaseWatch> {
    return new Watch(this, { ...this.options, ...defined({ idPrefix }) }, await readStores(this.options.instance));
  }
}
