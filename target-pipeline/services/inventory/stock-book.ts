/**
 * The interface of both ways to keep the stock: linearizable, in quorum registers, or eventually consistent, on each
 * inventory node.
 */
import type { Term } from '../../coordination/index.ts';
import type { Fence } from '../../store/index.ts';
import type { ReleaseRequest, Removable, ReserveRequest, StockAnswer } from './stock.ts';

interface StockCall {
  readonly sku: string;
  /** Units before the first order. */
  readonly initial: number;
}

export interface ReserveCall extends StockCall {
  readonly request: ReserveRequest;
  readonly removable: Removable;
}

export interface ReleaseCall extends StockCall {
  readonly request: ReleaseRequest;
}

export type BookAnswer =
  | { readonly kind: 'apply' | 'duplicate'; readonly answer: StockAnswer }
  /** The idempotency key was used before for a different request. */
  | { readonly kind: 'mismatch' }
  /** A late copy of a request whose saga has finished, and whose response is no longer stored. */
  | { readonly kind: 'gone' };

/** The units of one SKU that a confirmed order has bought. */
export interface Sale extends StockCall {
  readonly orderId: string;
  readonly quantity: number;
}

/** Each function resolves once its effect is durable. It rejects with a `ProblemError` when that is not certain. */
export interface StockBook {
  reserve(call: ReserveCall, fence: Fence): Promise<BookAnswer>;
  release(call: ReleaseCall, fence: Fence): Promise<BookAnswer>;
  /**
   * Records the sales of confirmed orders. A repeated sale counts once. Resolves `false` when the caller must try
   * again.
   */
  sell(sales: readonly Sale[], term: Term, hlc: string): Promise<boolean>;
}
