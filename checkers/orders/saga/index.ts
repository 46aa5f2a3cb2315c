/**
 * Saga: an order is either completely done or completely undone, even if some of its steps failed (Garcia-Molina and
 * Salem, "Sagas", SIGMOD 1987).
 *
 * The checker reads the final state, after faults are healed and the pipeline is quiet, and the responses that
 * customers got during the run. A placement with outcome `info` may or may not have made an order. If the final state
 * has one, the same rules apply to it.
 */

import type { RunEvidence } from '../../../core/evidence/index.ts';
import { partOf } from '../../../core/evidence/index.ts';
import type { OrderLedger } from '../../../core/evidence/orders.ts';
import { ordersPart } from '../../../core/evidence/orders.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import { counted } from '../../../core/util/counted.ts';
import type { Checker } from '../../checker.ts';
import { collectFindings, invalidResult, isCopy, resultMaker } from '../../evidence/index.ts';
import { concernsOrders, orderCalls } from '../evidence/index.ts';
import { checkAnswers } from './answers.ts';
import { checkCauses } from './causes.ts';
import { type Clause, clauses } from './clauses.ts';
import { checkMoney } from './money.ts';
import { progressOf } from './progress.ts';
import { checkStates } from './states.ts';
import { checkStock } from './stock.ts';
import { checkStockReads } from './stock-reads.ts';
import { checkFinished, describeUnfinished, unfinishedOrders, unrecordedOrders } from './unfinished.ts';

const question = 'Is every order all done or all undone, with money and stock to match?';

export const saga: Checker = {
  name: 'saga',
  question,
  clauses,
  reads: isCopy,
  applies: concernsOrders,
  check: checkSaga,
};

export function checkSaga(evidence: RunEvidence): CheckResult {
  const { ledger, target } = partOf(evidence, ordersPart);
  const showsMoney = target.orders.paymentRecords !== false;
  const findings = collectFindings<Clause>();
  const calls = orderCalls(evidence.history);
  const answers = checkAnswers(calls, evidence.traffic, ledger, findings);
  const stockReads = checkStockReads(calls, evidence, ledger, findings);
  const progress = ledger === undefined ? undefined : progressOf(evidence, ledger);
  const unfinished = ledger === undefined ? [] : unfinishedOrders(calls, ledger, evidence.windows);
  if (ledger !== undefined && progress !== undefined) {
    if (progress.settled) checkFinished(unfinished, findings);
    if (showsMoney) checkMoney(ledger, progress, findings);
    checkStock(ledger, progress, findings);
    checkStates(ledger.orders, findings);
    checkCauses(ledger, findings);
  }
  const countOf = (status: string): number => ledger?.orders.filter((order) => order.status === status).length ?? 0;
  const examined = {
    orders: ledger?.orders.length ?? 0,
    ...answers,
    stockReads,
    confirmed: countOf('CONFIRMED'),
    cancelled: countOf('CANCELLED'),
    rejected: countOf('REJECTED'),
    paymentRecords: ledger?.payments.reduce((sum, { records }) => sum + records.length, 0) ?? 0,
    skus: ledger?.stock?.length ?? 0,
    ...oversoldIn(ledger),
    unfinished: unfinished.length,
  };
  const context = unfinished
    .filter(({ placement }) => placement === undefined || progress?.settled === false)
    .slice(0, 20)
    .map(describeUnfinished);
  if (findings.total > 0) return invalidResult(question, findings, examined, context);
  const result = resultMaker(question, examined, context);
  if (ledger === undefined)
    return result('unknown', 'The run has no final state, so it is unknown how the orders ended.');
  if (progress?.settled === false) return result('unknown', progress.reason);
  const unrecorded = unrecordedOrders(calls, ledger);
  if (unrecorded.length > 0) {
    const example = unrecorded[0] ?? '';
    return result(
      'unknown',
      counted`The ledger does not have ${unrecorded.length} acknowledged order[s], [|for example ]${example}, so it is unknown how [it|they] ended.`,
    );
  }
  if (answers.acknowledgedOrders === 0)
    return result('unknown', 'No order was acknowledged, so no saga was exercised.');
  return result(
    'valid',
    `All ${answers.acknowledgedOrders} acknowledged orders have ended (${examined.confirmed} confirmed, ${examined.cancelled} cancelled, ` +
      `${examined.rejected} rejected in the ledger)${agreementOf(ledger, showsMoney)}.`,
  );
}

function agreementOf({ stock }: OrderLedger, showsMoney: boolean): string {
  if (!showsMoney) return `${stock === undefined ? '' : ', and stock agrees with them'}; money was not judged`;
  return `, and ${stock === undefined ? 'money agrees' : 'money and stock agree'} with them`;
}

/** Reported only for eventual stock. Otherwise, overselling is a violation. */
function oversoldIn(ledger: OrderLedger | undefined): Readonly<Record<string, number>> {
  const units =
    ledger?.stock?.flatMap(({ oversoldUnits }) => (oversoldUnits === undefined ? [] : [oversoldUnits])) ?? [];
  return units.length === 0 ? {} : { oversoldUnits: units.reduce((sum, one) => sum + one, 0) };
}
