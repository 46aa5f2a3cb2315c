/**
 * Rules about responses to customers, compared with real time and with the final state:
 * - a failed placement left no order, and a failed cancellation cancelled none;
 * - reads of one order never go backwards, and show only states that the order itself recorded.
 */

import type { TrafficRecord } from '../../../core/evidence/index.ts';
import type { LedgerOrder, OrderLedger, OrderStatus } from '../../../core/evidence/orders.ts';
import { copiedKeys, type Findings, operationIndexes } from '../../evidence/index.ts';
import { countOrders, mayHaveCancelled, type OrderCall, reachable, stockMayBeEventual } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

export interface AnswersExamined {
  readonly acknowledgedOrders: number;
  readonly failedPlacements: number;
  readonly statusesSeen: number;
}

export function checkAnswers(
  calls: readonly OrderCall[],
  traffic: readonly TrafficRecord[],
  ledger: OrderLedger | undefined,
  findings: Findings<Clause>,
): AnswersExamined {
  const placements = calls.filter(({ f }) => f === 'place-order');
  const reportedStates = calls.flatMap(reportedStateOf);
  checkNeverBackwards(reportedStates, findings);
  if (ledger !== undefined) {
    const copied = copiedKeys(traffic);
    checkFailedPlacements(placements, copied, ledger, findings);
    if (!stockMayBeEventual(ledger)) checkFailedCancellations(calls, copied, ledger, findings);
    checkRecorded(reportedStates, ledger, findings);
  }
  return {
    acknowledgedOrders: countOrders(placements.filter(({ completion }) => completion?.type === 'ok')),
    failedPlacements: placements.filter(({ completion }) => completion?.type === 'fail').length,
    statusesSeen: reportedStates.length,
  };
}

/**
 * Error codes of a placement that leaves a rejected order in the ledger. Such an order has no effect once it is undone.
 */
const refusesByRejecting: ReadonlySet<string> = new Set(['insufficient-stock', 'payment-declined']);

/**
 * A failed placement may have an order only if another attempt with the same key, or a copy that a fault delivered, may
 * have made it.
 */
function checkFailedPlacements(
  placements: readonly OrderCall[],
  copied: ReadonlySet<string>,
  ledger: OrderLedger,
  findings: Findings<Clause>,
): void {
  const orderByKey = new Map(ledger.orders.map((order) => [order.idempotencyKey, order]));
  const byKey = Map.groupBy(placements, ({ idempotencyKey }) => idempotencyKey);
  for (const [key, sameKey] of byKey) {
    const order = key === undefined ? undefined : orderByKey.get(key);
    if (key === undefined || order === undefined || copied.has(key) || sameKey.some((call) => mayHaveMade(call, order)))
      continue;
    findings.violation('failed-yet-happened', {
      summary: `Placing order ${order.orderId} was recorded as failed (${sameKey[0]?.completion?.error?.code ?? 'no code'}), but it exists and is ${order.status}.`,
      operations: operationIndexes(...sameKey),
      data: { orderId: order.orderId, status: order.status, idempotencyKey: order.idempotencyKey },
    });
  }
}

function mayHaveMade({ completion }: OrderCall, order: LedgerOrder): boolean {
  if (completion?.type !== 'fail') return true;
  const isRejected = order.status === 'REJECTED' || order.status === 'REJECTING';
  return isRejected && refusesByRejecting.has(completion.error?.code ?? '');
}

/**
 * A confirmed order is cancelled only by a cancellation, or by the shop when it was oversold. A `not-cancellable` error
 * is no contradiction: the order may already have been cancelled.
 */
function checkFailedCancellations(
  calls: readonly OrderCall[],
  copied: ReadonlySet<string>,
  ledger: OrderLedger,
  findings: Findings<Clause>,
): void {
  const byOrder = Map.groupBy(
    calls.filter(({ f }) => f === 'cancel-order'),
    ({ orderId }) => orderId,
  );
  for (const { orderId, status, transitions } of ledger.orders) {
    const callsOfOrder = byOrder.get(orderId);
    const isCancelled = status === 'CANCELLING' || status === 'CANCELLED';
    if (
      callsOfOrder === undefined ||
      !isCancelled ||
      !transitions.some((transition) => transition.status === 'CONFIRMED')
    )
      continue;
    if (
      callsOfOrder.some((call) => mayHaveCancelled(call, copied) || call.completion?.error?.code === 'not-cancellable')
    )
      continue;
    findings.violation('failed-yet-happened', {
      summary: `Cancelling order ${orderId} was recorded as failed (${callsOfOrder[0]?.completion?.error?.code ?? 'no code'}), but it is ${status}.`,
      operations: operationIndexes(...callsOfOrder),
      data: { orderId, status, transitions },
    });
  }
}

/** The customer was told this state. It was true at some time between the invocation and the completion. */
interface ReportedState {
  readonly call: OrderCall;
  readonly orderId: string;
  readonly status: OrderStatus;
  readonly beganAt: number;
  readonly endedAt: number;
  /**
   * Did the order have this state *during* the operation? Only a read proves that: a placement may get its first
   * response again.
   */
  readonly fresh: boolean;
}

function reportedStateOf(call: OrderCall): readonly ReportedState[] {
  const { orderId, status, invocation, completion, f } = call;
  if (orderId === undefined || status === undefined || completion === undefined) return [];
  return [{ call, orderId, status, beganAt: invocation.time, endedAt: completion.time, fresh: f === 'read-order' }];
}

/**
 * If a response told a customer a state of the order before a read began, the read must return that state or one that
 * can follow it. Equal times are concurrent.
 */
function checkNeverBackwards(reportedStates: readonly ReportedState[], findings: Findings<Clause>): void {
  for (const [orderId, callsOfOrder] of Map.groupBy(reportedStates, (sighting) => sighting.orderId)) {
    const byEnd = [...callsOfOrder].sort((a, b) => a.endedAt - b.endedAt);
    const reads = callsOfOrder.filter(({ fresh }) => fresh).sort((a, b) => a.beganAt - b.beganAt);
    const seen = new Map<OrderStatus, ReportedState>();
    let ended = 0;
    for (const read of reads) {
      for (let next = byEnd[ended]; next !== undefined && next.endedAt < read.beganAt; next = byEnd[ended]) {
        if (!seen.has(next.status)) seen.set(next.status, next);
        ended += 1;
      }
      const later = [...seen.values()].find(({ status }) => !reachable(status, read.status));
      if (later === undefined) continue;
      findings.violation('read-went-backwards', {
        summary: `Order ${orderId} was read as ${read.status} after it had been ${later.status}, and there is no way back from there.`,
        operations: operationIndexes(later.call, read.call),
        data: { orderId, seen: later.status, read: read.status },
      });
    }
  }
}

/** If the order did not record a state that a customer saw, a write overwrote that state. */
function checkRecorded(
  reportedStates: readonly ReportedState[],
  ledger: OrderLedger,
  findings: Findings<Clause>,
): void {
  const recorded = new Map(
    ledger.orders.map(({ orderId, transitions }) => [orderId, new Set(transitions.map(({ status }) => status))]),
  );
  for (const { orderId, status, call } of reportedStates) {
    const recordedStates = recorded.get(orderId);
    if (recordedStates === undefined || recordedStates.size === 0 || recordedStates.has(status)) continue;
    findings.violation('seen-but-never-recorded', {
      summary: `A customer saw order ${orderId} as ${status}, but the order did not record that state (${[...recordedStates].join(' → ')}): it was overwritten.`,
      operations: operationIndexes(call),
      data: { orderId, seen: status, recorded: [...recordedStates] },
    });
  }
}
