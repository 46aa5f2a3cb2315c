/**
 * A shop in its own words: its API, its names for states, its tables. The workload `orders` and its checkers need
 * nothing else.
 */
import { z } from 'zod';
import type { Addresses } from '../../../core/contracts/addresses.ts';
import type { Classify } from '../../../core/contracts/links.ts';
import { requestKinds } from '../../../core/evidence/index.ts';
import { type OrderLedger, type OrderPromises, orderStatuses } from '../../../core/evidence/orders.ts';
import type { ClientOperation } from '../../client/index.ts';
import { functionSchema, requireShape } from '../../definition-problem.ts';
import { orderIn, readLedger, type ShopRecords, type States } from './records.ts';

export interface NewOrder {
  /** The same for each attempt to place this order. Send it as the idempotency key. */
  readonly key: string;
  readonly customer: string;
  readonly cents: number;
  readonly items: readonly { readonly sku: string; readonly quantity: number }[];
}

export interface ShopDescription<Request> extends Pick<OrderPromises, 'declinesAboveCents'> {
  /** The request that places an order. */
  place(order: NewOrder): Request;
  /** The request that reads one. */
  read(id: string): Request;
  /** The request that cancels one. `key` is the same for each attempt. Absent: customers don't cancel. */
  cancel?(id: string, key: string): Request;
  /** Finds the order in the JSON of the response to each of these. */
  order(body: ReturnType<typeof JSON.parse>): {
    readonly id: string | number;
    readonly state: string;
    readonly cents: number;
  };
  readonly states: States;
  /** The requests between services that move money, such as `POST /charges`. `*` stands for one part of the path. */
  readonly payments: readonly string[];
  readonly records: ShopRecords;
}

interface ShopParts<Request> {
  readonly requests: Readonly<Record<string, (operation: ClientOperation) => Request>>;
  readonly classify: Classify;
  readonly orders: OrderPromises;
  preflight(addresses: Addresses, signal: AbortSignal): Promise<unknown>;
  unrest(addresses: Addresses, signal: AbortSignal): Promise<string | undefined>;
  finalReads(
    addresses: Addresses,
    keys: unknown,
    options: unknown,
    signal: AbortSignal,
  ): Promise<OrderLedger & { readonly cells: readonly []; readonly readQuorum: number }>;
}

const status = z.enum(orderStatuses);
const schema = z.strictObject({
  place: functionSchema,
  read: functionSchema,
  cancel: functionSchema.optional(),
  order: functionSchema,
  states: z.record(z.string(), status),
  payments: z.array(z.string().regex(/^[A-Z]+ \/\S*$/, "expected a method and a path, such as 'POST /charges'")),
  declinesAboveCents: z.int().positive().optional(),
  records: z.strictObject({
    orders: functionSchema,
    payments: functionSchema,
    followUps: z
      .record(z.string(), z.union([functionSchema, z.strictObject({ after: status, rows: functionSchema })]))
      .optional(),
    waiting: functionSchema.optional(),
  }),
});
const example =
  "shop({ place, read, order, states: { paid: 'CONFIRMED' }, payments: ['POST /charges'], records: { orders, payments } })";

export function shop<Request extends object>(description: ShopDescription<Request>): ShopParts<Request> {
  requireShape('shop', schema, description, example);
  const { states, records, payments, declinesAboveCents } = description;
  const routes = payments.map(partsOf);
  return {
    requests: requestsOf(description),
    classify: (method, path) => {
      const parts = partsOf(`${method} ${path}`);
      const matches = (route: readonly string[]): boolean =>
        route.length === parts.length && route.every((part, at) => part === '*' || part === parts[at]);
      return routes.some(matches) ? { kind: requestKinds.effect } : {};
    },
    orders: declinesAboveCents === undefined ? {} : { declinesAboveCents },
    preflight: (addresses, signal) => readLedger(records, states, addresses, signal),
    unrest: async (addresses, signal) => (await readLedger(records, states, addresses, signal)).unrest,
    finalReads: async (addresses, _keys, _options, signal) => ({
      ...(await readLedger(records, states, addresses, signal)),
      cells: [],
      readQuorum: 1,
    }),
  };
}

/** The method and the parts of the path, without a query and without a `/` at the end. */
function partsOf(route: string): readonly string[] {
  return (route.split('?', 1)[0] ?? '').split(/[ /]+/).filter((part) => part !== '');
}

function requestsOf<Request extends object>({
  place,
  read,
  cancel,
  order,
  states,
}: ShopDescription<Request>): ShopParts<Request>['requests'] {
  const accept = (body: unknown): object => {
    const { orderId, status: state, amountCents } = orderIn(order(body), states, 'order');
    return { orderId, status: state, amountCents };
  };
  return {
    'place-order': ({ value }) => {
      const {
        orderKey: key,
        amountCents: cents,
        customer,
        items,
      } = value as Pick<NewOrder, 'customer' | 'items'> & { orderKey: string; amountCents: number };
      return { ...place({ key, customer, cents, items }), accept };
    },
    'read-order': ({ key = '' }) => ({ ...read(key), accept }),
    ...(cancel === undefined
      ? {}
      : {
          'cancel-order': ({ key = '', value }) => ({
            ...cancel(key, (value as { readonly cancelKey: string }).cancelKey),
            accept,
          }),
        }),
  };
}
