import { expect, it } from 'vitest';
import { inOrder } from '../plan.ts';
import { schedulesOf } from './plan.ts';
import type { Race, Traced } from './race.ts';

it('holds an actor first before it takes the lock on what all share, and not at its earlier commits', () => {
  const statements = [
    ['SELECT sessions', 'none'],
    ['UPDATE sessions', 'applied'],
    ['SELECT stock', 'none'],
    ['INSERT orders', 'pending'],
    ['UPDATE stock', 'pending'],
    ['COMMIT(INSERT orders, UPDATE stock)', 'applied'],
  ];
  const requests = statements.map(([name, effect], at) => ({
    key: name,
    occurrence: 1,
    seam: { from: 'api', to: 'db', name, request: name },
    record: { effect, receivedAt: 2 * at, endedAt: 2 * at + 1 },
  })) as unknown as Traced[];
  const trace = { requests, durationMs: 0, gapMs: 0 };
  const race: Race = { journey: 'buy', actors: ['ann', 'bob'], traces: [trace, trace] };
  const firstWith = (shared: string[]) => inOrder(schedulesOf(race, undefined, shared))[0]?.name;
  expect([firstWith(['db/stock']), firstWith([])]).toEqual([
    'buy: race ann after api>db INSERT orders',
    'buy: race ann after api>db SELECT sessions',
  ]);
});
