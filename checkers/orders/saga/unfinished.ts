/** Rule: every acknowledged order ends. Stuck orders that were not acknowledged are reported as context. */

import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { LedgerOrder, OrderLedger } from '../../../core/evidence/orders.ts';
import type { Evidence } from '../../../core/history/index.ts';
import { type Findings, operationIndexes } from '../../evidence/index.ts';
import { type OrderCall, terminalStatuses } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

export interface Unfinished {
  readonly order: LedgerOrder;
  /** The operation that acknowledged the order, if there was one. */
  readonly placement?: OrderCall;
  /** From that acknowledgement until the harness stopped waiting. */
  readonly waitedMs?: number;
}

function acknowledgedOrders(calls: readonly OrderCall[]): ReadonlyMap<string, OrderCall> {
  const acknowledged = new Map<string, OrderCall>();
  for (const call of calls) {
    if (call.f === 'place-order' && call.completion?.type === 'ok' && call.orderId !== undefined)
      acknowledged.set(call.orderId, call);
  }
  return acknowledged;
}

/**
 * Acknowledged orders that the ledger does not have. `acknowledged-loss` reports them as lost; for the saga checker, it
 * is unknown how they ended.
 */
export function unrecordedOrders(calls: readonly OrderCall[], ledger: OrderLedger): readonly string[] {
  const recorded = new Set(ledger.orders.map(({ orderId }) => orderId));
  return [...acknowledgedOrders(calls).keys()].filter((orderId) => !recorded.has(orderId));
}

export function unfinishedOrders(
  calls: readonly OrderCall[],
  ledger: OrderLedger,
  windows: RunEvidence['windows'],
): readonly Unfinished[] {
  const endedAt = windows.findLast(({ name }) => name === 'quiesce')?.to ?? 0;
  const acknowledged = acknowledgedOrders(calls);
  return ledger.orders.flatMap((order) => {
    if (terminalStatuses.has(order.status)) return [];
    const placement = acknowledged.get(order.orderId);
    if (placement?.completion === undefined) return [{ order }];
    return [{ order, placement, waitedMs: (endedAt - placement.completion.time) / 1e6 }];
  });
}

export function checkFinished(unfinished: readonly Unfinished[], findings: Findings<Clause>): void {
  for (const one of unfinished) {
    if (one.placement !== undefined) findings.violation('stuck', describeUnfinished(one), one.placement);
  }
}

export function describeUnfinished({ order, placement, waitedMs = 0 }: Unfinished): Evidence {
  const { orderId, status, ageMs, transitions } = order;
  const last = transitions.at(-1);
  const waited = waitedMs > 0 ? `, ${(waitedMs / 1000).toFixed(1)} s after it was acknowledged` : '';
  // A target that records no times gives 0.
  const age = ageMs > 0 ? `, and had been for ${(ageMs / 1000).toFixed(1)} s` : waited;
  return {
    kind: 'context',
    summary:
      `Order ${orderId} was still ${status} at the end of the run${age}${last === undefined ? '' : `; its last step was to ${last.status} at ${last.hlc}`}.` +
      (placement === undefined ? ' It was never acknowledged.' : ''),
    ...(placement === undefined ? {} : { operations: operationIndexes(placement) }),
    data: { orderId, status, ...(ageMs > 0 ? { ageMs } : {}), transitions },
  };
}
