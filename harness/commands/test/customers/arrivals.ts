/** Customers who come at a rate, whatever has become of those before them. */
import { sampleLeast, stormCustomers } from '../../../../core/evidence/storm.ts';
import { counted } from '../../../../core/util/counted.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { longestDurationMs, recoveryMsOf } from '../../../config/index.ts';
import type { Learned } from '../../../learn/index.ts';
import { type Run, statedHorizonMs, withTwinsAsReplicas } from '../../../runs/index.ts';
import type { Crowd, Rehearsal } from '../../../trials/index.ts';
import { filter, mixOf, runClients, sumOfStats, until } from '../../../workloads/index.ts';
import { LinkMeter, measure, needsSteadyLoad, watchCpu } from '../drive/index.ts';
import type { Copy } from './copies.ts';
import { History } from './history.ts';
import { stormSizeFor } from './storm-size.ts';

/** Between the storms. Several lanes can carry such a load at once. */
const stormRateMax = 2.5;
/**
 * The rehearsal had the machine to itself, and a storm has not. A load that the cores can't carry beside the other
 * lanes would keep the backlog from draining. Below the least rate, it takes long to see a recovery.
 */
const besideTrials = { shareOfCapacity: 0.1, rateLeast: 0.5 };

/**
 * Those of a storm, and the first after it, who show its recovery. Beside other lanes they drain slowly, and each
 * further one would only slow them down more.
 */
const waitingMax = stormCustomers + 1 + sampleLeast.customers + 1;

/** As far as a copy's own speed decides. */
export const stormRateOf = ({ ratePerSecond }: Rehearsal): number => Math.min(ratePerSecond, stormRateMax);

function affordableRateOf(rehearsal: Rehearsal): number {
  const affordable = Math.max(besideTrials.rateLeast, besideTrials.shareOfCapacity * (rehearsal.capacity ?? 0));
  return Math.min(stormRateOf(rehearsal), Number(affordable.toPrecision(2)));
}

export class Arrivals {
  readonly #run: Run;
  readonly #journeys: readonly Learned[];
  readonly #meter: LinkMeter;
  readonly #history = new History();
  readonly #servedAt = new Map<string, number>();
  #copy: Run;
  #capacity = 0;
  /**
   * Until then, the harness adds no customer to a full backlog. A failure ends that, since less load could hide it.
   */
  #drainsUntil = 0;
  #pace = { rate: 1, concurrency: undefined as number | undefined };

  constructor({ run, deployment }: Copy, journeys: readonly Learned[]) {
    this.#run = this.#copy = run;
    this.#journeys = journeys;
    this.#meter = new LinkMeter(
      withTwinsAsReplicas(run, deployment.nodes),
      journeys.map(({ seams }) => seams),
    );
    run.seen.servedAt = this.#servedAt;
  }

  /** The load graph and the history go on with this copy. */
  follow({ run, instance }: Copy): void {
    this.#copy = run;
    this.#meter.know(instance.system.nodes);
    measure(run, this.#meter);
    if (run.config.command !== undefined) this.#history.follow(run, instance.names.steady);
  }

  get rate(): number {
    return this.#pace.rate;
  }

  /**
   * Returns how long customers must come so that a storm can be compared with their usual load. `ofFirstLane`: the rate
   * that all lanes must have.
   */
  chooseRate(rehearsal: Rehearsal, ofFirstLane?: number): number {
    const { ratePerSecond: comfortable, capacity = 0, obstacle } = rehearsal;
    const { config, seen, observer } = this.#run;
    const withStorms = config.isAll ? affordableRateOf(rehearsal) : stormRateOf(rehearsal);
    const hasStorms = needsSteadyLoad(this.#run) && obstacle === undefined;
    const rate = config.rate ?? ofFirstLane ?? (hasStorms ? withStorms : comfortable);
    // A lane without a steady load never comes here, and needs no such samples.
    if (needsSteadyLoad(this.#run)) watchCpu(this.#copy);
    this.#capacity = capacity;
    this.#pace = { rate, concurrency: obstacle ? 1 : config.concurrency };
    if (config.rate === undefined) {
      seen.fitted = { ratePerSecond: rate, addedMs: 0, isServed: true };
      observer.note(counted`${rate} customer[s] a second; --rate sets another load`);
    }
    return hasStorms ? 1000 * (2 + (sampleLeast.customers + 1) / rate) : 0;
  }

  /**
   * While a callee fails in `storm`, further customers come. They stop with the failure, since a recovery must not be
   * judged under a load that the system has never served. `atAnyCost`: even if their backlog will be long.
   */
  async withSurge<Result>(
    crowd: Crowd,
    durationMs: number,
    storm: () => Promise<Result>,
    atAnyCost = false,
  ): Promise<Result> {
    const { config, seen, clock } = this.#run;
    const { traffic } = seen;
    const recoverWithinMs = recoveryMsOf(statedHorizonMs(this.#run), config.recoverWithinMs);
    const { rate, leastMs } = stormSizeFor({ durationMs, capacity: this.#capacity, recoverWithinMs, atAnyCost });
    const share = rate / this.#pace.rate - 1;
    if (traffic === undefined || config.concurrency !== undefined || share <= 0) return storm();
    const surges: Promise<void>[] = [];
    // A system that hasn't recovered after half of its time gets the whole load again, and is judged under that.
    const drain = (): void => {
      if (config.isAll && config.rate === undefined) this.#drainsUntil = clock.now() + nsOf(recoverWithinMs / 2);
    };
    const begin = (until: Promise<void>): void => void surges.push(this.during(crowd, () => until.then(drain), share));
    seen.traffic = { ...traffic, surge: { leastMs, begin } };
    try {
      return await storm();
    } finally {
      seen.traffic = traffic;
      await Promise.all(surges);
      this.#drainsUntil = 0;
    }
  }

  /** Otherwise the customer who is due stays away. */
  hasRoomIn({ running }: Crowd): boolean {
    const usuallyRunning = (this.#pace.rate * maxOf([0, ...this.#journeys.map(({ runMs }) => runMs)])) / 1000;
    return this.#run.clock.now() >= this.#drainsUntil || running < waitingMax + usuallyRunning;
  }

  /** They come until `work` is done, and have ended when this resolves. `share`: of the usual rate. */
  async during<Result>(crowd: Crowd, work: () => Promise<Result>, share = 1): Promise<Result> {
    const { config, workload, target, clock, seen, signal } = this.#run;
    const arrivals = config.arrivals ?? (needsSteadyLoad(this.#run) ? 'paced' : undefined);
    const { generator, concurrency } = mixOf(workload.name, workload.description, this.#journeys).load({
      ...{ ...this.#pace, rate: share * this.#pace.rate, arrivals, target, seed: config.seed },
      ...{ opDeadlineMs: config.opDeadlineMs, keySuffix: '', timeMs: longestDurationMs },
    });
    const [ending, running] = [new AbortController(), new Set<Promise<unknown>>()];
    let isOver = false;
    const hasRoom = (): boolean => this.hasRoomIn(crowd);
    const clients = runClients({
      generator: until(() => isOver, filter(hasRoom, generator)),
      concurrency,
      opDeadlineMs: longestDurationMs,
      // Only the steps of a customer are operations of the history.
      recorder: this.#meter.counting({ append: (entry) => Object.assign({ index: 0, time: clock.now() }, entry) }),
      now: clock.now,
      signal: AbortSignal.any([signal, ending.signal]),
      client: {
        pureFunctions: [],
        close: async () => undefined,
        invoke: async ({ f }) => {
          const visiting = crowd.arrive(this.#journeys.find(({ name }) => name === f) as Learned);
          running.add(visiting);
          const { key, to, outcome } = await visiting.finally(() => running.delete(visiting));
          if (outcome !== 'served') {
            this.#drainsUntil = 0;
            return { type: 'info', error: { code: 'indeterminate', message: 'a step got no answer' } };
          }
          this.#servedAt.set(key, to);
          return { type: 'ok', value: null };
        },
      },
    });
    try {
      return await work();
    } finally {
      isOver = true;
      await Promise.allSettled(running);
      // At a low rate, the clients would sleep for seconds before they ask the generator again.
      await clock.sleep(1);
      ending.abort(new Error('the load has ended'));
      const stats = await clients;
      seen.stats = seen.stats ? sumOfStats(seen.stats, stats) : stats;
    }
  }
}
