/** Puts what the run has seen so far into a recording, which is all that the judge is given. */
import assert from 'node:assert';
import { atSeam } from '../../../core/evidence/coverage.ts';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { factsOf } from '../../../core/evidence/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { msOf, nsOf } from '../../../core/util/nanoseconds.ts';
import {
  aboutTables,
  ChangesSince,
  crashOf,
  type Effect,
  failedCallsOf,
  type InCrowd,
  journeyOf,
  killedBy,
  type LearningContext,
  leaveSenderInDoubt,
  notComparedIn,
  type Observation,
  rowOf,
  type StoreLeases,
  storeObservation,
  tablesOf,
} from '../../baseline/index.ts';
import type { Run } from '../../run/index.ts';
import type { Snapshot } from '../../targets/index.ts';
import { blameOf, type LoadCustomer, type Observed, Observer } from '../effects/index.ts';
import type {
  Blame,
  LoadRecording,
  Outage,
  Period,
  RecordedCrash,
  RecordedCustomer,
  Sighting,
} from '../verdict/index.ts';
import { groupOf } from '../verdict/index.ts';
import { leasesOf } from './background-work.ts';
import { FaultLog } from './fault-log.ts';
import type { Baselines } from './learn.ts';

export interface Recorded {
  readonly observed: Observed;
  readonly recording: LoadRecording;
}

export class Recorder {
  readonly faults: FaultLog;
  /** From the arrival of a few customers at once to their last effect. */
  workMs = 0;
  /** The times at which the system had no work left. */
  readonly rests: number[] = [];
  readonly periods: Period[] = [];
  /** By customer: what it had before a restart. */
  readonly beforeRestart = new Map<string, readonly Effect[]>();
  /** The customers for whom requests still come, and those whose rows have changed after ageing. */
  atWork: ReadonlySet<string> = new Set();
  readonly aged = new Set<string>();
  crowd: InCrowd = {};
  /** The customers who have come and gone while the system was at rest. */
  readonly controls = new Set<string>();
  readonly outages: Outage[] = [];
  readonly doubts = new Set<string>();
  readonly #context: LearningContext;
  readonly #baselines: Baselines;
  readonly #observer: Observer;
  readonly #staleRows: StoreLeases['staleRows'];
  readonly #now: () => number;
  readonly #changes: ChangesSince;
  /** When the clock of the run began, in milliseconds since 1970. */
  readonly #startedMs: number;
  readonly #journeys: LoadRecording['journeys'];
  /** Of the last recording, by their JSON. The judge knows one that has not changed by its identity. */
  #sightings = new Map<string, Sighting | undefined>();

  /** All that changes from now on is the crowd's. */
  constructor(run: Run, context: LearningContext, baselines: Baselines) {
    this.#context = context;
    this.#baselines = baselines;
    this.#staleRows = leasesOf(run)?.staleRows ?? [];
    this.#now = run.clock.now;
    this.#changes = new ChangesSince(context.changeLog.latest);
    this.#startedMs = Date.now() - msOf(run.clock.now());
    this.#journeys = baselines.journeys.map(journeyOf);
    this.faults = new FaultLog(run);
    const { standIns } = context.instance.system;
    this.#observer = new Observer({ ...context, ...baselines, idPrefix: run.idPrefix, calls: () => standIns.calls });
  }

  /** Otherwise only its sum is judged. */
  readonly isOwned = (effect: Effect): boolean => !this.#observer.unowned.includes(groupOf(effect));

  async record(snapshot: Snapshot, customers: readonly LoadCustomer[]): Promise<Recorded> {
    const { instance, masks, rulings } = this.#context;
    const { journeys, questions, doubts } = this.#baselines;
    const observed = this.#observe(snapshot, customers);
    const unread = snapshot.unread.filter(({ name, isTooLarge }) => isTooLarge && !rulings.isIgnored(name));
    const now = {
      at: this.#now(),
      customers: customers.length,
      faults: this.faults.records.length,
      totals: observed.totals,
    };
    const recording: LoadRecording = {
      ...this.#customersIn(observed, customers),
      horizonMs: instance.system.settler.horizonMs,
      journeys: this.#journeys,
      checked: journeys.flatMap(({ name, hasCheck }) => (hasCheck ? name : [])),
      masks: masks.names,
      notCompared: this.#notCompared(),
      ignored: rulings.ignored,
      rejected: rulings.rejected,
      unowned: this.#observer.unowned,
      leftOut: observed.leftOut,
      faults: [...this.faults.recorded],
      missed: this.faults.missed,
      sums: this.#observer.sums.all,
      periods: [...this.periods.filter((one) => one.customers < now.customers), now],
      crowd: { ...observed.crowd, ...this.crowd, ...(unread.length > 0 && { isPartlyUnseen: true }) },
      ...defined({ forgetful: this.#forgetful(), orphans: observed.orphans }),
      outages: [...this.outages],
      crashes: await this.#crashes(),
      questions: [
        ...observed.questions,
        ...unread.map(({ name, reason }) => ({ name, text: `the state of ${name} is not read: ${reason}` })),
        ...questions,
      ],
      doubts: [...this.doubts, ...doubts],
      stories: {},
    };
    return { observed, recording };
  }

  #observe(snapshot: Snapshot, customers: readonly LoadCustomer[]): Observed {
    const [startedMs, changesOf] = [this.#startedMs, this.#changes.until(snapshot)];
    return this.#observer.observe(
      (ownerOf) =>
        this.#context.changeLog.noise.without(
          changesOf((row) => {
            const owner = ownerOf?.(row);
            return owner && { fromMs: startedMs + msOf(owner.from), toMs: startedMs + msOf(owner.to) };
          }),
        ),
      customers,
      this.faults.records.length > 0,
    );
  }

  #customersIn(observed: Observed, all: readonly LoadCustomer[]): Pick<LoadRecording, 'customers' | 'sightings'> {
    const sightings: Sighting[] = [];
    const positions = new Map<string, number>();
    const faults = this.faults.records.toSorted((a, b) => a.startedAt - b.startedAt);
    const firsts = this.#firstsAfterRests(all);
    const customers = all.map((customer): RecordedCustomer => {
      const { key, journey, from, to, outcome, lastWriteAt, answers, resent } = customer;
      const [steps = [], ...otherAnswers] = answers;
      const found = this.#blameOf(customer, faults);
      const isAimedAt =
        found?.is === 'exposed' && (firsts.get(found.fault) === key || this.#wasInHand(customer, found, observed));
      const blame = isAimedAt ? { ...found, is: 'hit' as const } : found;
      const circumstances = this.#circumstancesOf(customer, blame, observed);
      const positionOf = (effects: readonly Effect[]): number => {
        const seen = storeObservation({ ...circumstances, journey, steps, effects });
        const sighting = { seen, otherAnswers, shares: this.#observer.sums.sharesOf(customer) };
        const text = JSON.stringify(sighting);
        const position = positions.get(text) ?? sightings.push(this.#sightings.get(text) ?? sighting) - 1;
        positions.set(text, position);
        return position;
      };
      const earlier = this.beforeRestart.get(key);
      return {
        ...{ key, journey, from, to, outcome, sighting: positionOf(observed.effectsOf(key)) },
        ...defined({ lastWriteAt, blame, resent, beforeRestart: earlier && positionOf(earlier) }),
      };
    });
    this.#sightings = new Map([...positions].map(([text, at]) => [text, sightings[at]]));
    return { customers, sightings };
  }

  /** By fault. One whose request has no id is aimed at the first customer after a rest. */
  #firstsAfterRests(all: readonly LoadCustomer[]): ReadonlyMap<string, string | undefined> {
    const byArrival = all.toSorted((a, b) => a.from - b.from);
    const anonymous = this.faults.records.filter((fault) => factsOf(fault, atSeam)?.customers.length === 0);
    return new Map(
      anonymous.map(({ id, startedAt }) => {
        const restAt = this.rests.findLast((at) => at < startedAt) ?? startedAt;
        return [id, byArrival.find(({ from }) => from > restAt && from < startedAt)?.key];
      }),
    );
  }

  /** A job with a serial id names no customer. But the stores show whose rows the resumed node has written. */
  #wasInHand({ key, from }: LoadCustomer, blame: Blame, { owned }: Observed): boolean {
    const { startedAt = 0, healedAt = 0 } = this.faults.records.find(({ id }) => id === blame.fault) ?? {};
    return this.#staleRows.some(
      ({ pausedAt, rows }) =>
        from < pausedAt &&
        startedAt <= pausedAt &&
        pausedAt <= healedAt &&
        owned.get(key)?.some((row) => rows.has(rowOf(row))),
    );
  }

  #blameOf(customer: LoadCustomer, faults: readonly FaultRecord[]): Blame | undefined {
    if (this.controls.has(customer.key)) return undefined;
    const lastSeenAt = Math.max(customer.to, customer.lastWriteAt ?? 0);
    const restAt = this.rests.find((at) => at >= lastSeenAt) ?? Number.POSITIVE_INFINITY;
    return blameOf(customer, faults, Math.min(restAt, lastSeenAt + nsOf(2 * this.workMs)));
  }

  #circumstancesOf(
    { key, journey, isAnswerUnknown }: LoadCustomer,
    blame: Blame | undefined,
    { owned }: Observed,
  ): Partial<Observation> {
    const { state, standIns, settler, ends } = this.#context.instance.system;
    const learned = this.#baselines.references.find(({ name }) => name === journey);
    assert(learned, `${journey} was learned`);
    const aimed = blame?.is === 'later' ? undefined : this.faults.steps.get(blame?.fault ?? '')?.at?.planned;
    const planned = aimed ? [aimed] : [];
    const ended = [
      ...planned.flatMap((one) => killedBy(one) ?? []),
      ...ends.flatMap(({ node, how }) => (how === 'killed' ? [] : this.#context.instance.roleOf(node))),
    ];
    return {
      ...aboutTables(owned.get(key) ?? [], learned, settler.activity.background.polls),
      ...learned.facts,
      leftOut: state.notCompared?.().map(({ name }) => name) ?? [],
      unaged: state.sqlite?.tablesWithTimes(),
      forgetful: this.#forgetful(),
      failedCalls: failedCallsOf(planned, standIns.calls),
      // Unless a fault was aimed at this customer, nothing tells whether it has hit the sender just after the email.
      mayRepeatMail:
        blame?.is === 'hit' ? leaveSenderInDoubt(planned, learned.seams, standIns.calls, ended) : blame !== undefined,
      crowd: defined({
        isAnswerUnknown,
        isAtWork: this.atWork.has(key) || undefined,
        isAged: this.aged.has(key) || undefined,
      }),
    };
  }

  #forgetful(): string | undefined {
    const { system, roleOf } = this.#context.instance;
    return system.ends
      .map(({ node }) => roleOf(node))
      .find((role) => (system.state.survives.get(role) ?? 'a kill') !== 'a kill');
  }

  /** One before the first fault stays a doubt of the run. */
  async #crashes(): Promise<readonly RecordedCrash[]> {
    const { system, roleOf } = this.#context.instance;
    const crashes: RecordedCrash[] = [];
    for (const { node, at, exit, how, output } of system.ends) {
      const fault = this.faults.records.findLast(({ startedAt }) => startedAt <= at)?.id;
      if (how !== 'killed' && fault !== undefined)
        crashes.push({ crash: crashOf(roleOf(node), exit, await output), isForGood: how === 'died', fault });
    }
    return crashes;
  }

  #notCompared(): LoadRecording['notCompared'] {
    const { changeLog, instance } = this.#context;
    const { journeys } = this.#baselines;
    const cached = tablesOf(journeys.flatMap(({ states }) => states.flat().filter(({ kind }) => kind === 'cache')));
    return [
      ...notComparedIn(
        { ...this.#context, noise: changeLog.noise },
        journeys,
        instance.system.state.notCompared?.() ?? [],
      ),
      ...cached.map((name) => ({ name, why: 'its keys expire' })),
    ];
  }
}
