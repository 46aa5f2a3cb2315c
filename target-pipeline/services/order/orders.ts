/**
 * Routes to place, read and cancel orders. Only the leader places and cancels orders; the other nodes forward these
 * requests to it.
 */
import { z } from 'zod';
import type { Term } from '../../coordination/index.ts';
import type { HybridLogicalClock } from '../../events/hybrid-logical-clock.ts';
import {
  deadlineHeader,
  deadlineHeaderValue,
  fingerprint as fingerprintOf,
  remainingMs,
  requestDeadline,
} from '../../resilience/index.ts';
import { defined } from '../../runtime/defined.ts';
import { type IncomingRequest, type OutgoingResponse, type Runtime, TransportError } from '../../runtime/port.ts';
import { isOpen, newOrder, type Orchestrator, type OrderRecord, orderKey, transition } from '../../saga/index.ts';
import type { Registers } from '../../store/index.ts';
import { json, ProblemError, parseBody, type Route, requireIdempotencyKey, resultOf } from '../http.ts';
import { keyReused } from '../payment/service.ts';
import { type Admit, limitReads } from './admission.ts';
import type { CustomerRules } from './customer-rules.ts';
import type { Leadership } from './leadership.ts';
import type { ReadOrder } from './reading.ts';

export interface OrdersOptions {
  readonly node: string;
  readonly registers: Registers;
  readonly clock: HybridLogicalClock;
  readonly leadership: Leadership;
  readonly readOrder: ReadOrder;
  readonly customerRules: CustomerRules;
  readonly catalogue: ReadonlyMap<string, number>;
  /** URLs of the order nodes, by name. */
  readonly orderUrls: ReadonlyMap<string, string>;
  /** The longest time that a request may take, in milliseconds. */
  readonly requestTimeoutMs: number;
  readonly admit: Admit;
}

const quantityMax = 1000;
const placeSchema = z.strictObject({
  customer: z.string().min(1).max(200),
  items: z
    .array(z.strictObject({ sku: z.string().min(1).max(100), quantity: z.int().positive().max(quantityMax) }))
    .min(1)
    .max(10)
    .refine(
      (items) => new Set(items.map((item) => item.sku)).size === items.length,
      'list each SKU once and add up its quantities',
    ),
  amountCents: z
    .int()
    .positive()
    .max(2 ** 40),
});
/** The form of the ids that `place` derives. */
const orderIdPattern = /^[0-9a-f]{20}$/;
const forwardedHeader = 'x-forwarded-by';
/** Headers of the leader's response that the forwarding node passes on to the customer. */
const returnedHeaders = ['content-type', 'location', 'idempotent-replayed', 'retry-after'];
/** The leader must finish a forwarded request this much earlier than the forwarding node stops waiting. */
const forwardMarginMs = 200;
const changeTimeoutMs = 2500;

type Leading = { readonly term: Term; readonly orchestrator: Orchestrator };

export function orderView(record: OrderRecord): object {
  const { orderId, status, customer, items, amountCents, rejection } = record;
  return { orderId, status, customer, items, amountCents, ...defined({ rejection }) };
}

export function orderRoutes(runtime: Runtime, options: OrdersOptions): readonly Route[] {
  const { registers, clock, leadership, customerRules, admit } = options;
  const dedupeHits = runtime.metrics.counter('dedupe_hits_total', 'Repeated requests that had no second effect.', [
    'service',
  ]);
  dedupeHits.inc({ service: 'order' }, 0);

  /**
   * Runs `handle` if this node is the leader. Otherwise forwards the request to the leader, which does not forward it
   * again.
   */
  const byLeader = async (
    request: IncomingRequest,
    handle: (leading: Leading) => Promise<OutgoingResponse>,
  ): Promise<OutgoingResponse> => {
    const leading = leadership.leading();
    if (leading !== undefined) return handle(leading);
    const leader = leadership.knownLeader();
    const url = leader === undefined || leader.node === options.node ? undefined : options.orderUrls.get(leader.node);
    if (url === undefined || request.headers[forwardedHeader] !== undefined) throw notLeader();
    try {
      const query = request.query.toString();
      const response = await runtime.transport.request({
        url: `${url}${request.path.split('/').map(encodeURIComponent).join('/')}${query === '' ? '' : `?${query}`}`,
        method: request.method,
        headers: {
          'content-type': 'application/json',
          'idempotency-key': requireIdempotencyKey(request),
          [forwardedHeader]: options.node,
          [deadlineHeader]: deadlineHeaderValue(options.requestTimeoutMs - forwardMarginMs),
        },
        body: request.body,
        deadlineMs: options.requestTimeoutMs,
        signal: request.signal,
      });
      return {
        status: response.status,
        body: response.body,
        headers: Object.fromEntries(
          Object.entries(response.headers).filter(([name]) => returnedHeaders.includes(name)),
        ),
      };
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      if (error.kind === 'refused') throw notLeader();
      throw new ProblemError({
        code: 'indeterminate',
        status: 504,
        detail:
          'The leader did not respond, but may have carried out the request. Retry with the same idempotency key.',
      });
    }
  };

  const place = async (request: IncomingRequest): Promise<OutgoingResponse> => {
    const key = requireIdempotencyKey(request);
    const wanted = parseBody(placeSchema, request);
    const unknown = wanted.items.filter((item) => !options.catalogue.has(item.sku)).map((item) => item.sku);
    if (unknown.length > 0) {
      throw new ProblemError({
        code: 'invalid-request',
        status: 422,
        detail: `There is no SKU ${unknown.join(', ')} in the catalogue.`,
      });
    }
    return byLeader(request, async (leading) => {
      admit('order', leading.orchestrator);
      const deadline = requestDeadline(request.headers, runtime.clock, options.requestTimeoutMs);
      // The id is derived from the key. So one change of one register both claims the key and creates the order.
      const orderId = fingerprintOf({ key }).slice(0, 20);
      const terminal = leadership.watch(orderId, () => true);
      try {
        const { record, created } = await leading.orchestrator.holding(orderId, () =>
          create(leading, orderId, key, wanted),
        );
        if (!created) dedupeHits.inc({ service: 'order' });
        const waits = request.query.get('wait') === 'terminal' && !customerRules.hasEnded(record);
        const reached = waits
          ? await terminal.wait(remainingMs(deadline, runtime.clock), [leading.term.signal, request.signal])
          : undefined;
        // The next leader finishes the order. An early response would look like the end of the wait.
        if (waits && reached === undefined && leading.term.signal.aborted) throw leaderChanged();
        return json(201, orderView(reached ?? record), {
          location: `/orders/${orderId}`,
          ...(created ? {} : { 'idempotent-replayed': 'true' }),
        });
      } finally {
        terminal.end();
      }
    });
  };

  /** Creates the order, or finds the one that was created with the same key. Starts its saga. */
  const create = async (
    { term, orchestrator }: Leading,
    orderId: string,
    key: string,
    wanted: z.infer<typeof placeSchema>,
  ): Promise<{ record: OrderRecord; created: boolean }> => {
    const fingerprint = fingerprintOf(wanted);
    const hlc = clock.now();
    const outcome = await term.change<{ record: OrderRecord; created: boolean }>(
      registers,
      orderKey(orderId),
      (value) => {
        if (value !== null) return { kind: 'keep', result: { record: value as OrderRecord, created: false } };
        const record = newOrder(orderId, key, fingerprint, wanted, hlc);
        return { kind: 'set', value: record, open: true, result: { record, created: true } };
      },
      changeTimeoutMs,
    );
    // The order may have been stored although the change failed. Start its saga now, so that it doesn't wait for the
    // next sweep.
    if (outcome.kind !== 'done') orchestrator.drive(orderId);
    const placed = leaderResult(outcome);
    if (!customerRules.isSameRequest(placed.record, fingerprint)) throw keyReused();
    orchestrator.drive(orderId, placed.record);
    return placed;
  };

  const cancel = async (
    request: IncomingRequest,
    params: Readonly<Record<string, string>>,
  ): Promise<OutgoingResponse> => {
    requireIdempotencyKey(request);
    const orderId = orderIdOf(params);
    return byLeader(request, async ({ term, orchestrator }) => {
      admit('cancellation', orchestrator);
      const deadline = requestDeadline(request.headers, runtime.clock, options.requestTimeoutMs);
      const cancelled = leadership.watch(orderId, (record) => record.status === 'CANCELLED');
      try {
        const record = await orchestrator.holding(orderId, async () => {
          const stored = await startCancelling(term, orderId);
          if (stored.status === 'CANCELLING') orchestrator.drive(orderId, stored);
          return stored;
        });
        if (record.status === 'REJECTING' || record.status === 'REJECTED') {
          throw new ProblemError({
            code: 'not-cancellable',
            status: 409,
            detail: `Order ${orderId} is ${record.status}; there is nothing to cancel.`,
          });
        }
        if (record.status === 'CANCELLED') return json(200, orderView(record));
        return json(
          200,
          orderView(
            (await cancelled.wait(remainingMs(deadline, runtime.clock), [term.signal, request.signal])) ?? record,
          ),
        );
      } finally {
        cancelled.end();
      }
    });
  };

  const startCancelling = async (term: Term, orderId: string): Promise<OrderRecord> => {
    // Read first. A change of a missing order would leave a promise on every replica's disk for ever.
    if (resultOf(await registers.read(orderKey(orderId), { deadlineMs: changeTimeoutMs })) === null)
      throw noSuchOrder(orderId);
    for (let causes: readonly string[] = []; ;) {
      const hlc = clock.after(causes);
      const outcome = await term.change<OrderRecord | 'absent' | { behind: string }>(
        registers,
        orderKey(orderId),
        (value) => {
          if (value === null) return { kind: 'keep', result: 'absent' };
          const record = value as OrderRecord;
          const behind = record.transitions.at(-1)?.hlc ?? '';
          if (behind >= hlc) return { kind: 'keep', result: { behind } };
          const next = transition(record, 'CANCELLING', hlc);
          return next === undefined
            ? { kind: 'keep', result: record }
            : { kind: 'set', value: next, open: isOpen(next), result: next };
        },
        changeTimeoutMs,
      );
      const result = leaderResult(outcome);
      if (result === 'absent') throw noSuchOrder(orderId);
      if (!('behind' in result)) return result;
      causes = [result.behind];
    }
  };

  return [
    { method: 'POST', path: '/orders', handle: place },
    { method: 'POST', path: '/orders/:orderId/cancel', handle: cancel },
    // The inventory withdraws orders whose stock was sold twice. For the order, that is a normal cancellation.
    { method: 'POST', path: '/orders/:orderId/withdraw', handle: cancel },
    {
      method: 'GET',
      path: '/orders/:orderId',
      handle: limitReads(runtime, options.requestTimeoutMs, async (_request, params) => {
        const orderId = orderIdOf(params);
        const record = resultOf(await options.readOrder(registers, orderId, options.requestTimeoutMs));
        if (record === null) throw noSuchOrder(orderId);
        return json(200, orderView(record));
      }),
    },
  ];
}

/** Rejects ids that no order can have. Replicas would refuse a very long key, and that would look like an outage. */
function orderIdOf(params: Readonly<Record<string, string>>): string {
  const orderId = params['orderId'] ?? '';
  if (!orderIdPattern.test(orderId)) throw noSuchOrder(orderId);
  return orderId;
}

function noSuchOrder(orderId: string): ProblemError {
  return new ProblemError({ code: 'not-found', status: 404, detail: `There is no order ${orderId}.` });
}

function notLeader(): ProblemError {
  return new ProblemError(
    { code: 'not-leader', status: 503, detail: 'No leader can be reached now. Nothing was done. Retry later.' },
    { 'retry-after': '1' },
  );
}

/**
 * Returns the result of a leader's change. If the fencing token was refused, this node leads no longer, and the
 * customer must retry.
 */
function leaderResult<T>(outcome: Parameters<typeof resultOf<T>>[0]): T {
  if (outcome.kind !== 'fenced') return resultOf(outcome);
  throw outcome.mayHaveHappened ? leaderChanged() : notLeader();
}

function leaderChanged(): ProblemError {
  return new ProblemError({
    code: 'indeterminate',
    status: 504,
    detail:
      'The leader changed during the request, which may have been carried out. Retry with the same idempotency key.',
  });
}
