/** The states of an order form a directed graph without cycles. */
import type { OrderStatus } from '../../../core/evidence/orders.ts';

/** `PENDING → REJECTED` can skip `REJECTING`: nothing was reserved yet, so there is nothing to undo. */
const successors: Readonly<Record<OrderStatus, readonly OrderStatus[]>> = {
  PENDING: ['RESERVED', 'REJECTING', 'CANCELLING', 'REJECTED'],
  RESERVED: ['CONFIRMED', 'REJECTING', 'CANCELLING'],
  CONFIRMED: ['CANCELLING'],
  CANCELLING: ['CANCELLED'],
  REJECTING: ['REJECTED'],
  CANCELLED: [],
  REJECTED: [],
};

/** In these states the saga has no step left to do. */
export const terminalStatuses: ReadonlySet<OrderStatus> = new Set<OrderStatus>(['CONFIRMED', 'CANCELLED', 'REJECTED']);

/** Is `to` a next state of `from`? A state is not its own successor. */
export function mayMove(from: OrderStatus, to: OrderStatus): boolean {
  return successors[from].includes(to);
}

/** Can an order that was in state `from` be in state `to` later, after any number of steps? */
export function reachable(from: OrderStatus, to: OrderStatus): boolean {
  return from === to || successors[from].some((next) => reachable(next, to));
}
