/** Reads an order for a customer. Seeded bugs replace this function. */
import type { OrderRecord } from '../../saga/index.ts';
import { orderKey } from '../../saga/index.ts';
import type { ChangeOutcome, Registers } from '../../store/index.ts';

/** The result is `null` if there is no such order. */
export type ReadOrder = (
  registers: Registers,
  orderId: string,
  deadlineMs: number,
) => Promise<ChangeOutcome<OrderRecord | null>>;

/** Reads from a quorum each time. So a customer who has seen a status never sees an earlier one, from any node. */
export const readFromQuorum: ReadOrder = async (registers, orderId, deadlineMs) =>
  (await registers.read(orderKey(orderId), { deadlineMs })) as ChangeOutcome<OrderRecord | null>;
