/**
 * Follow-ups: what another service does when it hears of an order, such as writing an invoice, happens once for each
 * order.
 *
 * The checker counts effects, not messages: an outbox sends twice by design, and the receiver must notice that.
 */

import { partOf, type RunEvidence } from '../../core/evidence/index.ts';
import {
  type LedgerFollowUp,
  type OrderLedger,
  type OrderStatus,
  ordersPart,
  ordersWaitingFor,
} from '../../core/evidence/orders.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, type Findings, invalidResult, resultMaker } from '../evidence/index.ts';
import { firstCallsByOrder, type OrderCall, orderCalls, reachable } from './evidence/index.ts';
import { progressOf } from './saga/progress.ts';

const question = 'Did each order get what must follow from it, such as its invoice, exactly once?';
const clauses = ['follow-up-missing', 'follow-up-twice', 'follow-up-without-cause'] as const;
type Clause = (typeof clauses)[number];

/** By order, the operation from which its follow-up comes. */
type Origins = ReadonlyMap<string, OrderCall>;

export const followUps: Checker = {
  name: 'follow-ups',
  question,
  clauses,
  applies: (evidence) => (partOf(evidence, ordersPart).ledger?.followUps?.length ?? 0) > 0,
  check: checkFollowUps,
};

function checkFollowUps(evidence: RunEvidence): CheckResult {
  const { ledger } = partOf(evidence, ordersPart);
  const kinds = ledger?.followUps ?? [];
  const examined = {
    orders: ledger?.orders.length ?? 0,
    followUps: kinds.reduce((sum, { orderIds }) => sum + orderIds.length, 0),
  };
  const result = resultMaker(question, examined);
  if (ledger === undefined || kinds.length === 0) return result('unknown', 'The final state names no follow-ups.');
  const findings = collectFindings<Clause>();
  const waiting = kinds.flatMap((kind) =>
    ordersWaitingFor(kind, ledger.orders).map((order) => ({ ...order, name: kind.name, after: kind.after })),
  );
  // A follow-up may be on its way, also if the target says that it is quiet. It is missing only after the target had
  // its time.
  const progress = progressOf(
    evidence,
    waiting.length === 0 ? ledger : { unrest: counted`${waiting.length} follow-up[s] [is|are] missing`, ...ledger },
  );
  const calls = orderCalls(evidence.history);
  const [placements, cancellations] = [
    firstCallsByOrder('place-order', calls, ledger),
    firstCallsByOrder('cancel-order', calls, ledger),
  ];
  const originsOf = (after: OrderStatus): Origins =>
    after === 'CANCELLING' || after === 'CANCELLED' ? cancellations : placements;
  for (const kind of kinds)
    checkExisting(kind, ledger, { isSettled: progress.settled, origins: originsOf(kind.after) }, findings);
  for (const { orderId, status, name, after } of progress.settled ? waiting : []) {
    findings.violation(
      'follow-up-missing',
      {
        summary: `Order ${orderId} is ${status}, but has no ${name}, and the target has stopped making progress.`,
        data: { orderId, status, name },
      },
      originsOf(after).get(orderId),
    );
  }
  if (findings.total > 0) return invalidResult(question, findings, examined);
  if (!progress.settled) return result('unknown', progress.reason);
  const unused = kinds.find(({ orderIds }) => orderIds.length === 0);
  if (unused !== undefined) return result('unknown', `No order came far enough to get its ${unused.name}.`);
  return result(
    'valid',
    `Each order that had to got its ${kinds.map(({ name }) => name).join(' and its ')}, and none got one twice.`,
  );
}

function checkExisting(
  { name, after, orderIds }: LedgerFollowUp,
  ledger: OrderLedger,
  { isSettled, origins }: { readonly isSettled: boolean; readonly origins: Origins },
  findings: Findings<Clause>,
): void {
  const statuses = new Map(ledger.orders.map(({ orderId, status }) => [orderId, status]));
  for (const [orderId, { length: count }] of Map.groupBy(orderIds, (id) => id)) {
    if (count > 1)
      findings.violation(
        'follow-up-twice',
        {
          summary: `Order ${orderId} got its ${name} ${count} times. A message can arrive twice, so its receiver must recognise it.`,
          data: { orderId, name, count },
        },
        origins.get(orderId),
      );
    const status = statuses.get(orderId);
    // While the target is busy, an order may have gone on after it was read.
    if (!isSettled || (status !== undefined && reachable(after, status))) continue;
    findings.violation('follow-up-without-cause', {
      summary: `Order ${orderId} got its ${name}, but ${status === undefined ? 'does not exist' : `is ${status} and was never ${after}`}.`,
      data: { orderId, name },
    });
  }
}
