import { expect, it } from 'vitest';
import { faultName } from './moment.ts';

const links = ['order-1->replica-1', 'order-1->replica-2', 'order-1->replica-3'];

it('names the targets of a fault while they fit into a column, and counts them beyond that', () => {
  expect(faultName({ nemesis: 'slow', targets: links.slice(0, 2) })).toBe(
    'slow on order-1->replica-1, order-1->replica-2',
  );
  expect(faultName({ nemesis: 'slow', targets: links })).toBe('slow on order-1->replica-1 and 2 more');
});

it('names a partition of many links by who was cut off', () => {
  const facts = { partition: 'order-1 alone' };
  expect(faultName({ nemesis: 'partition', targets: links, facts })).toBe('partition (order-1 alone)');
});
