/**
 * Rules about the records in the ledger:
 * - a step leaves at most one record, and a key (of a step or of a placement) makes at most one record;
 * - every record has a request that can have made it: one that was delivered and not definitely refused;
 * - a confirmed order was captured once, and an order that was captured and then cancelled was refunded once;
 * - a failed placement keeps no money.
 */

import type { TrafficRecord } from '../../../core/evidence/index.ts';
import type { LedgerOrder, OrderLedger } from '../../../core/evidence/orders.ts';
import { type Findings, mayHaveRun, operationIndexes } from '../../evidence/index.ts';
import { type EffectCall, firstCallsByOrder, type OrderCall, stepName, terminalStatuses } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';
import type { OrderPayment, RecordIndex } from './record-index.ts';

export type CallsByStep = ReadonlyMap<string, readonly EffectCall[]>;

export function checkRecords(
  ledger: OrderLedger,
  recordIndex: RecordIndex,
  callsByStep: CallsByStep,
  calls: readonly OrderCall[],
  findings: Findings<Clause>,
): void {
  const origins = {
    capture: firstCallsByOrder('place-order', calls, ledger),
    refund: firstCallsByOrder('cancel-order', calls, ledger),
  };
  for (const payments of recordIndex.paymentsByStep.values()) checkOneRecord(payments, callsByStep, origins, findings);
  for (const [key, payments] of recordIndex.paymentsByKey) checkOneUseOfKey(key, payments, findings);
  checkReservations(ledger, recordIndex, callsByStep, findings);
}

/** An order that names a SKU on two lines may have a reservation for each. */
function checkReservations(
  ledger: OrderLedger,
  recordIndex: RecordIndex,
  callsByStep: CallsByStep,
  findings: Findings<Clause>,
): void {
  const orders = new Map(ledger.orders.map((order) => [order.orderId, order]));
  for (const [step, reservations] of recordIndex.reservationsByStep) {
    const [first] = reservations;
    if (first === undefined || reservations.length === 1) continue;
    const { orderId, sku } = first;
    const lines = orders.get(orderId)?.items.filter((item) => item.sku === sku).length ?? 1;
    if (reservations.length <= lines) continue;
    findings.violation('effect-twice', {
      summary: `${sku} was reserved ${reservations.length} times for order ${orderId}.`,
      traffic: idsOf(callsByStep.get(step) ?? []),
      data: { orderId, sku, reservations },
    });
  }
}

function checkOneRecord(
  payments: readonly OrderPayment[],
  callsByStep: CallsByStep,
  origins: Readonly<Record<OrderPayment['kind'], ReadonlyMap<string, OrderCall>>>,
  findings: Findings<Clause>,
): void {
  const [first] = payments;
  if (first === undefined || payments.length === 1) return;
  const { orderId, kind } = first;
  const traffic = idsOf(callsByStep.get(stepName(orderId, kind)) ?? []);
  // Requests that name their order only in their body can't be found. Then the beginning of the customer's operation
  // tells when it happened: its end comes after the retry, when the fault may be over.
  const invocation = traffic.length === 0 ? origins[kind].get(orderId)?.invocation : undefined;
  const origin = invocation === undefined ? undefined : { invocation };
  findings.violation(
    'effect-twice',
    {
      summary: `The ${kind} of order ${orderId} happened ${payments.length} times: ${[...new Set(payments.map(inWords))].join(', ')}.`,
      traffic,
      data: { orderId, step: kind, records: payments },
    },
    origin,
  );
}

function inWords({ amountCents, idempotencyKey }: OrderPayment): string {
  return `${amountCents} cents ${idempotencyKey === '' ? 'without an idempotency key' : `under key ${idempotencyKey}`}`;
}

function checkOneUseOfKey(key: string, payments: readonly OrderPayment[], findings: Findings<Clause>): void {
  const steps = new Set(payments.map(({ orderId, kind }) => stepName(orderId, kind)));
  // Two records of one step are reported by `checkOneRecord`.
  if (steps.size <= 1) return;
  findings.violation('key-shared', {
    summary: `Key ${key} was used for ${steps.size} different steps: ${[...steps].join(', ')}.`,
    data: { idempotencyKey: key, records: payments },
  });
}

/**
 * Looks for records that no request can have made. It skips a service when the traffic has no request to it at all: the
 * requests then took a path that was not observed. It also skips requests that name no known order, because they can't
 * be matched to a record.
 */
export function checkCauses(
  { orders }: OrderLedger,
  recordIndex: RecordIndex,
  callsByStep: CallsByStep,
  findings: Findings<Clause>,
): void {
  const known = new Set(orders.map(({ orderId }) => orderId));
  const observedSteps = new Set(
    [...callsByStep.values()].flatMap((calls) =>
      calls.flatMap(({ orderId, step }) =>
        orderId !== undefined && step !== undefined && known.has(orderId) ? [step] : [],
      ),
    ),
  );
  const paymentsObserved = observedSteps.has('capture') || observedSteps.has('refund');
  const reservationsObserved = [...observedSteps].some((step) => step.startsWith('reserve-'));
  const check = (step: string, recordName: string, data: Readonly<Record<string, unknown>>): void => {
    const calls = callsByStep.get(step) ?? [];
    if (calls.some(({ record }) => mayHaveRun(record))) return;
    findings.violation('effect-without-call', {
      summary: `${recordName} is in the ledger, but ${calls.length === 0 ? 'no request asked for it' : `all ${calls.length} requests for it were refused or never delivered`}.`,
      traffic: idsOf(calls),
      data,
    });
  };
  if (paymentsObserved) {
    for (const [step, payments] of recordIndex.paymentsByStep) {
      for (const { orderId, kind } of payments.slice(0, 1))
        check(step, `A ${kind} of order ${orderId}`, { orderId, step: kind, records: payments });
    }
  }
  if (reservationsObserved) {
    for (const [step, reservations] of recordIndex.reservationsByStep) {
      // Skip released reservations: a release that comes first leaves a record that blocks a late reserve, so nothing
      // need have been reserved.
      const held = reservations.find(({ state }) => state !== 'released');
      if (held !== undefined) check(step, `A reservation of ${held.sku} for order ${held.orderId}`, { ...held });
    }
  }
}

export function checkPaid(
  ledger: OrderLedger,
  recordIndex: RecordIndex,
  calls: readonly OrderCall[],
  findings: Findings<Clause>,
): void {
  const reportedConfirmed = new Set(
    calls.flatMap(({ orderId, status }) => (orderId !== undefined && status === 'CONFIRMED' ? [orderId] : [])),
  );
  const countOf = (orderId: string, kind: OrderPayment['kind']): number =>
    recordIndex.paymentsByStep.get(stepName(orderId, kind))?.length ?? 0;
  for (const order of ledger.orders) {
    const { orderId, status, transitions } = order;
    // An order that costs nothing needs neither a capture nor a refund.
    if (order.amountCents === 0) continue;
    const confirmed =
      reportedConfirmed.has(orderId) || transitions.some((transition) => transition.status === 'CONFIRMED');
    if (confirmed && countOf(orderId, 'capture') === 0) reportMissing(order, 'capture', 'was confirmed', findings);
    if (status === 'CANCELLED' && countOf(orderId, 'capture') > 0 && countOf(orderId, 'refund') === 0) {
      reportMissing(order, 'refund', 'was captured and then cancelled', findings);
    }
  }
}

export function checkPlacements(
  ledger: OrderLedger,
  recordIndex: RecordIndex,
  calls: readonly OrderCall[],
  copied: ReadonlySet<string>,
  findings: Findings<Clause>,
): void {
  const placements = Map.groupBy(
    calls.filter(({ f, idempotencyKey }) => f === 'place-order' && idempotencyKey !== undefined),
    ({ idempotencyKey }) => idempotencyKey ?? '',
  );
  checkPlacedOnce(ledger, placements, findings);
  checkFailedPlacements(ledger, recordIndex, placements, copied, findings);
}

function checkPlacedOnce(
  { orders }: OrderLedger,
  placements: ReadonlyMap<string, readonly OrderCall[]>,
  findings: Findings<Clause>,
): void {
  for (const [key, sameKey] of Map.groupBy(orders, ({ idempotencyKey }) => idempotencyKey)) {
    const calls = placements.get(key);
    if (calls === undefined || sameKey.length === 1) continue;
    const orderIds = sameKey.map(({ orderId }) => orderId);
    findings.violation('effect-twice', {
      summary: `Placing an order once under key ${key} created ${orderIds.length} orders: ${orderIds.join(', ')}.`,
      operations: operationIndexes(...calls),
      data: { idempotencyKey: key, orderIds },
    });
  }
}

function reportMissing(
  { orderId, status, transitions }: LedgerOrder,
  step: string,
  reason: string,
  findings: Findings<Clause>,
): void {
  findings.violation('effect-missing', {
    summary: `Order ${orderId} ${reason}, but the ledger has no ${step} for it.`,
    data: { orderId, step, status, transitions },
  });
}

/**
 * A placement failed only if all its attempts failed. Any other attempt, or a copy that a fault delivered, may have
 * made the order.
 */
function checkFailedPlacements(
  ledger: OrderLedger,
  recordIndex: RecordIndex,
  placements: ReadonlyMap<string, readonly OrderCall[]>,
  copied: ReadonlySet<string>,
  findings: Findings<Clause>,
): void {
  const orderByKey = new Map(ledger.orders.map((order) => [order.idempotencyKey, order]));
  for (const [key, sameKey] of placements) {
    const order = orderByKey.get(key);
    // The refund may still come while the order is being undone.
    if (
      order === undefined ||
      !terminalStatuses.has(order.status) ||
      copied.has(key) ||
      sameKey.some(({ completion }) => completion?.type !== 'fail')
    )
      continue;
    const sumOf = (kind: OrderPayment['kind']): number =>
      (recordIndex.paymentsByStep.get(stepName(order.orderId, kind)) ?? []).reduce(
        (sum, { amountCents }) => sum + amountCents,
        0,
      );
    const keptCents = sumOf('capture') - sumOf('refund');
    if (keptCents === 0) continue;
    findings.violation('failed-yet-charged', {
      summary: `Placing order ${order.orderId} failed, but ${keptCents} cents of it were kept.`,
      operations: operationIndexes(...sameKey),
      data: { orderId: order.orderId, keptCents, status: order.status },
    });
  }
}

const shownCalls = 20;

function idsOf(calls: readonly EffectCall[]): readonly TrafficRecord['id'][] {
  return calls.slice(0, shownCalls).map(({ record }) => record.id);
}
