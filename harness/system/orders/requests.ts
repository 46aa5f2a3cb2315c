/** Turns the operations of customers into requests to a shop's API, and its responses into their results. */
import type { ClientOperation } from '../../workloads/index.ts';
import { orderIn, type States } from './records.ts';

type Json = ReturnType<typeof JSON.parse>;

interface NewOrder {
  /** The same for each attempt to place this order. Send it as the idempotency key, if your API takes one. */
  readonly key: string;
  readonly customer: string;
  /** The price. Leave it out of the request if your shop has a catalogue. */
  readonly cents: number;
  readonly items: readonly { readonly sku: string; readonly quantity: number }[];
}

interface Exchange<Request> {
  /** What `place`, `read` or `cancel` returned. */
  readonly request: Omit<Request, 'body'> & { readonly body?: Json };
  readonly status: number;
  /** The headers of the response, by their names in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
}

export interface ShopApi<Request> {
  /** The request that places an order. Absent: the target has the function `place-order` in `operations`. */
  place?(order: NewOrder): Request;
  /** The request that reads one. Absent: the target has the function `read-order`. */
  read?(id: string): Request;
  /** The request that cancels one. `key` is the same for each attempt. Absent: customers don't cancel. */
  cancel?(id: string, key: string): Request;
  /** Finds the order in the response to each of these. `body` is its JSON, or `undefined` if it has none. */
  order(
    body: Json,
    exchange: Exchange<Request>,
  ): {
    readonly id: string | number;
    readonly state: string;
    /** `null`: the response to `place` or `cancel` doesn't tell. */
    readonly cents: number | null;
  };
  readonly states: States;
}

export type ShopRequests<Request> = Readonly<Record<string, (operation: ClientOperation) => Request>>;

export function requestsOf<Request extends object>({
  place,
  read,
  cancel,
  order,
  states,
}: ShopApi<Request>): ShopRequests<Request> {
  const accepting = (request: Request, price: 'required' | 'optional'): Request => ({
    ...request,
    accept: (body: unknown, status: number, headers: Exchange<Request>['headers']): object => {
      let found: ReturnType<typeof order> | undefined;
      try {
        found = order(body, { request, status, headers }) as typeof found;
      } catch (cause) {
        const advice =
          body === undefined ? '; the response has no JSON, so use `order(body, { request, status, headers })`' : '';
        throw cause instanceof TypeError
          ? new Error(`\`order\` of the shop: ${cause.message}${advice}`, { cause })
          : cause;
      }
      const isUnpriced = price === 'optional' && found?.cents === null;
      const told = orderIn(isUnpriced ? { ...found, cents: 0 } : found, states, 'order');
      return { orderId: told.orderId, status: told.status, amountCents: isUnpriced ? null : told.amountCents };
    },
  });
  const requests: Record<string, ShopRequests<Request>[string]> = {};
  if (place !== undefined)
    requests['place-order'] = ({ value }) => {
      const { orderKey, amountCents, customer, items } = value as NewOrder & { orderKey: string; amountCents: number };
      return accepting(place({ key: orderKey, customer, cents: amountCents, items }), 'optional');
    };
  if (read !== undefined) requests['read-order'] = ({ key = '' }) => accepting(read(key), 'required');
  if (cancel !== undefined)
    requests['cancel-order'] = ({ key = '', value }) =>
      accepting(cancel(key, (value as { readonly cancelKey: string }).cancelKey), 'optional');
  return requests;
}

const sample: NewOrder = { key: 'order-1', customer: 'customer-1', cents: 1, items: [{ sku: 'sku-1', quantity: 1 }] };

/** Does `place` make the same request despite this change? A shop can't be held to what it is never told. */
export function ignores({ place }: Pick<ShopApi<object>, 'place'>, change: Partial<NewOrder>): boolean {
  try {
    // Several tries, because a request may contain the time.
    return (
      place !== undefined &&
      [1, 2, 3].some(() => JSON.stringify(place(sample)) === JSON.stringify(place({ ...sample, ...change })))
    );
  } catch {
    // The run reports the error when it places an order.
    return false;
  }
}
