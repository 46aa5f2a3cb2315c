import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { OrderStatus } from '../../../core/evidence/orders.ts';
import { mayMove, reachable, terminalStatuses } from './states.ts';

const statuses: readonly OrderStatus[] = [
  'PENDING',
  'RESERVED',
  'CONFIRMED',
  'CANCELLING',
  'REJECTING',
  'CANCELLED',
  'REJECTED',
];
const anyStatus = fc.constantFrom(...statuses);

describe('order states', () => {
  it('form a graph without cycles: an order never returns to a state that it left', async () => {
    await fc.assert(
      fc.property(anyStatus, anyStatus, (from, to) => from === to || !(reachable(from, to) && reachable(to, from))),
    );
  });

  it('can reach exactly what a chain of steps leads to', async () => {
    await fc.assert(
      fc.property(anyStatus, anyStatus, (from, to) => {
        const found = new Set<OrderStatus>([from]);
        for (const status of found) for (const next of statuses) if (mayMove(status, next)) found.add(next);
        expect(reachable(from, to)).toBe(found.has(to));
      }),
    );
  });

  it('are terminal when no state follows, and so is CONFIRMED, which only a cancellation can leave', () => {
    const last = statuses.filter((from) => !statuses.some((to) => mayMove(from, to)));
    expect(new Set([...last, 'CONFIRMED'])).toEqual(new Set(terminalStatuses));
  });
});
