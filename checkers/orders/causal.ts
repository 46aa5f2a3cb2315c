/**
 * Causal order: no event or effect comes before the step that caused it, and the events of one order stay in order.
 *
 * The checker compares stamps of hybrid logical clocks. A node that acts on an event has received its stamp, and its
 * own next stamp is higher (Kulkarni and others, "Logical Physical Clocks", OPODIS 2014). The saga checker judges the
 * stamps of an order's own states.
 */

import type { RunEvidence } from '../../core/evidence/index.ts';
import { partOf } from '../../core/evidence/index.ts';
import type { LedgerOrder, OrderLedger, OrderStatus } from '../../core/evidence/orders.ts';
import { ordersPart } from '../../core/evidence/orders.ts';
import type { CheckResult } from '../../core/history/index.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, type Findings, invalidResult, resultMaker } from '../evidence/index.ts';
import { concernsOrders, reachable } from './evidence/index.ts';

const question = 'Was nothing handled before what it depends on, and did the events of each order keep their order?';
const clauses = [
  'stamped-before-its-cause',
  'event-before-its-cause',
  'event-without-its-cause',
  'state-without-event',
  'order-not-kept',
  'effect-before-its-cause',
  'state-before-its-cause',
] as const;
type Clause = (typeof clauses)[number];

/**
 * A consumer logs this when it receives an event whose stamp is not after its cause. It does not handle such an event.
 */
const eventBeforeCause = 'event.before-its-cause';

/** The state that an event announces. Events of other types are compared by their stamps only. */
const announcedStatus: Readonly<Record<string, OrderStatus>> = {
  'order-confirmed': 'CONFIRMED',
  'order-cancelled': 'CANCELLED',
};

export const causal: Checker = {
  name: 'causal',
  question,
  clauses,
  applies: (evidence) => concernsOrders(evidence) && hasStamps(partOf(evidence, ordersPart).ledger),
  check: checkCausal,
};

/** Without recorded states or events there are no stamps to compare. */
function hasStamps(ledger: OrderLedger | undefined): boolean {
  return (
    ledger === undefined || ledger.events.length > 0 || ledger.orders.some(({ transitions }) => transitions.length > 0)
  );
}

export function checkCausal(evidence: RunEvidence): CheckResult {
  const { logs } = evidence;
  const { ledger, target } = partOf(evidence, ordersPart);
  const findings = collectFindings<Clause>();
  if (ledger !== undefined && target.orders.announcesEnds === true && ledger.unrest === undefined)
    checkAnnounced(ledger, findings);
  for (const { node, line } of logs.filter(({ event }) => event === eventBeforeCause)) {
    findings.violation('stamped-before-its-cause', {
      summary: `${node} received an event whose stamp is not after the stamps that the event depends on.`,
      logLines: [{ node, line }],
    });
  }
  const examined = {
    events: ledger?.events.length ?? 0,
    eventsWithTheirCause: ledger === undefined ? 0 : checkEvents(ledger, findings),
    eventsInOrder: ledger === undefined ? 0 : checkEventOrder(ledger, findings),
    effectsWithTheirCause: ledger === undefined ? 0 : checkEffects(ledger, findings),
  };
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const pairs = examined.eventsWithTheirCause + examined.eventsInOrder + examined.effectsWithTheirCause;
  const result = resultMaker(question, examined);
  if (ledger === undefined) return result('unknown', 'The run has no final state, so there are no stamps to compare.');
  if (pairs === 0)
    return result('unknown', 'There was no event, capture or refund that could be compared with its cause.');
  return result(
    'valid',
    `All ${pairs} events and effects that could be compared came after their causes, and each order's events stayed in order.`,
  );
}

/** An event is not stamped before the order reached the state that the event announces. */
function checkEvents({ orders, events }: OrderLedger, findings: Findings<Clause>): number {
  const known = new Map(orders.map((order) => [order.orderId, order]));
  let compared = 0;
  for (const { orderId, type, hlc } of events) {
    const order = known.get(orderId);
    const status = announcedStatus[type];
    if (order === undefined || status === undefined || order.transitions.length === 0) continue;
    const cause = stampOf(order, status);
    if (cause !== undefined) {
      compared += 1;
      if (hlc < cause) {
        findings.violation('event-before-its-cause', {
          summary: `Event ${type} of order ${orderId} is stamped ${hlc}, before the order became ${status} at ${cause}.`,
          data: { orderId, type, hlc, cause, transitions: order.transitions },
        });
      }
      // The order may have reached the state just after it was read. That is no violation.
    } else if (!reachable(order.status, status)) {
      findings.violation('event-without-its-cause', {
        summary: `The log has the event ${type} of order ${orderId}, but the order is ${order.status}: it never became ${status} and cannot become so.`,
        data: { orderId, type, hlc, transitions: order.transitions },
      });
    }
  }
  return compared;
}

/** Once the pipeline is quiet, the log has an event for each state that must be announced. */
function checkAnnounced({ orders, events }: OrderLedger, findings: Findings<Clause>): void {
  const announced = new Set(events.map(({ orderId, type }) => `${type} ${orderId}`));
  for (const { orderId, status, transitions } of orders) {
    for (const [type, reached] of Object.entries(announcedStatus)) {
      if (
        announced.has(`${type} ${orderId}`) ||
        (status !== reached && !transitions.some((step) => step.status === reached))
      )
        continue;
      findings.violation('state-without-event', {
        summary: `Order ${orderId} became ${reached}, but the log has no event ${type} for it, so other services never learn of it.`,
        data: { orderId, type, status, transitions },
      });
    }
  }
}

function stampOf({ transitions }: LedgerOrder, status: OrderStatus): string | undefined {
  return transitions.find((transition) => transition.status === status)?.hlc;
}

/**
 * In the log, the events of one order follow their stamps and the order of the states they announce. Copies of an event
 * are skipped.
 */
function checkEventOrder({ events }: OrderLedger, findings: Findings<Clause>): number {
  let compared = 0;
  for (const [orderId, eventsOfOrder] of Map.groupBy(events, (event) => event.orderId)) {
    const seen = new Set<string>();
    let previous: OrderLedger['events'][number] | undefined;
    for (const event of eventsOfOrder) {
      // An order enters each state once, so a second event for the same state is a copy, whatever its stamp.
      const name = Object.hasOwn(announcedStatus, event.type) ? event.type : `${event.type} ${event.hlc}`;
      if (seen.has(name)) continue;
      seen.add(name);
      if (previous !== undefined) {
        compared += 1;
        const [from, to] = [announcedStatus[previous.type], announcedStatus[event.type]];
        const backwards = from !== undefined && to !== undefined && !reachable(from, to);
        if (event.hlc <= previous.hlc || backwards) {
          findings.violation('order-not-kept', {
            summary: `In the log, ${event.type} (${event.hlc}) of order ${orderId} stands after ${previous.type} (${previous.hlc}), but should stand before it.`,
            data: { orderId, events: eventsOfOrder },
          });
        }
      }
      previous = event;
    }
  }
  return compared;
}

/** The step that causes a payment, and the step that the order takes once it knows that the payment happened. */
const stepsAround = {
  capture: { cause: 'RESERVED', consequence: 'CONFIRMED' },
  refund: { cause: 'CANCELLING', consequence: 'CANCELLED' },
} as const satisfies Record<string, { cause: OrderStatus; consequence: OrderStatus }>;

function checkEffects({ orders, payments }: OrderLedger, findings: Findings<Clause>): number {
  const known = new Map(orders.map((order) => [order.orderId, order]));
  let compared = 0;
  for (const { orderId, records } of payments) {
    const order = known.get(orderId);
    if (order === undefined) continue;
    for (const { kind, hlc } of records) {
      if (hlc === '') continue;
      const cause = stampOf(order, stepsAround[kind].cause);
      const consequence = stampOf(order, stepsAround[kind].consequence);
      compared += Number(cause !== undefined) + Number(consequence !== undefined);
      const data = { orderId, kind, hlc, transitions: order.transitions };
      if (cause !== undefined && hlc <= cause) {
        findings.violation('effect-before-its-cause', {
          summary: `The ${kind} of order ${orderId} is stamped ${hlc}, but its cause is not earlier: the order became ${stepsAround[kind].cause} at ${cause}.`,
          data,
        });
      }
      if (consequence !== undefined && consequence <= hlc) {
        findings.violation('state-before-its-cause', {
          summary: `Order ${orderId} became ${stepsAround[kind].consequence} at ${consequence}, not after the ${kind} at ${hlc} that this step depends on.`,
          data,
        });
      }
    }
  }
  return compared;
}
