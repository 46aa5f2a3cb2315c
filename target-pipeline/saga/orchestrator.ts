/**
 * Executes the sagas of one term: reserve stock → capture payment → confirm the order and publish events. Capturing the
 * payment is the pivot: if a step fails before it, the saga compensates; after it, steps are retried until they
 * succeed. Each step is stored in the order's record before it is attempted, so any later leader can continue the saga.
 *
 * Sources: Garcia-Molina and Salem 1987 for sagas, Mehrotra and others 1992 for the pivot.
 */
import type { Term } from '../coordination/index.ts';
import type { EventLogWriter } from '../events/event-log.ts';
import type { HybridLogicalClock } from '../events/hybrid-logical-clock.ts';
import type { Runtime } from '../runtime/port.ts';
import type { Registers } from '../store/index.ts';
import type { Effects, FinalOutcome, StepOutcome } from './effects.ts';
import { isOpen, isTerminal, type OrderRecord, type OrderStatus, published, transition } from './order-record.ts';
import type { SagaRules } from './rules.ts';
import { Tickets } from './tickets.ts';
import { Turns } from './turns.ts';

export interface OrchestratorOptions {
  readonly registers: Registers;
  readonly term: Term;
  readonly effects: Effects;
  readonly events: EventLogWriter;
  readonly clock: HybridLogicalClock;
  readonly rules: SagaRules;
  /** Called when an order is in a terminal status. It may be called several times for one order. */
  readonly onTerminal: (record: OrderRecord) => void;
  /** Time between two scans for unfinished sagas, milliseconds. */
  readonly sweepMs: number;
}

const changeTimeoutMs = 2000;
/** Pause before a step is attempted again, milliseconds. It doubles with each round. */
const roundPauseMs = { first: 100, max: 2000 };
/**
 * How many of the unfinished sagas found by a scan are continued at the same time. With hundreds at once, a new leader
 * would be too busy to renew its lease, and so would the next one. No leader would stay, and the backlog would only
 * grow.
 */
const resumedSagasMax = 16;

/** Waits before the next round. Resolves `false` if the term has ended. */
type Pause = (round: number) => Promise<boolean>;

export const orderKey = (orderId: string): string => `order/${orderId}`;
export const orderPrefix = 'order/';

export class Orchestrator {
  readonly #runtime: Runtime;
  readonly #options: OrchestratorOptions;
  /** The orders whose sagas are in progress, with the monotonic time at which this node started each, milliseconds. */
  readonly #active = new Map<string, number>();
  readonly #tickets = new Tickets();
  readonly #resumedSagas = new Turns(resumedSagasMax);
  #pausing = 0;

  constructor(runtime: Runtime, options: OrchestratorOptions) {
    this.#runtime = runtime;
    this.#options = options;
    const age = runtime.metrics.gauge('saga_age_seconds', 'Age of the oldest saga in progress on this node.');
    const stopRefreshing = runtime.metrics.beforeExpose(() => {
      const oldest = Math.min(...this.#active.values());
      age.set(Number.isFinite(oldest) ? (runtime.clock.monotonicMs() - oldest) / 1000 : 0);
    });
    options.term.signal.addEventListener('abort', () => {
      stopRefreshing();
      age.set(0);
    });
  }

  /** Number of orders that are being stored, or whose sagas are in progress. */
  inProgress(): number {
    return this.#tickets.inUse;
  }

  /** The same without the sagas that pause before their next round, and so cause no load now. */
  working(): number {
    return this.inProgress() - this.#pausing;
  }

  /**
   * Until the term ends, scans regularly for unfinished sagas and continues them, the oldest first. The first scan
   * finds those of the previous leader.
   */
  async sweep(): Promise<void> {
    const { term, sweepMs, registers, rules } = this.#options;
    while (term.isValid()) {
      const keys = await rules.findUnfinished(registers, orderPrefix);
      for (const key of keys ?? []) this.drive(key.slice(orderPrefix.length));
      if (keys !== undefined) this.#tickets.endInheritance();
      await this.#runtime.timers.sleep(keys === undefined ? 200 : sweepMs, term.signal).catch(() => undefined);
    }
  }

  /**
   * Keeps the order's ticket during `work`, which reads a record and passes it to `drive`. The saga may finish in
   * between, and `drive` then repeats its requests, so the inventory must still have their responses.
   */
  async holding<Result>(orderId: string, work: () => Promise<Result>): Promise<Result> {
    this.#tickets.hold(orderId, work);
    try {
      return await work();
    } finally {
      this.#tickets.release(orderId, work);
    }
  }

  /**
   * Executes the saga of one order in the background. Has no effect if that saga is already in progress or finished.
   * `known` must have been read within `holding`.
   */
  drive(orderId: string, known?: OrderRecord): void {
    if (this.#active.has(orderId) || !this.#options.term.isValid()) return;
    this.#active.set(orderId, this.#runtime.clock.monotonicMs());
    this.#tickets.hold(orderId, this);
    this.#run(orderId, known)
      // A saga that has crashed keeps its ticket, because the next scan continues it.
      .then(() => this.#tickets.release(orderId, this))
      .catch((error: unknown) =>
        this.#runtime.log.error('saga.crashed', {
          orderId,
          message: error instanceof Error ? (error.stack ?? error.message) : String(error),
        }),
      )
      .finally(() => this.#active.delete(orderId));
  }

  async #run(orderId: string, known: OrderRecord | undefined): Promise<void> {
    let record = known;
    for (let round = 0; this.#options.term.isValid();) {
      const next =
        known === undefined
          ? await this.#resumedSagas.run(() =>
              this.#loadAndAdvance(orderId, record, round, (pauseRound) =>
                this.#resumedSagas.releaseWhile(() => this.#pause(pauseRound)),
              ),
            )
          : await this.#loadAndAdvance(orderId, record, round, (pauseRound) => this.#pause(pauseRound));
      // A scan can return an order that only one replica accepted. If it was never chosen, the order doesn't exist.
      if (next === 'absent') return;
      if (next !== undefined) {
        if (isTerminal(next.status)) this.#options.onTerminal(next);
        if (!isOpen(next)) return;
        round = 0;
      } else if (!(await this.#pause(round))) {
        return;
      } else {
        round += 1;
      }
      record = next;
    }
  }

  async #loadAndAdvance(
    orderId: string,
    known: OrderRecord | undefined,
    round: number,
    pause: Pause,
  ): Promise<OrderRecord | 'absent' | undefined> {
    const record = known ?? (await this.#load(orderId));
    return record === undefined || record === 'absent' ? record : this.#advance(record, round, pause);
  }

  async #load(orderId: string): Promise<OrderRecord | 'absent' | undefined> {
    const outcome = await this.#options.registers.read(orderKey(orderId), { deadlineMs: changeTimeoutMs });
    return outcome.kind === 'done' ? ((outcome.result as OrderRecord | null) ?? 'absent') : undefined;
  }

  /**
   * Executes the next step. Returns the new record, or `undefined` if the step may have failed and must be attempted
   * again.
   */
  async #advance(record: OrderRecord, round: number, pause: Pause): Promise<OrderRecord | undefined> {
    switch (record.status) {
      case 'PENDING':
        return this.#reserve(record, round);
      case 'RESERVED':
        return this.#capture(record, round);
      case 'REJECTING':
        return this.#compensateAll(record, round, pause, 'REJECTED', false);
      case 'CANCELLING':
        return this.#compensateAll(record, round, pause, 'CANCELLED', this.#options.rules.owesRefund(record));
      case 'CONFIRMED':
      case 'REJECTED':
      case 'CANCELLED':
        return this.#publish(record);
      default:
        return record.status satisfies never;
    }
  }

  async #reserve(record: OrderRecord, round: number): Promise<OrderRecord | undefined> {
    const outcomes: FinalOutcome[] = [];
    for (const item of record.items) {
      const step = this.#endTermIfFenced(
        await this.#options.effects.reserve(this.#options.term, this.#tickets, record, item, round),
      );
      if (step.kind !== 'final') return undefined;
      outcomes.push(step);
      if (step.outcome !== 'reserved') return this.#makeTransition(record, 'REJECTING', outcomes, 'insufficient-stock');
    }
    return this.#makeTransition(record, 'RESERVED', outcomes);
  }

  async #capture(record: OrderRecord, round: number): Promise<OrderRecord | undefined> {
    const step = this.#endTermIfFenced(await this.#options.effects.capture(this.#options.term, record, round));
    if (step.kind !== 'final') return undefined;
    return step.outcome === 'captured'
      ? this.#makeTransition(record, 'CONFIRMED', [step])
      : this.#makeTransition(record, 'REJECTING', [step], 'payment-declined');
  }

  async #compensateAll(
    record: OrderRecord,
    firstRound: number,
    pause: Pause,
    endStatus: OrderStatus,
    refund: boolean,
  ): Promise<OrderRecord | undefined> {
    const { effects, term, rules } = this.#options;
    const attempts = [
      ...(refund ? [(round: number) => effects.refund(term, record, round)] : []),
      ...record.items.map((item) => (round: number) => effects.release(term, this.#tickets, record, item, round)),
    ];
    const outcomes: FinalOutcome[] = [];
    for (const attempt of attempts) {
      // Continue to count from the earlier rounds. An attempt with round 0 would count as a first attempt, which needs
      // no retry budget.
      const step = this.#endTermIfFenced(await rules.compensate((round) => attempt(firstRound + round), pause));
      if (step.kind !== 'final') return undefined;
      outcomes.push(step);
    }
    return this.#makeTransition(record, endStatus, outcomes);
  }

  async #publish(record: OrderRecord): Promise<OrderRecord | undefined> {
    if (!isOpen(record)) return record;
    for (const event of record.unpublished) {
      if (!(await this.#options.events.append(event))) return undefined;
    }
    const publishedIds = new Set(record.unpublished.map((event) => event.id));
    return this.#change(record.orderId, (current) => published(current, publishedIds));
  }

  /** Moves the order to a new status. `outcomes` are the outcomes of the steps that led to it. */
  #makeTransition(
    record: OrderRecord,
    status: OrderStatus,
    outcomes: readonly FinalOutcome[],
    rejection?: OrderRecord['rejection'],
  ): Promise<OrderRecord | undefined> {
    const { clock, rules, events } = this.#options;
    const hlc = clock.after([...record.transitions.slice(-1), ...outcomes].flatMap((cause) => cause.hlc ?? []));
    return rules.makeTransition({
      events: transition(record, status, hlc, rejection)?.unpublished.filter((event) => event.hlc === hlc) ?? [],
      publish: (event) => events.append(event),
      store: (outbox) =>
        this.#change(record.orderId, (current) => {
          // The order may have changed meanwhile, for example because the customer cancelled it. Then continue with its
          // current status.
          const basis = rules.basis(record, current);
          const next = basis === undefined ? undefined : transition(basis, status, hlc, rejection);
          if (basis === undefined || next === undefined) return current;
          return outbox === 'in-outbox' ? next : { ...next, unpublished: basis.unpublished };
        }),
    });
  }

  async #change(orderId: string, edit: (current: OrderRecord) => OrderRecord): Promise<OrderRecord | undefined> {
    const { term, registers } = this.#options;
    const outcome = await term.change<OrderRecord | undefined>(
      registers,
      orderKey(orderId),
      (value) => {
        if (value === null) return { kind: 'keep', result: undefined };
        const current = value as OrderRecord;
        const next = edit(current);
        return next === current
          ? { kind: 'keep', result: current }
          : { kind: 'set', value: next, open: isOpen(next), result: next };
      },
      changeTimeoutMs,
    );
    return outcome.kind === 'done' ? outcome.result : undefined;
  }

  #endTermIfFenced(outcome: StepOutcome): StepOutcome {
    if (outcome.kind === 'fenced') this.#options.term.end('fenced');
    return outcome;
  }

  async #pause(round: number): Promise<boolean> {
    const { term } = this.#options;
    const ms = Math.min(roundPauseMs.max, roundPauseMs.first * 2 ** round) * (0.5 + this.#runtime.random.uniform());
    this.#pausing += 1;
    await this.#runtime.timers.sleep(ms, term.signal).catch(() => undefined);
    this.#pausing -= 1;
    return term.isValid();
  }
}
