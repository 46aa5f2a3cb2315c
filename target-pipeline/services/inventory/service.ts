/**
 * The inventory service. It reserves and releases stock for the leader of the order nodes, and records the sales of
 * confirmed orders.
 */
import { z } from 'zod';
import type { Term } from '../../coordination/index.ts';
import type { OrderEvent } from '../../events/event.ts';
import type { HybridLogicalClock } from '../../events/hybrid-logical-clock.ts';
import { fingerprint } from '../../resilience/index.ts';
import { defined } from '../../runtime/defined.ts';
import type { IncomingRequest, OutgoingResponse, Runtime } from '../../runtime/port.ts';
import type { Fence } from '../../store/index.ts';
import {
  causeSchema,
  json,
  ProblemError,
  parseBody,
  type Route,
  requireFence,
  requireIdempotencyKey,
} from '../http.ts';
import { keyReused } from '../payment/service.ts';
import { lowWaterMarkOf, retainedSince, ticketOf } from './retention.ts';
import type { Ticket } from './stock.ts';
import type { BookAnswer, StockBook } from './stock-book.ts';

export interface InventoryOptions {
  readonly book: StockBook;
  readonly clock: HybridLogicalClock;
  /** Units of each SKU before the first order. Other SKUs can't be ordered. */
  readonly catalogue: ReadonlyMap<string, number>;
  /** How long finished reservations are kept at least, in milliseconds. */
  readonly retentionMs: number;
}

const reserveSchema = z.strictObject({
  orderId: z.string().min(1).max(100),
  quantity: z.int().positive(),
  cause: causeSchema,
});
const releaseSchema = z.strictObject({
  orderId: z.string().min(1).max(100),
  sold: z.int().positive().optional(),
  cause: causeSchema,
});

interface RequestParts<Body> {
  readonly body: Body;
  readonly key: string;
  readonly fingerprint: string;
  readonly ticket: Ticket;
  readonly hlc: string;
  readonly stock: { readonly sku: string; readonly initial: number };
}

export function unknownSku(sku: string): ProblemError {
  return new ProblemError({
    code: 'not-found',
    status: 404,
    detail: `There is no SKU ${JSON.stringify(sku)} in the catalogue.`,
  });
}

export function inventoryRoutes(runtime: Runtime, options: InventoryOptions): readonly Route[] {
  const { book, clock } = options;
  const dedupeHits = runtime.metrics.counter('dedupe_hits_total', 'Repeated requests that had no second effect.', [
    'service',
  ]);
  dedupeHits.inc({ service: 'inventory' }, 0);
  /**
   * Handles a reserve or a release request: checks its headers and body, calls `decide`, and turns the decision into a
   * response.
   */
  const handle = async <Body extends { readonly orderId: string; readonly cause: string }>(
    request: IncomingRequest,
    sku: string,
    schema: z.ZodType<Body>,
    decide: (parts: RequestParts<Body>, fence: Fence) => Promise<BookAnswer>,
  ): Promise<OutgoingResponse> => {
    const key = requireIdempotencyKey(request);
    const fence = requireFence(request);
    const body = parseBody(schema, request);
    const initial = options.catalogue.get(sku);
    if (initial === undefined) throw unknownSku(sku);
    const parts = {
      body,
      key,
      fingerprint: shortFingerprint(body),
      ticket: ticketOf(request, fence),
      hlc: clock.after([body.cause]),
      stock: { sku, initial },
    };
    const decision = await decide(parts, fence);
    switch (decision.kind) {
      case 'mismatch':
        throw keyReused();
      case 'gone':
        throw new ProblemError({
          code: 'refused',
          status: 410,
          detail:
            'The saga that sent this request has finished, and its response is no longer stored. Nothing was done.',
        });
      case 'duplicate':
        dedupeHits.inc({ service: 'inventory' });
        return json(200, decision.answer);
      case 'apply':
        return json(200, decision.answer);
      default:
        return decision satisfies never;
    }
  };

  return [
    {
      method: 'POST',
      path: '/stock/:sku/reserve',
      handle: (request, params) =>
        handle(request, params['sku'] ?? '', reserveSchema, ({ body, stock, ...call }, fence) => {
          const removable = {
            lowWaterMark: lowWaterMarkOf(request, fence),
            beforeHlc: retainedSince(runtime.clock.wallMs(), body.cause, options.retentionMs),
          };
          return book.reserve({ ...stock, request: { ...call, ...body }, removable }, fence);
        }),
    },
    {
      method: 'POST',
      path: '/stock/:sku/release',
      handle: (request, params) =>
        handle(request, params['sku'] ?? '', releaseSchema, ({ body: { sold, ...body }, stock, ...call }, fence) =>
          book.release({ ...stock, request: { ...call, ...body, ...defined({ sold }) } }, fence),
        ),
    },
  ];
}

/**
 * The stock stores a fingerprint for each request, so it is short, but long enough to notice if a caller reuses a key
 * by mistake.
 */
function shortFingerprint({ cause: _cause, ...body }: { readonly cause: string }): string {
  return fingerprint(body).slice(0, 16);
}

/**
 * Returns the function with which the consumer processes a batch of events. Processing a batch twice changes nothing.
 */
export function commitSales(
  { book, clock, catalogue }: InventoryOptions,
  term: Term,
): (events: readonly OrderEvent[]) => Promise<boolean> {
  return async (events) => {
    const sales = events.flatMap(({ type, orderId, items }) =>
      type === 'order-confirmed'
        ? items.map(({ sku, quantity }) => ({ sku, initial: catalogue.get(sku) ?? 0, orderId, quantity }))
        : [],
    );
    return book.sell(sales, term, clock.after(events.map(({ hlc }) => hlc)));
  };
}
