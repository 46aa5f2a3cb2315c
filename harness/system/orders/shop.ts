/**
 * A shop in its own words: its API, its names for states, its tables. The workload `orders` and its checkers need
 * nothing else.
 */
import { z } from 'zod';
import type { Addresses } from '../../../core/contracts/addresses.ts';
import type { Classify } from '../../../core/contracts/links.ts';
import { requestKinds } from '../../../core/evidence/index.ts';
import { type OrderLedger, type OrderPromises, orderStatuses } from '../../../core/evidence/orders.ts';
import { defined } from '../../../core/util/defined.ts';
import { functionSchema, requireShape } from '../../user-code/index.ts';
import { readLedger, type ShopRecords } from './records.ts';
import { ignores, requestsOf, type ShopApi, type ShopRequests } from './requests.ts';

export interface ShopDescription<Request>
  extends ShopApi<Request>,
    Pick<OrderPromises, 'prices' | 'idempotencyKeys' | 'declinesAboveCents'> {
  /** The requests between services that move money, such as `POST /charges`. `*` stands for one part of the path. */
  readonly payments?: readonly string[];
  readonly records: ShopRecords;
}

interface ShopParts<Request> {
  readonly requests: ShopRequests<Request>;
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
  place: functionSchema.optional(),
  read: functionSchema.optional(),
  cancel: functionSchema.optional(),
  order: functionSchema,
  states: z.record(z.string(), status),
  payments: z
    .array(z.string().regex(/^[A-Z]+ \/\S*$/, "expected a method and a path, such as 'POST /charges'"))
    .optional(),
  prices: z.enum(['customer', 'catalogue']).optional(),
  idempotencyKeys: z.boolean().optional(),
  declinesAboveCents: z.int().positive().optional(),
  records: z.strictObject({
    orders: functionSchema,
    payments: functionSchema.optional(),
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
  const { states, records, payments = [] } = description;
  const orders = promisesOf(description);
  const source = { records, states, hasKeys: orders.idempotencyKeys !== false };
  const routes = payments.map(partsOf);
  return {
    requests: requestsOf(description),
    classify: (method, path) => {
      const parts = partsOf(`${method} ${path}`);
      const matches = (route: readonly string[]): boolean =>
        route.length === parts.length && route.every((part, at) => part === '*' || part === parts[at]);
      return routes.some(matches) ? { kind: requestKinds.effect } : {};
    },
    orders,
    preflight: (addresses, signal) => readLedger(source, addresses, signal),
    unrest: async (addresses, signal) => (await readLedger(source, addresses, signal)).unrest,
    finalReads: async (addresses, _keys, _options, signal) => ({
      ...(await readLedger(source, addresses, signal)),
      cells: [],
      readQuorum: 1,
    }),
  };
}

function promisesOf<Request extends object>(description: ShopDescription<Request>): OrderPromises {
  const { prices, idempotencyKeys, declinesAboveCents, payments, records } = description;
  return {
    prices: prices ?? (ignores(description, { cents: 98_765 }) ? 'catalogue' : 'customer'),
    idempotencyKeys: idempotencyKeys ?? !ignores(description, { key: 'another-order-2' }),
    paymentRecords: records.payments !== undefined,
    paymentRequests: payments !== undefined,
    ...defined({ declinesAboveCents }),
  };
}

/** The method and the parts of the path, without a query and without a `/` at the end. */
function partsOf(route: string): readonly string[] {
  return (route.split('?', 1)[0] ?? '').split(/[ /]+/).filter((part) => part !== '');
}
