/** Converts the operations of workloads to requests of the reference pipeline's API. */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Requests } from '../../harness/api/exports/target.ts';

const register = z.object({ value: z.json() });

function pathTo(collection: string, key: string | undefined): string {
  return `/${collection}/${encodeURIComponent(z.string().parse(key))}`;
}

/**
 * Throws unless the response contains the written value. A response without it may come from a proxy that never
 * forwarded the request.
 */
function checkWritten(body: unknown, written: unknown): void {
  if (!isDeepStrictEqual(register.parse(body).value, written))
    throw new Error('the response acknowledges a different value');
}

const placement = z.strictObject({
  orderKey: z.string(),
  customer: z.string(),
  amountCents: z.int().positive(),
  items: z.array(z.strictObject({ sku: z.string(), quantity: z.int().positive() })).min(1),
  wait: z.enum(['durable', 'terminal']),
});
const cancellation = z.strictObject({ orderId: z.string(), cancelKey: z.string() });

export const requests: Requests = {
  read: ({ key }) => ({ method: 'GET', path: pathTo('registers', key), accept: (body) => register.parse(body).value }),
  write: ({ key, value }) => ({
    method: 'PUT',
    path: pathTo('registers', key),
    body: { value },
    accept: (body) => checkWritten(body, value),
  }),
  cas: ({ key, value }) => {
    const [expected, replacement] = z.tuple([z.json(), z.json()]).parse(value);
    return {
      method: 'POST',
      path: `${pathTo('registers', key)}/cas`,
      body: { expected, value: replacement },
      accept: (body) => checkWritten(body, replacement),
    };
  },
  'place-order': ({ value }) => {
    const { orderKey, wait, ...body } = placement.parse(value);
    return {
      method: 'POST',
      path: wait === 'terminal' ? '/orders?wait=terminal' : '/orders',
      idempotencyKey: orderKey,
      body,
    };
  },
  'read-order': ({ key }) => ({ method: 'GET', path: pathTo('orders', key) }),
  'cancel-order': ({ value }) => {
    const { orderId, cancelKey } = cancellation.parse(value);
    return { method: 'POST', path: `${pathTo('orders', orderId)}/cancel`, idempotencyKey: cancelKey };
  },
  'read-stock': ({ key }) => ({ method: 'GET', path: pathTo('stock', key) }),
};
