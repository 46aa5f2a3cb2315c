/** Customers who come beside each other: it lets them come, and knows what each was told and has written. */
import assert from 'node:assert';
import { setMaxListeners } from 'node:events';
import { areSameState } from '../../../../../checkers/effects/index.ts';
import type { RequestView } from '../../../../../core/contracts/links.ts';
import { copyLabel, type TrafficRecord } from '../../../../../core/evidence/index.ts';
import type { ToldStep } from '../../../../../core/evidence/steps.ts';
import { hasFailed } from '../../../../../core/evidence/storm.ts';
import { isStatement } from '../../../../../core/evidence/traffic.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { type Arrival, type Reads, toldBy } from '../../../../customers/index.ts';
import { type Instance, type Learned, valuesSentIn } from '../../../../learn/index.ts';
import { isDurable, isTableOf, objectsOf } from '../../../../plan/index.ts';
import { isChange } from '../../../../workloads/index.ts';
import { Owners } from '../owners.ts';
import { answersOf, complaintOf } from './answers.ts';
import type { LoadCustomer } from './effects/index.ts';

interface CustomerRequest {
  readonly view: RequestView;
  record?: TrafficRecord;
}

interface Visited extends Arrival {
  readonly learned: Learned;
  readonly from: number;
  readonly to: number;
  /** Those of all customers, while it was running. */
  readonly requests: readonly CustomerRequest[];
}

export type CrowdCustomer = LoadCustomer &
  Pick<Visited, 'learned' | 'check' | 'mistake'> & { reads(): Reads | undefined };
type Write = Pick<TrafficRecord, 'receivedAt' | 'name' | 'to' | 'endedAt'>;

/** A retry loop may write without end. */
const writesKept = 200;

/** A command may also read a database, to see how far its order is. That is no step. */
export const isOfCustomer = (view: RequestView): boolean =>
  view.edge.from === clients && view.purpose === 'work' && !(isStatement(view) && !view.mayWrite);

export class Crowd {
  readonly instance: Instance;
  readonly owners: Owners;
  /** By customer: when its last request ended that has failed or changed something. */
  readonly lastSeenAt = new Map<string, number>();
  /** The same for all, with those without an owner that the idle system doesn't send. */
  changedAt = 0;
  readonly #usualSteps: readonly ToldStep[];
  readonly #requests: CustomerRequest[] = [];
  readonly #writes = new Map<string, readonly Write[]>();
  readonly #uncommitted = new Map<string | undefined, readonly Write[]>();
  readonly #visits: Visited[] = [];
  readonly #running = new Set<Promise<unknown>>();
  readonly #ending = new AbortController();
  readonly #stops: readonly (() => void)[];

  /** `usualSteps`: all that single customers were told, with each answer to a poll. */
  constructor(instance: Instance, usualSteps: readonly ToldStep[]) {
    const { plane } = instance.system;
    this.instance = instance;
    this.owners = new Owners(instance);
    this.#usualSteps = usualSteps;
    const open = new Map<number, CustomerRequest>();
    const removeRule = plane.addRule({
      id: 'customers',
      decide: (view) => {
        const request = { view };
        if (isOfCustomer(view) && this.#requests.push(request)) open.set(view.receivedAt, request);
        return undefined;
      },
    });
    const stopListening = plane.onTraffic((record) => {
      const request = record.faults.includes(copyLabel) ? undefined : open.get(record.receivedAt);
      if (request !== undefined && open.delete(record.receivedAt)) request.record = record;
      this.#note(record);
    });
    this.#stops = [this.owners.stop, removeRule, stopListening];
  }

  get running(): number {
    return this.#running.size;
  }

  /** Those that have ended. */
  get customers(): readonly CrowdCustomer[] {
    return this.#visits.map((visit) => this.#customerOf(visit));
  }

  /** Resolves when this customer has ended. */
  arrive(learned: Learned): Promise<CrowdCustomer> {
    const { clock, arrive, signal } = this.instance.system;
    assert(arrive !== undefined, 'the source has customers for a crowd');
    const [from, first] = [clock.now(), this.#requests.length];
    setMaxListeners(0, signal, this.#ending.signal);
    const visiting = arrive(learned.name, AbortSignal.any([signal, this.#ending.signal]))
      .then((arrival) => {
        const visit = { ...arrival, learned, from, to: clock.now(), requests: this.#requests.slice(first) };
        this.#visits.push(visit);
        // Those that are still open are other customers'.
        return this.#customerOf({ ...visit, requests: visit.requests.filter(({ record }) => record !== undefined) });
      })
      .finally(() => this.#running.delete(visiting));
    this.#running.add(visiting);
    return visiting;
  }

  /** So many at once, of these journeys in turn. */
  together(count: number, journeys: readonly Learned[]): Promise<readonly CrowdCustomer[]> {
    return Promise.all(
      Array.from({ length: count }, (_, at) => this.arrive(journeys[at % journeys.length] as Learned)),
    );
  }

  /** Ends those that still run. */
  async close(): Promise<void> {
    this.#ending.abort();
    await Promise.allSettled(this.#running);
    for (const stop of this.#stops) stop();
  }

  /** This customer's requests that have changed that table for good. */
  writesOf(customer: string, table: string): readonly Write[] {
    return (this.#writes.get(customer) ?? []).filter(
      ({ name = '', to }) =>
        table.startsWith(`${to}/`) || objectsOf({ name }).some((object) => isTableOf(object, table)),
    );
  }

  #note(record: TrafficRecord): void {
    const { receivedAt, name = '', to, endedAt, journeys = this.owners.of(record) } = record;
    if (!isChange(record) && !hasFailed(record)) return;
    const { background } = this.instance.system.settler.activity;
    if (journeys.length > 0 || !background.mayInclude(record)) this.changedAt = endedAt;
    for (const key of journeys) this.lastSeenAt.set(key, endedAt);
    if (record.from === clients) return;
    // The statements of a transaction count once it is committed.
    const [write, id] = [
      { receivedAt, name, to, endedAt },
      record.transaction && `${record.connection} ${record.transaction}`,
    ];
    const earlier = this.#uncommitted.get(id) ?? [];
    if (!isDurable(record)) return void (id && isChange(record) && this.#uncommitted.set(id, [...earlier, write]));
    this.#uncommitted.delete(id);
    for (const key of journeys)
      this.#writes.set(
        key,
        [...(this.#writes.get(key) ?? []), ...(earlier.length > 0 ? earlier : [write])].slice(-writesKept),
      );
  }

  #customerOf({ key, learned, from, to, ids, requests, failure, ...arrival }: Visited): CrowdCustomer {
    const { name: journey, steps, states, failedExit } = learned;
    const steady = (step: ToldStep): ToldStep => this.instance.withSteadyNames(step);
    const told = (some: readonly CustomerRequest[]): readonly ToldStep[] =>
      arrival.stepsIn?.(some.map(({ record, view }) => record ?? view)).map(steady) ?? [];
    const ownerOf = ({ view, record }: CustomerRequest): string | undefined =>
      this.owners.of(view)[0] ?? record?.journeys?.[0];
    const byConnection = new Map(requests.filter(ownerOf).map((one) => [one.view.connection, ownerOf(one)]));
    const keyOf = (one: CustomerRequest): string | undefined => ownerOf(one) ?? byConnection.get(one.view.connection);
    const own = requests.filter((one) => keyOf(one) === key);
    const heard = {
      own: arrival.steps?.map(steady) ?? told(own),
      anonymous: requests.filter((one) => keyOf(one) === undefined).flatMap((one) => told([one])),
      hasPassed: failure === undefined || failedExit !== undefined,
    };
    const sent = valuesSentIn(
      own.map(({ view, record }) => ({ view, isServed: record !== undefined && toldBy(record).outcome === 'ok' })),
    );
    const promising = states.findLastIndex((state) => !areSameState(state, states.at(-1) ?? [])) + 1;
    const answers = answersOf(heard, steps, this.#usualSteps, promising);
    return {
      ...{ key, journey, learned, from, to, ids, sent },
      ...answers,
      reads: () =>
        arrival.readsIn?.(
          own.flatMap(({ view, record }) => (record?.faults.length ? [] : view)),
          own.map(({ record, view }) => record ?? view),
        ),
      ...(answers.outcome !== 'served' && { complaint: complaintOf(heard, steps, failure) }),
      ...defined({ check: arrival.check, mistake: arrival.mistake }),
    };
  }
}
