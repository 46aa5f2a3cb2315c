/**
 * Acknowledged loss: at the end, everything that a customer was told had happened must still be so.
 *
 * This checker looks for what is *missing*. The saga checker judges whether the records that exist add up.
 */

import type { RunEvidence } from '../../core/evidence/index.ts';
import { partOf } from '../../core/evidence/index.ts';
import type { LedgerOrder } from '../../core/evidence/orders.ts';
import { ordersPart, withdrawal } from '../../core/evidence/orders.ts';
import type { CheckResult } from '../../core/history/index.ts';
import type { Checker } from '../checker.ts';
import {
  collectFindings,
  copiedKeys,
  type Findings,
  invalidResult,
  isCopy,
  numberField,
  operationIndexes,
  resultMaker,
} from '../evidence/index.ts';
import {
  callsAsAsked,
  concernsOrders,
  countOrders,
  itemsOf,
  mayHaveCancelled,
  type OrderCall,
  quantitiesBySku,
  reachable,
  showsItems,
} from './evidence/index.ts';

const question = 'Is everything that was acknowledged still there at the end?';
const clauses = ['order-lost', 'order-not-found', 'order-altered', 'status-lost'] as const;
type Clause = (typeof clauses)[number];

export const acknowledgedLoss: Checker = {
  name: 'acknowledged-loss',
  question,
  clauses,
  // The requests by which the shop withdraws an order: a withdrawn order is not lost.
  reads: (record) => record.kind === withdrawal || isCopy(record),
  applies: concernsOrders,
  check: checkAcknowledgedLoss,
};

export function checkAcknowledgedLoss(evidence: RunEvidence): CheckResult {
  const findings = collectFindings<Clause>();
  const calls = callsAsAsked(evidence).filter(({ orderId }) => orderId !== undefined);
  const callsByOrder = Map.groupBy(calls, ({ orderId }) => orderId ?? '');
  const isAcknowledged = ({ f, completion }: OrderCall): boolean => completion?.type === 'ok' && f === 'place-order';
  const withdrawn = withdrawnOrders(evidence);
  const copied = copiedKeys(evidence.traffic);
  const examined = {
    acknowledgedOrders: countOrders(calls.filter(isAcknowledged)),
    withdrawnOrders: withdrawn.size,
    acknowledgedCancellations: countOrders(
      calls.filter(({ f, status }) => f === 'cancel-order' && status !== undefined),
    ),
    statusesSeen: calls.filter(({ status }) => status !== undefined).length,
  };

  const { ledger } = partOf(evidence, ordersPart);
  const orders = ledger === undefined ? undefined : new Map(ledger.orders.map((order) => [order.orderId, order]));
  const hasItems = showsItems(ledger);
  for (const [orderId, callsOfOrder] of callsByOrder) {
    const placement = callsOfOrder.find(isAcknowledged);
    if (placement !== undefined) checkLaterReads(orderId, placement, callsOfOrder, findings);
    if (orders === undefined) continue;
    const order = orders.get(orderId);
    if (order !== undefined) {
      if (placement !== undefined) checkContents(order, placement, hasItems, findings);
      checkStatuses(
        order,
        callsOfOrder,
        withdrawn.has(orderId) || callsOfOrder.some((call) => mayHaveCancelled(call, copied)),
        findings,
      );
    } else reportMissing(orderId, placement, callsOfOrder, findings);
  }

  if (findings.total > 0) return invalidResult(question, findings, examined);
  const result = resultMaker(question, examined);
  if (orders === undefined)
    return result(
      'unknown',
      'The run has no final state, so it is unknown whether the acknowledged orders still exist.',
    );
  if (examined.acknowledgedOrders === 0) return result('unknown', 'No order was acknowledged, so none could be lost.');
  return result(
    'valid',
    `All ${examined.acknowledgedOrders} acknowledged orders and ${examined.acknowledgedCancellations} acknowledged cancellations are in the final state.`,
  );
}

function reportMissing(
  orderId: string,
  placement: OrderCall | undefined,
  calls: readonly OrderCall[],
  findings: Findings<Clause>,
): void {
  const reported = placement ?? calls.find(({ status }) => status !== undefined);
  if (reported === undefined) return;
  const evidenceOfOrder =
    placement === undefined ? `was reported as ${reported.status ?? 'existing'} (${reported.f})` : 'was acknowledged';
  findings.violation('order-lost', {
    summary: `Order ${orderId} ${evidenceOfOrder}, but is not in the final state.`,
    operations: operationIndexes(reported),
    data: { orderId, status: reported.status },
  });
}

/** A read that began after the acknowledgement must find the order. Equal times are concurrent. */
function checkLaterReads(
  orderId: string,
  placement: OrderCall,
  calls: readonly OrderCall[],
  findings: Findings<Clause>,
): void {
  const acknowledgedAt = placement.completion?.time;
  if (acknowledgedAt === undefined) return;
  for (const read of calls) {
    if (
      read.f !== 'read-order' ||
      read.completion?.error?.code !== 'not-found' ||
      read.invocation.time <= acknowledgedAt
    )
      continue;
    findings.violation('order-not-found', {
      summary: `Order ${orderId} was acknowledged, but a later read did not find it.`,
      operations: operationIndexes(placement, read),
      data: { orderId },
    });
  }
}

function checkContents(order: LedgerOrder, placement: OrderCall, hasItems: boolean, findings: Findings<Clause>): void {
  const { orderId } = order;
  const acknowledged =
    numberField(placement.completion?.value, 'amountCents') ?? numberField(placement.invocation.value, 'amountCents');
  if (acknowledged !== undefined && acknowledged !== order.amountCents) {
    findings.violation('order-altered', {
      summary: `Order ${orderId} was acknowledged for ${acknowledged} cents, but the final state has it with ${order.amountCents}.`,
      operations: operationIndexes(placement),
      data: { orderId, acknowledgedCents: acknowledged, amountCents: order.amountCents },
    });
  }
  const asked = itemsOf(placement.invocation.value);
  if (asked === undefined || !hasItems) return;
  const wanted = quantitiesBySku(asked);
  const kept = quantitiesBySku(order.items);
  if (wanted.size === kept.size && [...wanted].every(([sku, quantity]) => kept.get(sku) === quantity)) return;
  findings.violation('order-altered', {
    summary: `Order ${orderId} was acknowledged with other items than it has in the final state.`,
    operations: operationIndexes(placement),
    data: { orderId, asked, items: order.items },
  });
}

/**
 * Orders that a pipeline with eventual stock took back because it had sold the same units twice. Such an order contains
 * an oversold SKU, and the traffic shows the request that withdrew it. An attached run doesn't see that traffic, so
 * there any order with an oversold SKU may be withdrawn.
 */
function withdrawnOrders(evidence: RunEvidence): ReadonlySet<string> {
  const { traffic, attached } = evidence;
  const { ledger } = partOf(evidence, ordersPart);
  const oversold = new Set(ledger?.stock?.flatMap(({ sku, oversoldUnits = 0 }) => (oversoldUnits > 0 ? [sku] : [])));
  if (oversold.size === 0) return oversold;
  const ofOversold = new Set(
    ledger?.orders.flatMap(({ orderId, items }) => (items.some(({ sku }) => oversold.has(sku)) ? [orderId] : [])),
  );
  if (attached === true) return ofOversold;
  return new Set(
    traffic.flatMap(({ kind, key, forwardedAt }) =>
      kind === withdrawal && key !== undefined && forwardedAt !== undefined && ofOversold.has(key) ? [key] : [],
    ),
  );
}

/**
 * After a customer was told a status, the order may only move forward. It leaves CONFIRMED only if a customer or the
 * shop may have cancelled it.
 */
function checkStatuses(
  order: LedgerOrder,
  calls: readonly OrderCall[],
  mayBeCancelled: boolean,
  findings: Findings<Clause>,
): void {
  for (const call of calls) {
    if (call.status === undefined) continue;
    const wentBack = !reachable(call.status, order.status);
    const withdrawn = call.status === 'CONFIRMED' && order.status !== 'CONFIRMED' && !mayBeCancelled;
    if (!wentBack && !withdrawn) continue;
    findings.violation('status-lost', {
      summary: `Order ${order.orderId} was reported as ${call.status} (${call.f}), but is ${order.status} in the final state${wentBack ? '' : ', though no cancellation explains it'}.`,
      operations: operationIndexes(call),
      data: { orderId: order.orderId, acknowledged: call.status, status: order.status },
    });
  }
}
