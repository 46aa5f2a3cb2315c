/**
 * Answers: what the shop tells a customer agrees with what the customer asked for, and with what the shop promises.
 *
 * The other order checkers judge whether the records of the shop agree with each other. They can do so and still be
 * wrong for the customer: another amount, another order, a refusal without a reason.
 */
import { partOf, type RunEvidence } from '../../../core/evidence/index.ts';
import { type LedgerOrder, type OrderPromises, ordersPart } from '../../../core/evidence/orders.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import type { Checker } from '../../checker.ts';
import {
  collectFindings,
  copiedKeys,
  type Findings,
  invalidResult,
  isCopy,
  mayHaveChangedClockRate,
  operationIndexes,
  resultMaker,
  stringField,
} from '../../evidence/index.ts';
import {
  callsAsAsked,
  concernsOrders,
  type OrderCall,
  orderCalls,
  showsItems,
  terminalStatuses,
} from '../evidence/index.ts';
import { contentsOf, differenceBetween, differenceFromAll, Placements } from './bodies.ts';
import { type Clause, clauses } from './clauses.ts';
import { checkReasons } from './reasons.ts';
import { checkRepeats } from './repeats.ts';

const question = 'Did every answer to a customer agree with what was asked for, and had every refusal a reason?';

export const answers: Checker = {
  name: 'answers',
  question,
  clauses,
  reads: isCopy,
  applies: concernsOrders,
  check: checkAnswers,
};

export function checkAnswers(evidence: RunEvidence): CheckResult {
  const { ledger, target } = partOf(evidence, ordersPart);
  const findings = collectFindings<Clause>();
  const calls = callsAsAsked(evidence);
  const answered = calls.filter(({ completion }) => completion?.type === 'ok');
  const copied = copiedKeys(evidence.traffic);
  const placements = new Placements(calls, ledger?.orders ?? [], copied);
  let compared = 0;
  // On a clock that runs faster, the shop may keep its promise and still seem to answer early.
  const promises = evidence.faults.some(mayHaveChangedClockRate)
    ? { ...target.orders, waitsForEndMs: 0 }
    : target.orders;
  for (const call of answered) compared += Number(checkAnswer(call, placements, promises, findings));
  const callsByOrder = Map.groupBy(answered, ({ orderId = '' }) => orderId);
  if (promises.prices === 'catalogue') checkPrices(ledger?.orders ?? [], callsByOrder, findings);
  const hasItems = showsItems(ledger);
  let recorded = 0;
  for (const order of ledger?.orders ?? []) {
    const asked = placements.of(order.orderId);
    const difference = differenceFromAll(asked, hasItems ? order : { amountCents: order.amountCents });
    recorded += Number(asked.length > 0);
    // An order that was acknowledged with other contents is the business of `acknowledged-loss`.
    if (difference === undefined || asked.some(({ completion }) => completion?.type === 'ok')) continue;
    findings.violation('recorded-otherwise', {
      summary: `Order ${order.orderId} has ${difference}, and no customer asked for that.`,
      operations: operationIndexes(...asked),
      data: { orderId: order.orderId, amountCents: order.amountCents, items: order.items },
    });
  }
  // With their amounts: a shop that sets the prices may still be sent them, and then sees another body.
  const repeatedKeys = checkRepeats(orderCalls(evidence.history), ledger?.orders ?? [], findings);
  const endedAt = evidence.windows.reduce((latest, { to }) => Math.max(latest, to), 0);
  const reasons =
    ledger === undefined || evidence.attached === true
      ? {}
      : checkReasons(ledger, callsByOrder, placements, { orders: target.orders, endedAt }, findings);
  const examined = {
    answers: answered.length,
    comparedAnswers: compared,
    comparedOrders: recorded,
    repeatedKeys,
    ...reasons,
  };
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const result = resultMaker(question, examined);
  if (compared === 0) return result('unknown', 'No answer could be compared with what a customer had asked for.');
  return result('valid', `All ${compared} answers that could be compared say what customers had asked for.`);
}

/** Whatever price the shop has set, every answer must show the one that it has recorded. */
function checkPrices(
  orders: readonly LedgerOrder[],
  callsByOrder: ReadonlyMap<string, readonly OrderCall[]>,
  findings: Findings<Clause>,
): void {
  for (const { orderId, amountCents } of orders)
    for (const call of callsByOrder.get(orderId) ?? [])
      checkContents(call, differenceBetween({ amountCents }, contentsOf(call.completion?.value)), findings);
}

/** Returns whether there was something to compare. */
function checkAnswer(
  call: OrderCall,
  placements: Placements,
  promises: OrderPromises,
  findings: Findings<Clause>,
): boolean {
  const { f, invocation, completion } = call;
  const value = completion?.value;
  if (f === 'place-order') {
    checkWait(call, promises, findings);
    return checkContents(call, differenceBetween(contentsOf(invocation.value), contentsOf(value)), findings);
  }
  const [asked, found] =
    f === 'read-stock'
      ? [invocation.key, stringField(value, 'sku')]
      : [stringField(invocation.value, 'orderId') ?? invocation.key, stringField(value, 'orderId')];
  if (asked !== undefined && found !== undefined && asked !== found) {
    findings.violation('other-object', {
      summary: `A customer asked about ${asked} (${f}), and the answer was about ${found}.`,
      operations: operationIndexes(call),
      data: { f, asked, found },
    });
    return true;
  }
  if (f === 'read-stock') return asked !== undefined && found !== undefined;
  if (f === 'cancel-order') checkCancelled(call, findings);
  const placed = asked === undefined ? [] : placements.of(asked);
  return placed.length > 0 && checkContents(call, differenceFromAll(placed, contentsOf(value)), findings);
}

function checkContents(call: OrderCall, difference: string | undefined, findings: Findings<Clause>): boolean {
  if (difference !== undefined) {
    const { f, orderId, invocation, completion } = call;
    findings.violation('answer-altered', {
      summary: `A customer was told that order ${orderId ?? invocation.key} has ${difference} (${f}).`,
      operations: operationIndexes(call),
      data: { orderId, answer: completion?.value },
    });
  }
  return true;
}

function checkCancelled(call: OrderCall, findings: Findings<Clause>): void {
  const { orderId, status } = call;
  if (status === undefined || status === 'CANCELLING' || status === 'CANCELLED') return;
  findings.violation('cancel-ignored', {
    summary: `Cancelling order ${orderId} was acknowledged, but the answer shows it as ${status}.`,
    operations: operationIndexes(call),
    data: { orderId, status },
  });
}

function checkWait(call: OrderCall, { waitsForEndMs }: OrderPromises, findings: Findings<Clause>): void {
  const { invocation, completion, status, orderId } = call;
  if (waitsForEndMs === undefined || stringField(invocation.value, 'wait') !== 'terminal') return;
  if (completion === undefined || status === undefined || terminalStatuses.has(status)) return;
  const tookMs = (completion.time - invocation.time) / 1e6;
  if (tookMs >= waitsForEndMs) return;
  findings.violation('answered-too-early', {
    summary:
      `Order ${orderId} was placed to wait for its end. It was answered as ${status} after ${Math.round(tookMs)} ms, ` +
      `though the shop waits for at least ${waitsForEndMs} ms.`,
    operations: operationIndexes(call),
    data: { orderId, status, tookMs, waitsForEndMs },
  });
}
