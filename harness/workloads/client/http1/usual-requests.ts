/**
 * The HTTP interface that a system is expected to have, by workload, if its target says nothing else. See "The default
 * API" in docs/reference/target.md. `orders`, `stock` and `registers` have the interface of the reference pipeline.
 */
import type { ClientOperation } from '../index.ts';
import type { Requests } from './requests.ts';

function pathTo(collection: string, { key }: ClientOperation, action = ''): string {
  return `/${collection}/${encodeURIComponent(key ?? '')}${action}`;
}

/** A property that is missing must not pass as "nothing is there". */
function property(name: string): (body: Readonly<Record<string, unknown>>) => unknown {
  return (body) => {
    if (typeof body === 'object' && (body as object | null) !== null && name in body) return body[name];
    throw new Error(`expected { "${name}": … }`);
  };
}

/** 409 says that the system refused the operation and did nothing. */
const refusable = { statuses: { 409: 'refused' } } as const;

export const usualRequests: Readonly<Record<string, Requests>> = {
  bank: {
    transfer: ({ value }) => ({ method: 'POST', path: '/transfers', body: value, ...refusable }),
    read: () => ({ method: 'GET', path: '/accounts', accept: property('accounts') }),
  },
  set: {
    add: (operation) => ({
      method: 'POST',
      path: pathTo('sets', operation),
      body: { value: operation.value },
      ...refusable,
    }),
    read: (operation) => ({ method: 'GET', path: pathTo('sets', operation), accept: property('values') }),
  },
  counter: {
    add: (operation) => ({
      method: 'POST',
      path: pathTo('counters', operation),
      body: { value: operation.value },
      ...refusable,
    }),
    read: (operation) => ({ method: 'GET', path: pathTo('counters', operation), accept: property('value') }),
  },
  queue: {
    enqueue: (operation) => ({
      method: 'POST',
      path: pathTo('queues', operation),
      body: { value: operation.value },
      ...refusable,
    }),
    dequeue: (operation) => ({
      method: 'POST',
      path: pathTo('queues', operation, '/take'),
      accept: property('value'),
      ...refusable,
    }),
  },
  log: {
    append: (operation) => ({
      method: 'POST',
      path: pathTo('logs', operation),
      body: { value: operation.value },
      accept: property('offset'),
      ...refusable,
    }),
    poll: (operation) => ({
      method: 'GET',
      path: pathTo('logs', operation, `?from=${(operation.value as { readonly from: number }).from}`),
      accept: property('entries'),
    }),
  },
  lock: {
    acquire: (operation) => ({
      method: 'POST',
      path: pathTo('locks', operation, '/acquire'),
      accept: property('token'),
      ...refusable,
    }),
    use: (operation) => ({
      method: 'POST',
      path: pathTo('locks', operation, '/use'),
      body: { token: operation.value },
      ...refusable,
    }),
    release: (operation) => ({
      method: 'POST',
      path: pathTo('locks', operation, '/release'),
      body: { token: operation.value },
      ...refusable,
    }),
  },
  'unique-ids': { generate: () => ({ method: 'POST', path: '/ids', accept: property('id'), ...refusable }) },
};
