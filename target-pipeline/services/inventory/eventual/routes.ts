/**
 * Additional routes of an inventory node with eventually consistent stock. Order nodes and the other inventory nodes
 * use them.
 */
import { json, type Route } from '../../http.ts';
import { unknownSku } from '../service.ts';
import type { EventualBook } from './eventual-book.ts';
import { stockChangesPath } from './exchange.ts';

export const oversoldPath = '/stock-oversold';

/** The highest number of oversold units that this node has seen, by SKU. */
export type OversoldUnits = Readonly<Record<string, number>>;

export function eventualRoutes(book: EventualBook, catalogue: ReadonlyMap<string, number>): readonly Route[] {
  return [
    {
      method: 'GET',
      path: '/stock/:sku',
      async handle(_request, params) {
        const sku = params['sku'] ?? '';
        if (!catalogue.has(sku)) throw unknownSku(sku);
        return json(200, { sku, ...book.counters(sku), oversoldUnits: book.oversoldUnits(sku) });
      },
    },
    {
      method: 'GET',
      path: oversoldPath,
      handle: async () =>
        json(200, Object.fromEntries(book.skus().map((sku) => [sku, book.oversoldUnits(sku)])) satisfies OversoldUnits),
    },
    {
      method: 'GET',
      path: stockChangesPath,
      handle: async ({ query }) =>
        json(200, book.changesAfter(query.get('incarnation') ?? undefined, Number(query.get('after') ?? 0))),
    },
  ];
}
