/**
 * The inventory removes finished reservations by their age alone. A saga that was held up for longer then sends a
 * request that may have been carried out and forgotten. The inventory must refuse it, and so the saga never ends. Any
 * retention time is too short for some delay, so the run of this bug may as well use a short one.
 */
import { parseStamp } from '../events/hybrid-logical-clock.ts';
import type { Ticket } from '../services/inventory/stock.ts';
import type { Bug } from './bug.ts';

function timeOf(stamp: string): Ticket {
  const { wallMs, counter } = parseStamp(stamp);
  return [wallMs, counter];
}

/** Puts the time at which the step was planned in place of the ticket. */
const byTime = <Request extends { readonly cause: string }>(request: Request): Request => ({
  ...request,
  ticket: timeOf(request.cause),
});

export const forgetsByTheClock: Bug = {
  name: 'forgets-by-the-clock',
  description:
    'The inventory removes old reservations without asking whether their orders have finished, so a saga that was held up is stuck for good.',
  // Cancellations wait for their refunds, while new orders make the inventory remove old reservations.
  nemesis: 'latency:from=order:to=payment:responseMs=3500:durationMs=8000',
  workload: 'orders',
  settings: { 'target-option': 'retentionMs=2000' },
  caughtBy: 'saga',
  apply: (components) => ({
    ...components,
    reserveStock: (registers, { request, removable: { beforeHlc }, ...register }, options) =>
      components.reserveStock(
        registers,
        { ...register, request: byTime(request), removable: { beforeHlc, lowWaterMark: timeOf(beforeHlc) } },
        options,
      ),
    releaseStock: (registers, call, options) =>
      components.releaseStock(registers, { ...call, request: byTime(call.request) }, options),
  }),
};
