/**
 * Reads the stock for the order service: from a quorum of replicas or, if the stock is eventually consistent, from the
 * inventory nodes.
 */

import { defined } from '../../runtime/defined.ts';
import type { Runtime } from '../../runtime/port.ts';
import { type Registers, scanEntries } from '../../store/index.ts';
import { ProblemError, resultOf } from '../http.ts';
import { type Counters, countersOf, type Entry, join } from '../inventory/eventual/convergent-stock.ts';
import type { StockChanges } from '../inventory/eventual/eventual-book.ts';
import { stockChangesPath } from '../inventory/eventual/exchange.ts';
import { type OversoldUnits, oversoldPath } from '../inventory/eventual/routes.ts';
import { stockKey } from '../inventory/linearizable-book.ts';
import { initialStock, type Reservation, type Stock } from '../inventory/stock.ts';

export interface StockView extends Counters {
  readonly sku: string;
  /** Only for eventually consistent stock: the highest number of oversold units so far. */
  readonly oversoldUnits?: number;
}

export interface StockEntry extends StockView {
  readonly reservations: readonly (Pick<Reservation, 'quantity' | 'state'> & { readonly orderId: string })[];
}

export interface StockPage {
  readonly entries: readonly StockEntry[];
  readonly next?: string;
}

/** Both functions reject with a `ProblemError` if no node that knows the stock responds. */
export interface StockReader {
  read(sku: string): Promise<StockView>;
  page(after: string | undefined): Promise<StockPage>;
}

interface ReaderOptions {
  readonly catalogue: ReadonlyMap<string, number>;
  readonly timeoutMs: number;
}

export const pageEntries = 200;
export const unavailable = (detail: string): ProblemError =>
  new ProblemError({ code: 'unavailable', status: 503, detail }, { 'retry-after': '1' });

function toReservationList(
  reservations: Iterable<readonly [string, Pick<Reservation, 'quantity' | 'state'>]>,
): StockEntry['reservations'] {
  return [...reservations]
    .filter(([, one]) => one.state !== 'refused' && one.quantity > 0)
    .map(([orderId, { quantity, state }]) => ({ orderId, quantity, state }));
}

export function createQuorumStockReader(registers: Registers, { catalogue, timeoutMs }: ReaderOptions): StockReader {
  const entryOf = (sku: string, value: unknown): StockEntry => {
    const initial = catalogue.get(sku) ?? 0;
    const { available, reserved, sold, reservations } = (value as Stock | null) ?? initialStock(initial);
    return { sku, initial, available, reserved, sold, reservations: toReservationList(Object.entries(reservations)) };
  };
  return {
    async read(sku) {
      const { reservations: _reservations, ...view } = entryOf(
        sku,
        resultOf(await registers.read(stockKey(sku), { deadlineMs: timeoutMs })),
      );
      return view;
    },
    async page(after) {
      const page = await scanEntries(registers, {
        prefix: stockKey(''),
        openOnly: false,
        limit: pageEntries,
        deadlineMs: timeoutMs,
        ...defined({ after }),
      });
      if (page === undefined) throw unavailable('No read quorum of replicas responded.');
      const entries = page.entries.map(({ key, value }) => entryOf(key.slice(stockKey('').length), value));
      return { entries, ...defined({ next: page.next }) };
    },
  };
}

export function createEventualStockReader(
  runtime: Runtime,
  inventoryUrls: readonly string[],
  { catalogue, timeoutMs }: ReaderOptions,
): StockReader {
  const get = async <T>(url: string): Promise<T> => {
    const response = await runtime.transport.request({ url, method: 'GET', deadlineMs: timeoutMs });
    if (response.status !== 200) throw new Error(`the response of ${url} has status ${response.status}`);
    return JSON.parse(response.body) as T;
  };
  const fetchEntries = async (url: string): Promise<StockChanges['entries']> => {
    const entries: StockChanges['entries'][number][] = [];
    let query = '?after=0';
    for (;;) {
      const page = await get<StockChanges>(`${url}${stockChangesPath}${query}`);
      entries.push(...page.entries);
      if (!page.more) return entries;
      query = `?after=${page.next}&incarnation=${encodeURIComponent(page.incarnation)}`;
    }
  };
  return {
    /** Asks one node after the other, and returns the first response. */
    async read(sku) {
      for (const url of inventoryUrls) {
        try {
          return await get<StockView>(`${url}/stock/${encodeURIComponent(sku)}`);
        } catch {
          // The next node has nearly the same data.
        }
      }
      throw unavailable('No inventory node responded.');
    },
    /**
     * Joins the entries of all nodes that respond, as the nodes do when they exchange their changes. Everything is in
     * one page.
     */
    async page() {
      const requests = await Promise.allSettled(
        inventoryUrls.map(
          async (url) => [await fetchEntries(url), await get<OversoldUnits>(`${url}${oversoldPath}`)] as const,
        ),
      );
      const responses = requests.flatMap((request) => (request.status === 'fulfilled' ? [request.value] : []));
      if (responses.length === 0) throw unavailable('No inventory node responded.');
      const bySku = new Map<string, Map<string, Entry>>();
      for (const [entries] of responses) {
        for (const [sku, orderId, entry] of entries) {
          const ofSku = bySku.get(sku) ?? new Map<string, Entry>();
          const known = ofSku.get(orderId);
          bySku.set(sku, ofSku.set(orderId, known === undefined ? entry : join(known, entry)));
        }
      }
      const entries = [...bySku].map(([sku, ofSku]) => ({
        sku,
        ...countersOf(catalogue.get(sku) ?? 0, ofSku),
        oversoldUnits: Math.max(...responses.map(([, units]) => units[sku] ?? 0)),
        reservations: toReservationList(ofSku),
      }));
      return { entries: entries.sort((a, b) => (a.sku < b.sku ? -1 : 1)) };
    },
  };
}
