/** The decisions of an orchestrator. A seeded bug can replace each of them. */
import type { OrderEvent } from '../events/event.ts';
import { type Registers, scanAll } from '../store/index.ts';
import type { StepOutcome } from './effects.ts';
import type { OrderRecord } from './order-record.ts';

/** Executes one compensation. Each call of `attempt` sends the request once, always with the same idempotency key. */
export type Compensate = (
  attempt: (round: number) => Promise<StepOutcome>,
  pause: (round: number) => Promise<boolean>,
) => Promise<StepOutcome>;

/** Retries until the compensation is done, because a compensation must never be given up. */
export const compensateUntilDone: Compensate = async (attempt, pause) => {
  for (let round = 0; ; round += 1) {
    const outcome = await attempt(round);
    if (outcome.kind !== 'pending' || !(await pause(round))) return outcome;
  }
};

/** A transition of an order that is not yet stored in its record. */
export interface PendingTransition {
  /** The events that the transition causes. */
  readonly events: readonly OrderEvent[];
  /**
   * Stores the transition, with or without its events in the outbox. Resolves to the new record; `undefined` if the
   * outcome is unknown.
   */
  store(events: 'in-outbox' | 'left-out'): Promise<OrderRecord | undefined>;
  /** Appends the event to the event log. Resolves `true` if that succeeded. */
  publish(event: OrderEvent): Promise<boolean>;
}

export type MakeTransition = (transition: PendingTransition) => Promise<OrderRecord | undefined>;

/**
 * Stores the new state and its events in one write, so that neither is stored alone. The events are published from
 * there later.
 */
export const eventsInOutbox: MakeTransition = ({ store }) => store('in-outbox');

/**
 * Returns the keys of orders whose sagas may be unfinished, in the order in which to continue them; `undefined` if no
 * quorum of replicas responded.
 */
export type FindUnfinished = (registers: Registers, prefix: string) => Promise<readonly string[] | undefined>;

const unfinishedMax = 500;
const scanTimeoutMs = 1000;

/**
 * The oldest orders come first. Terms may be too short for all, and in the order of the keys the same orders would be
 * left over each time.
 */
const findByScan: FindUnfinished = async (registers, prefix) => {
  const found = await scanAll(registers, { prefix, openOnly: true, limit: unfinishedMax, deadlineMs: scanTimeoutMs });
  return found
    ?.map(({ key, value }) => ({ key, placedAt: (value as OrderRecord).transitions[0]?.hlc ?? '' }))
    .sort((a, b) => Number(a.placedAt > b.placedAt) - Number(a.placedAt < b.placedAt))
    .map(({ key }) => key);
};

export interface SagaRules {
  readonly compensate: Compensate;
  readonly makeTransition: MakeTransition;
  readonly findUnfinished: FindUnfinished;
  /**
   * Must a cancelled order be refunded? A refund without a capture is harmless, and makes a capture that arrives later
   * fail.
   */
  owesRefund(record: OrderRecord): boolean;
  /**
   * The record to which a transition is applied; `undefined` if the transition must not be made. `known` is the record
   * that the saga worked with, `current` is the stored one.
   */
  basis(known: OrderRecord, current: OrderRecord): OrderRecord | undefined;
}

export const sagaRules: SagaRules = {
  compensate: compensateUntilDone,
  makeTransition: eventsInOutbox,
  findUnfinished: findByScan,
  owesRefund: () => true,
  basis: (known, current) => (known.status === current.status ? current : undefined),
};
