/**
 * The consumer passes each sale to the inventory node that also reserves its SKU. So one node writes the SKU's
 * register, and needs no prepare. This only saves requests: any node may record any sale, and a sale that is recorded
 * twice counts once.
 */
import { z } from 'zod';
import type { Term } from '../../coordination/index.ts';
import { inPreferredOrder } from '../../resilience/index.ts';
import { type Runtime, TransportError } from '../../runtime/port.ts';
import { causeSchema, json, ProblemError, parseBody, type Route, requireFence } from '../http.ts';
import type { LinearizableBook } from './linearizable-book.ts';
import type { Sale, StockBook } from './stock-book.ts';

export interface SalesOptions {
  readonly node: string;
  readonly catalogue: ReadonlyMap<string, number>;
  /** URLs of the inventory nodes, by name. This node may be among them. */
  readonly inventoryUrls: ReadonlyMap<string, string>;
  /** Deadline of one request to another inventory node, milliseconds. */
  readonly timeoutMs: number;
}

const salesPath = '/sales';
/**
 * How long the consumer leaves out a node after a failed request. Otherwise every batch would wait for the node's
 * timeout.
 */
const leftOutMs = 5000;

const salesSchema = z.strictObject({
  sales: z.array(
    z.strictObject({
      sku: z.string().min(1).max(100),
      orderId: z.string().min(1).max(100),
      quantity: z.int().positive(),
    }),
  ),
  hlc: causeSchema,
});

export function sellOnPreferredNodes(runtime: Runtime, book: StockBook, options: SalesOptions): StockBook['sell'] {
  const { node, inventoryUrls, timeoutMs } = options;
  const nodes = [...new Set([node, ...inventoryUrls.keys()])].sort();
  const leftOutUntilMs = new Map<string, number>();

  /** The URL of the node that should record the sales of this SKU; `undefined` for this node. */
  const urlFor = (sku: string): string | undefined => {
    const [preferred = node] = inPreferredOrder(nodes, sku, 0);
    const url = preferred === node ? undefined : inventoryUrls.get(preferred);
    return url === undefined || runtime.clock.monotonicMs() < (leftOutUntilMs.get(url) ?? 0) ? undefined : url;
  };

  /** Resolves `true` if the other node has recorded all of the sales. */
  const passOn = async (url: string, sales: readonly Sale[], term: Term, hlc: string): Promise<boolean> => {
    if (!term.isValid()) return false;
    try {
      const { status } = await runtime.transport.request({
        url: `${url}${salesPath}`,
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          'x-fencing-scope': term.fence.scope,
          'x-fencing-token': String(term.fence.token),
        },
        body: JSON.stringify({ sales: sales.map(({ initial: _initial, ...sale }) => sale), hlc }),
        deadlineMs: timeoutMs,
      });
      if (status === 200) return true;
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
    }
    leftOutUntilMs.set(url, runtime.clock.monotonicMs() + leftOutMs);
    return false;
  };

  return async (sales, term, hlc) => {
    const byUrl = new Map<string | undefined, Sale[]>();
    for (const sale of sales) {
      const url = urlFor(sale.sku);
      byUrl.set(url, [...(byUrl.get(url) ?? []), sale]);
    }
    const recorded = await Promise.all(
      [...byUrl].map(
        async ([url, ofNode]) =>
          (url !== undefined && (await passOn(url, ofNode, term, hlc))) || book.sell(ofNode, term, hlc),
      ),
    );
    return recorded.every(Boolean);
  };
}

export function salesRoute(book: LinearizableBook, catalogue: SalesOptions['catalogue']): Route {
  return {
    method: 'POST',
    path: salesPath,
    async handle(request) {
      const fence = requireFence(request);
      const { sales, hlc } = parseBody(salesSchema, request);
      const withInitial = sales.map((sale) => ({ ...sale, initial: catalogue.get(sale.sku) ?? 0 }));
      if (await book.sellFor(withInitial, fence, hlc)) return json(200, { recorded: sales.length });
      throw new ProblemError({
        code: 'indeterminate',
        status: 504,
        detail: 'Some of the sales may not have been recorded. Send them again: each counts once.',
      });
    },
  };
}
