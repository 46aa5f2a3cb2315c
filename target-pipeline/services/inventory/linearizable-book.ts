/**
 * Keeps the stock in quorum registers, one for each SKU. No unit is promised twice, and no unit is promised without a
 * quorum.
 */
import type { ChangeOutcome, Decision, Fence, Registers } from '../../store/index.ts';
import { resultOf } from '../http.ts';
import type { ReleaseStock, ReserveStock } from './holding.ts';
import { initialStock, type Sell, type Stock } from './stock.ts';
import type { Sale, StockBook } from './stock-book.ts';

export interface LinearizableBookOptions {
  readonly registers: Registers;
  readonly reserveStock: ReserveStock;
  readonly releaseStock: ReleaseStock;
  readonly sell: Sell;
}

type ChangeRegister = (key: string, decide: (value: unknown) => Decision<true>) => Promise<ChangeOutcome<true>>;

const changeTimeoutMs = 1500;

export const stockKey = (sku: string): string => `stock/${sku}`;

export interface LinearizableBook extends StockBook {
  /** Records sales for the consumer on another node. Resolves `true` once all of them are durable. */
  sellFor(sales: readonly Sale[], fence: Fence, hlc: string): Promise<boolean>;
}

export function createLinearizableBook({
  registers,
  reserveStock,
  releaseStock,
  sell,
}: LinearizableBookOptions): LinearizableBook {
  /** Makes one change for each SKU. */
  const sellEach = (
    sales: readonly Sale[],
    hlc: string,
    change: ChangeRegister,
  ): Promise<readonly ChangeOutcome<true>[]> => {
    const bySku = new Map<string, Sale[]>();
    for (const sale of sales) bySku.set(sale.sku, [...(bySku.get(sale.sku) ?? []), sale]);
    return Promise.all(
      [...bySku].map(([sku, ofSku]) =>
        change(stockKey(sku), (value) => {
          const stock = (value as Stock | null) ?? initialStock(ofSku[0]?.initial ?? 0);
          const next = sell(
            stock,
            ofSku.map(({ orderId }) => orderId),
            hlc,
          );
          return next === stock ? { kind: 'keep', result: true } : { kind: 'set', value: next, result: true };
        }),
      ),
    );
  };

  return {
    async reserve({ sku, ...call }, fence) {
      return resultOf(
        await reserveStock(registers, { ...call, key: stockKey(sku) }, { deadlineMs: changeTimeoutMs, fence }),
      );
    },
    async release({ sku, ...call }, fence) {
      return resultOf(
        await releaseStock(registers, { ...call, key: stockKey(sku) }, { deadlineMs: changeTimeoutMs, fence }),
      );
    },
    async sell(sales, term, hlc) {
      const outcomes = await sellEach(sales, hlc, (key, decide) =>
        term.change(registers, key, decide, changeTimeoutMs),
      );
      return outcomes.every((outcome) => outcome.kind === 'done');
    },
    async sellFor(sales, fence, hlc) {
      const outcomes = await sellEach(sales, hlc, (key, decide) =>
        registers.change(key, decide, { deadlineMs: changeTimeoutMs, fence }),
      );
      return outcomes.every((outcome) => outcome.kind === 'done');
    },
  };
}
