/**
 * The record of an order, which is the value of the register `order/<id>`. It contains the customer's request, the
 * state of the saga, and the events that are not yet published. Transitions are pure functions of the record. The table
 * `successors` is the whole state machine.
 */
import type { OrderEvent } from '../events/event.ts';
import { defined } from '../runtime/defined.ts';

export type OrderStatus = 'PENDING' | 'RESERVED' | 'CONFIRMED' | 'REJECTING' | 'CANCELLING' | 'REJECTED' | 'CANCELLED';

/** The statuses that can follow each status. An order never returns to an earlier status. */
export const successors: Readonly<Record<OrderStatus, readonly OrderStatus[]>> = {
  PENDING: ['RESERVED', 'REJECTING', 'CANCELLING'],
  RESERVED: ['CONFIRMED', 'REJECTING', 'CANCELLING'],
  CONFIRMED: ['CANCELLING'],
  REJECTING: ['REJECTED'],
  CANCELLING: ['CANCELLED'],
  REJECTED: [],
  CANCELLED: [],
};

export interface Item {
  readonly sku: string;
  readonly quantity: number;
}

/**
 * A step of a saga. It is stored with its idempotency key before it is attempted, so that a new leader repeats it with
 * the same key.
 */
export interface StepRecord {
  readonly step: string;
  readonly idempotencyKey: string;
  /**
   * Timestamp (hybrid logical clock) of the transition that planned the step. Everything that the step does refers to
   * it as its cause.
   */
  readonly plannedAt: string;
}

export interface OrderRecord {
  readonly orderId: string;
  readonly idempotencyKey: string;
  readonly fingerprint: string;
  readonly customer: string;
  readonly items: readonly Item[];
  readonly amountCents: number;
  readonly status: OrderStatus;
  readonly transitions: readonly { readonly status: OrderStatus; readonly hlc: string }[];
  readonly steps: readonly StepRecord[];
  /** The reason, if the order is being rejected or was rejected. */
  readonly rejection?: 'insufficient-stock' | 'payment-declined';
  /**
   * The outbox: events that were stored together with the transition that caused them, and are not yet in the event
   * log.
   */
  readonly unpublished: readonly OrderEvent[];
  /**
   * Keeps a rejected order open for one more write, as its event does for other orders. If the write that ends a saga
   * also closed the order, and reached only one replica, a new leader's scan could miss a saga that is to be repeated.
   */
  readonly closing?: true;
}

export interface OrderRequest {
  readonly customer: string;
  readonly items: readonly Item[];
  readonly amountCents: number;
}

/**
 * Idempotency keys are `orderId:step:epoch`. The epoch is always 0, because no step is ever repeated with a different
 * meaning.
 */
function planStep(orderId: string, step: string, hlc: string): StepRecord {
  return { step, idempotencyKey: `${orderId}:${step}:0`, plannedAt: hlc };
}

export function newOrder(
  orderId: string,
  idempotencyKey: string,
  fingerprint: string,
  request: OrderRequest,
  hlc: string,
): OrderRecord {
  return {
    orderId,
    idempotencyKey,
    fingerprint,
    customer: request.customer,
    items: request.items,
    amountCents: request.amountCents,
    status: 'PENDING',
    transitions: [{ status: 'PENDING', hlc }],
    steps: request.items.map((item) => planStep(orderId, reserveStep(item.sku), hlc)),
    unpublished: [],
  };
}

export const reserveStep = (sku: string): string => `reserve-${sku}`;
export const releaseStep = (sku: string): string => `release-${sku}`;

function stepsOf(record: OrderRecord, status: OrderStatus): readonly string[] {
  switch (status) {
    case 'RESERVED':
      return ['capture'];
    case 'CANCELLING':
      return ['refund', ...record.items.map((item) => releaseStep(item.sku))];
    case 'REJECTING':
      return record.items.map((item) => releaseStep(item.sku));
    default:
      return [];
  }
}

function eventsOf(record: OrderRecord, status: OrderStatus, hlc: string): readonly OrderEvent[] {
  const type = status === 'CONFIRMED' ? 'order-confirmed' : status === 'CANCELLED' ? 'order-cancelled' : undefined;
  if (type === undefined) return [];
  return [
    {
      id: `${record.orderId}:${type}`,
      type,
      orderId: record.orderId,
      items: record.items,
      hlc,
      dependsOn: record.transitions.slice(-1).map((transition) => transition.hlc),
    },
  ];
}

/** Returns the record after a transition; `undefined` if the state machine doesn't allow this transition. */
export function transition(
  record: OrderRecord,
  status: OrderStatus,
  hlc: string,
  rejection?: OrderRecord['rejection'],
): OrderRecord | undefined {
  if (!successors[record.status].includes(status)) return undefined;
  const plannedSteps = new Set(record.steps.map((step) => step.step));
  return {
    ...record,
    status,
    transitions: [...record.transitions, { status, hlc }],
    steps: [
      ...record.steps,
      ...stepsOf(record, status)
        .filter((step) => !plannedSteps.has(step))
        .map((step) => planStep(record.orderId, step, hlc)),
    ],
    ...defined({ rejection, closing: status === 'REJECTED' ? (true as const) : undefined }),
    unpublished: [...record.unpublished, ...eventsOf(record, status, hlc)],
  };
}

export function published({ closing: _closing, ...record }: OrderRecord, eventIds: ReadonlySet<string>): OrderRecord {
  return { ...record, unpublished: record.unpublished.filter((event) => !eventIds.has(event.id)) };
}

export function wasConfirmed({ transitions }: OrderRecord): boolean {
  return transitions.some(({ status }) => status === 'CONFIRMED');
}

export function isTerminal(status: OrderStatus): boolean {
  return status === 'CONFIRMED' || status === 'REJECTED' || status === 'CANCELLED';
}

/** Does the saga still have work to do for this order? */
export function isOpen(record: OrderRecord): boolean {
  return !isTerminal(record.status) || record.unpublished.length > 0 || record.closing === true;
}

export function stepNamed(record: OrderRecord, step: string): StepRecord {
  const stepRecord = record.steps.find((candidate) => candidate.step === step);
  if (stepRecord === undefined)
    throw new Error(
      `order ${record.orderId} in ${record.status} has no step ${step}; it must be recorded before it is attempted`,
    );
  return stepRecord;
}
