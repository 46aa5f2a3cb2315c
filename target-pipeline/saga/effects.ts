/** Sends the requests of a saga to other services, and interprets the responses. */
import type { Term } from '../coordination/index.ts';
import { inPreferredOrder, type RetryingClient } from '../resilience/index.ts';
import {
  type Item,
  type OrderRecord,
  releaseStep,
  reserveStep,
  type StepRecord,
  stepNamed,
  wasConfirmed,
} from './order-record.ts';
import type { Tickets } from './tickets.ts';

export interface FinalOutcome {
  readonly kind: 'final';
  readonly outcome: string;
  /** Timestamp (hybrid logical clock) at which the step took effect. */
  readonly hlc: string | undefined;
}

/**
 * The outcome of one attempt of a step. `final` never changes. `pending` means that the step may or may not have
 * happened, so it must be attempted again with the same idempotency key. `fenced` means that this node is no longer the
 * leader.
 */
export type StepOutcome =
  FinalOutcome | { readonly kind: 'pending'; readonly reason: string } | { readonly kind: 'fenced' };

export type CallResult = Awaited<ReturnType<RetryingClient['call']>>;

/** The action that a step requests from the other service. */
export type Verb = 'reserve' | 'release' | 'capture' | 'refund';

/**
 * Decides what the result of a request means for the step. A seeded bug can replace this component. The rule: an
 * unknown outcome is not a failure, and neither is the response of a service that is temporarily unavailable.
 */
export type ClassifyCall = (result: CallResult, verb: Verb) => StepOutcome;

export const classifyCall: ClassifyCall = (result) => {
  if (result.kind !== 'answered') return { kind: 'pending', reason: result.reason };
  if (result.status === 412) return { kind: 'fenced' };
  if (result.status !== 200) return { kind: 'pending', reason: `responded with status ${result.status}` };
  const response = JSON.parse(result.body) as { outcome: string; hlc?: string };
  return { kind: 'final', outcome: response.outcome, hlc: response.hlc };
};

export interface EffectsOptions {
  readonly client: RetryingClient;
  readonly classify: ClassifyCall;
  readonly paymentUrls: readonly string[];
  readonly inventoryUrls: readonly string[];
  /**
   * Decides which requests are sent to the same inventory node first. `sku`: all requests for one SKU, because requests
   * on different nodes would compete for its register. `order`: all requests of one order. This is for inventory nodes
   * that each manage their own stock.
   */
  readonly stockAffinity: 'sku' | 'order';
  /** Deadline of one step including all retries, milliseconds. */
  readonly stepTimeoutMs: number;
}

/** Sends the request of one step. `round` is how often the saga has attempted this step before. */
export interface Effects {
  reserve(term: Term, tickets: Tickets, record: OrderRecord, item: Item, round: number): Promise<StepOutcome>;
  release(term: Term, tickets: Tickets, record: OrderRecord, item: Item, round: number): Promise<StepOutcome>;
  capture(term: Term, record: OrderRecord, round: number): Promise<StepOutcome>;
  refund(term: Term, record: OrderRecord, round: number): Promise<StepOutcome>;
}

/** The term and the order for which a step is attempted, and how often the saga has attempted it before. */
interface StepContext {
  readonly term: Term;
  /** Only for requests for stock. */
  readonly tickets?: Tickets;
  readonly record: OrderRecord;
  readonly round: number;
}

export function createEffects(options: EffectsOptions): Effects {
  const sendStep = async (
    service: 'payment' | 'inventory',
    subject: string,
    verb: Verb,
    step: StepRecord,
    body: object,
    { term, tickets, record: { orderId }, round }: StepContext,
  ): Promise<StepOutcome> => {
    // Checked before every request, because a deposed leader must not start anything new after a pause. Its earlier
    // requests are fenced.
    if (!term.isValid()) return { kind: 'pending', reason: 'this node is no longer the leader' };
    const result = await options.client.call({
      service,
      endpoint: verb,
      urls:
        service === 'payment'
          ? inPreferredOrder(options.paymentUrls, subject, round)
          : inPreferredOrder(options.inventoryUrls, options.stockAffinity === 'sku' ? subject : orderId, round),
      method: 'POST',
      path: `/${service === 'payment' ? 'payments' : 'stock'}/${encodeURIComponent(subject)}/${verb}`,
      body: { ...body, cause: step.plannedAt },
      idempotencyKey: step.idempotencyKey,
      headers: tickets?.headersOf(orderId) ?? {},
      fence: term.fence,
      deadlineMs: options.stepTimeoutMs,
      round,
      signal: term.signal,
    });
    return options.classify(result, verb);
  };

  return {
    reserve: (term, tickets, record, item, round) =>
      sendStep(
        'inventory',
        item.sku,
        'reserve',
        stepNamed(record, reserveStep(item.sku)),
        { orderId: record.orderId, quantity: item.quantity },
        { term, tickets, record, round },
      ),
    release: (term, tickets, record, item, round) =>
      sendStep(
        'inventory',
        item.sku,
        'release',
        stepNamed(record, releaseStep(item.sku)),
        // The inventory may have deleted its record of a confirmed sale. Then it learns the quantity from this request.
        { orderId: record.orderId, ...(wasConfirmed(record) ? { sold: item.quantity } : {}) },
        { term, tickets, record, round },
      ),
    capture: (term, record, round) =>
      sendStep(
        'payment',
        record.orderId,
        'capture',
        stepNamed(record, 'capture'),
        { amountCents: record.amountCents },
        { term, record, round },
      ),
    refund: (term, record, round) =>
      sendStep('payment', record.orderId, 'refund', stepNamed(record, 'refund'), {}, { term, record, round }),
  };
}
