/**
 * Sets up one of two ways to keep the stock: in quorum registers, or on the inventory nodes, which exchange their
 * changes.
 */
import type { Term } from '../../coordination/index.ts';
import type { Runtime } from '../../runtime/port.ts';
import type { Route } from '../http.ts';
import { EventualBook } from './eventual/eventual-book.ts';
import { startExchange } from './eventual/exchange.ts';
import { reconcile } from './eventual/reconciling.ts';
import { eventualRoutes } from './eventual/routes.ts';
import { createLinearizableBook, type LinearizableBookOptions } from './linearizable-book.ts';
import { type SalesOptions, salesRoute, sellOnPreferredNodes } from './sales.ts';
import type { StockBook } from './stock-book.ts';

const exchangeIntervalMs = 100;
const reconcileIntervalMs = 500;

export interface StockKeeping {
  readonly book: StockBook;
  /** Routes in addition to those of the inventory service. */
  readonly routes: readonly Route[];
  start(): void;
  /** Called when this node becomes the leader of the inventory nodes. */
  lead(term: Term): void;
  stop(): void;
  close(): Promise<void>;
}

export interface EventualOptions {
  readonly node: string;
  readonly directory: string;
  readonly catalogue: ReadonlyMap<string, number>;
  readonly compactBytesMin: number;
  readonly inventoryUrls: ReadonlyMap<string, string>;
  readonly orderUrls: ReadonlyMap<string, string>;
  readonly timeoutMs: number;
}

const doNothing = (): void => undefined;

export function keepInRegisters(runtime: Runtime, options: LinearizableBookOptions & SalesOptions): StockKeeping {
  const book = createLinearizableBook(options);
  return {
    book: { ...book, sell: sellOnPreferredNodes(runtime, book, options) },
    routes: [salesRoute(book, options.catalogue)],
    start: doNothing,
    lead: doNothing,
    stop: doNothing,
    close: async () => undefined,
  };
}

export async function keepEventually(runtime: Runtime, options: EventualOptions): Promise<StockKeeping> {
  const { node, catalogue, timeoutMs } = options;
  const book = await EventualBook.open(runtime, options);
  const peers = new Map([...options.inventoryUrls].filter(([name]) => name !== node));
  let stopExchange = doNothing;
  return {
    book,
    routes: eventualRoutes(book, catalogue),
    start() {
      stopExchange = startExchange(runtime, { book, peers, intervalMs: exchangeIntervalMs, timeoutMs });
    },
    lead(term) {
      const orderUrls = [...options.orderUrls.values()];
      void reconcile(runtime, { book, orderUrls, intervalMs: reconcileIntervalMs, timeoutMs, signal: term.signal });
    },
    stop: () => stopExchange(),
    close: () => book.close(),
  };
}
