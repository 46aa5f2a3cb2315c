/**
 * Rules about the states that an order records: each step is allowed, no step leaves a terminal state, and the stamps
 * increase.
 */
import type { LedgerOrder } from '../../../core/evidence/orders.ts';
import type { Findings } from '../../evidence/index.ts';
import { mayMove } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

export function checkStates(orders: readonly LedgerOrder[], findings: Findings<Clause>): void {
  for (const order of orders) {
    // Some pipelines don't record the states of an order. There is nothing to check then.
    if (order.transitions.length > 0) checkTransitions(order, findings);
  }
}

function checkTransitions(order: LedgerOrder, findings: Findings<Clause>): void {
  const { orderId, status, transitions } = order;
  const path = transitions.map((transition) => transition.status).join(' → ');
  const data = { orderId, status, transitions };
  const [first] = transitions;
  if (first !== undefined && first.status !== 'PENDING') {
    findings.violation('state-path', {
      summary: `Order ${orderId} began as ${first.status}; every order begins as PENDING (${path}).`,
      data,
    });
  }
  for (const [at, next] of transitions.entries()) {
    const previous = transitions[at - 1];
    if (previous === undefined) continue;
    if (!mayMove(previous.status, next.status)) {
      findings.violation('state-path', {
        summary: `Order ${orderId} went from ${previous.status} to ${next.status}, a step that the saga does not allow (${path}).`,
        data,
      });
    }
    if (next.hlc <= previous.hlc) {
      findings.violation('state-stamps', {
        summary: `Order ${orderId} became ${next.status} at ${next.hlc}, which is not after it became ${previous.status} at ${previous.hlc}.`,
        data,
      });
    }
  }
  const last = transitions.at(-1);
  if (last !== undefined && last.status !== status) {
    findings.violation('state-path', {
      summary: `Order ${orderId} is ${status}, but the last state it records is ${last.status} (${path}).`,
      data,
    });
  }
}
