import { expect, it } from 'vitest';
import { hasRole } from '../../core/evidence/nodes-by-name.ts';
import { goldenNodes } from '../test-support/evidence.ts';
import { stormFacts, stormRun } from '../test-support/storm.ts';
import { attemptsOn } from './attempts.ts';
import { checkBoundedRetries } from './index.ts';

it('the name of a node is its role, with or without a number at the end', () => {
  expect(['order', 'order-1', 'order-12', 'order-api-1', 'orders-1'].filter((node) => hasRole(node, 'order'))).toEqual([
    'order',
    'order-1',
    'order-12',
  ]);
});

it.each([
  { path: () => '/charges', idempotencyKey: (order: string) => `urn:uuid:${order}` },
  { path: () => '/charges', idempotencyKey: (order: string) => `shop:charge:${order.slice(1)}` },
  { path: () => '/payments/v1/charges', idempotencyKey: (order: string) => order },
])(
  'operations of a target with another API are told apart by their keys, whatever the format: %o',
  ({ path, idempotencyKey }) => {
    const run = stormRun();
    const traffic = run.traffic.map((record) => ({
      ...record,
      path: path(),
      idempotencyKey: idempotencyKey(record.key ?? ''),
    }));
    const operations = (records: typeof traffic) =>
      new Set(attemptsOn(stormFacts, { traffic: records, faults: [], nodes: goldenNodes }).map((one) => one.operation));
    expect(operations(traffic).size).toBe(operations([...run.traffic] as typeof traffic).size);
    expect(checkBoundedRetries({ ...run, traffic }).verdict).toBe('valid');
  },
);
