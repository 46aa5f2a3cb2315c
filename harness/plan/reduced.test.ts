import { expect, it } from 'vitest';
import { trialsAt } from './plan.ts';
import type { SeenSeam } from './seams.ts';

const seams = (
  [
    ['api', 'db', 'SELECT', { effect: 'none', transaction: 1 }],
    ['api', 'db', 'UPDATE', { effect: 'pending', transaction: 1 }],
    ['api', 'db', 'COMMIT', { effect: 'applied', transaction: 1 }],
    ['worker', 'broker', 'deliver', { purpose: 'delivery' }],
    ['worker', 'db', 'INSERT', { effect: 'applied' }],
  ] as const
).map(([from, to, request, record], atMs) => ({
  from,
  to,
  request,
  name: request,
  record,
  atMs,
  view: {},
  callees: new Set([to]),
}));

const reducedAt = (request: string) =>
  trialsAt('order', seams as unknown as SeenSeam[], () => 1)
    .filter(({ name, tier, planned }) => tier === 'reduced' && !planned[0]?.kind.isUnaimed && name.endsWith(request))
    .map(({ failures }) => failures[0]?.failure);

it('loses each write inside a transaction, and no read', () => {
  expect([reducedAt('UPDATE'), reducedAt('SELECT')]).toEqual([['lost-request'], []]);
});

it("keeps the link down at a consumer's write, and not at any other", () => {
  expect(reducedAt('INSERT')).toContain('link-down');
  expect(reducedAt('COMMIT')).not.toContain('link-down');
});
