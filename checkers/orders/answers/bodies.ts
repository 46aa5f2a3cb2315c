/** What customers asked for, and where an answer or a record says something else. */
import type { LedgerOrder } from '../../../core/evidence/orders.ts';
import { numberField, stringField } from '../../evidence/index.ts';
import { itemsOf, type OrderCall, quantitiesBySku } from '../evidence/index.ts';

/** The contents of an order, as far as they are known. */
export interface Contents {
  readonly customer?: string | undefined;
  readonly amountCents?: number | undefined;
  readonly items?: ReturnType<typeof itemsOf>;
}

/** The contents in a request or an answer. */
export function contentsOf(value: unknown): Contents {
  return {
    customer: stringField(value, 'customer'),
    amountCents: numberField(value, 'amountCents'),
    items: itemsOf(value),
  };
}

/** The first detail in which both are known and differ, in words. */
export function differenceBetween(asked: Contents, found: Contents): string | undefined {
  if (asked.amountCents !== undefined && found.amountCents !== undefined && asked.amountCents !== found.amountCents)
    return `${found.amountCents} cents instead of ${asked.amountCents}`;
  if (asked.customer !== undefined && found.customer !== undefined && asked.customer !== found.customer)
    return `the customer ${found.customer} instead of ${asked.customer}`;
  if (asked.items === undefined || found.items === undefined) return undefined;
  const [wanted, had] = [quantitiesBySku(asked.items), quantitiesBySku(found.items)];
  const sku = [...wanted.keys(), ...had.keys()].find((one) => (wanted.get(one) ?? 0) !== (had.get(one) ?? 0));
  return sku === undefined ? undefined : `${had.get(sku) ?? 0} of ${sku} instead of ${wanted.get(sku) ?? 0}`;
}

/** Finds the placements that may have made an order. */
export class Placements {
  readonly #byKey: ReadonlyMap<string | undefined, readonly OrderCall[]>;
  readonly #keyOfOrder = new Map<string, string>();

  /**
   * `copied`: keys of requests that a fault delivered once more. Then also a failed placement may have made the order.
   */
  constructor(calls: readonly OrderCall[], orders: readonly LedgerOrder[], copied: ReadonlySet<string>) {
    const placements = calls.filter(({ f }) => f === 'place-order');
    const mayCount = ({ completion, idempotencyKey = '' }: OrderCall): boolean =>
      completion?.type !== 'fail' || copied.has(idempotencyKey);
    this.#byKey = Map.groupBy(placements.filter(mayCount), ({ idempotencyKey }) => idempotencyKey);
    for (const { orderId, idempotencyKey } of orders)
      if (idempotencyKey !== '') this.#keyOfOrder.set(orderId, idempotencyKey);
    for (const { orderId, idempotencyKey, completion } of placements)
      if (completion?.type === 'ok' && orderId !== undefined && idempotencyKey !== undefined)
        this.#keyOfOrder.set(orderId, idempotencyKey);
  }

  /** Empty when it isn't known who placed the order. */
  of(orderId: string): readonly OrderCall[] {
    const key = this.#keyOfOrder.get(orderId);
    return key === undefined ? [] : (this.#byKey.get(key) ?? []);
  }
}

/** `undefined` if the contents agree with one of the placements, or if there is none to compare with. */
export function differenceFromAll(placements: readonly OrderCall[], found: Contents): string | undefined {
  const differences = placements.map(({ invocation }) => differenceBetween(contentsOf(invocation.value), found));
  return differences.every((difference) => difference !== undefined) ? differences[0] : undefined;
}
