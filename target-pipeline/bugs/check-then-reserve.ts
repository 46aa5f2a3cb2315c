import { decideInOneChange, type ReserveStock } from '../services/inventory/holding.ts';
import { initialStock, reserve, type Stock, takeUnits } from '../services/inventory/stock.ts';
import type { Bug } from './bug.ts';

/** Checks the stock in one step and takes it in another. The reference does both in one change. */
const checkThenReserve: ReserveStock = async (registers, call, options) => {
  const read = await registers.read(call.key, options);
  if (read.kind !== 'done') return read;
  const check = reserve((read.result as Stock | null) ?? initialStock(call.initial), call.request);
  if (check.kind !== 'apply' || check.answer.outcome !== 'reserved') return { kind: 'done', result: check };
  return decideInOneChange(
    registers,
    call,
    (stock) =>
      Object.hasOwn(stock.reservations, call.request.orderId)
        ? reserve(stock, call.request)
        : takeUnits(stock, call.request),
    options,
  );
};

export const checkThenReserveBug: Bug = {
  name: 'check-then-reserve',
  description: 'Stock is checked in one step and taken in another, so two orders can both get the last unit.',
  // The delay makes orders overlap. It lasts until the stock runs out, about 20 s into a run.
  nemesis: 'latency:from=inventory:to=replica:requestMs=30:jitterMs=40:durationMs=20000',
  workload: 'stock',
  settings: { time: '35' },
  caughtBy: 'saga',
  apply: (components) => ({ ...components, reserveStock: checkThenReserve }),
};
