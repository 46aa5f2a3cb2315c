/** Finds rows and calls that are missing after a failure, against what the customer was told. */

import type { ToldStep } from '../../../core/evidence/steps.ts';
import { type Effect, isNewRecord, isOutside, isWaiting, namesRefusal, stepInWords, tablesOf } from '../model/index.ts';
import { briefly } from './brief.ts';
import { compensationIn } from './compensation.ts';
import type { FailureFacts, Found } from './facts.ts';
import { hostOf } from './money.ts';
import { tornIn } from './path.ts';
import { differenceIn, lacking, listed, worstFirst } from './summary.ts';

function unsent(absent: readonly Effect[], effects: readonly Effect[]): string {
  const countIn = (all: readonly Effect[], table: string): number => all.filter((one) => one.table === table).length;
  const untouched = tablesOf(absent).filter((table) => countIn(effects, table) === 0);
  const others = tablesOf(absent)
    .filter((table) => !untouched.includes(table))
    .map((table) => `${table} got only ${countIn(effects, table)} of ${countIn([...effects, ...absent], table)}`);
  return [...(untouched.length > 0 ? [`nothing was sent to ${listed(untouched)}`] : []), ...others].join(', and ');
}

export function lostRows(facts: FailureFacts): Found {
  const all = lacking(facts);
  // In a crowd, a row without an owner may be the missing one. It must not head the finding of a certain loss.
  const certain = all.filter(({ table }) => !facts.crowd?.ownerless?.includes(`fewer ${table}`));
  const absent = certain.length > 0 ? certain : all;
  const [worst] = worstFirst(absent);
  if (facts.told !== 'success' || worst === undefined) return undefined;
  const what = isOutside(worst)
    ? unsent(worstFirst(absent.filter(isOutside)), facts.effects)
    : differenceIn({ missing: absent, extra: [] });
  const summary = facts.failedCheck ?? `the customer saw success, but ${what}`;
  // The work was stored, and a worker has dropped it.
  const hasJob = facts.extra.some((one) => isWaiting(one) || (isNewRecord(one) && facts.polled?.includes(one.table)));
  return { summary, effects: absent, mayCompensate: compensationIn(facts), ...(hasJob && { fix: 'lease' }) };
}

/** These statuses ask the customer to come again. GraphQL has no statuses, so there the name of the result tells. */
export const isRefusal = ({ outcome, status = 0, result = '' }: ToldStep): boolean =>
  (outcome === 'refused' && ![408, 409, 429].includes(status)) || namesRefusal(result);

export function refusedButDone({ oddStep, steps, sinceOddStep, unfamiliar, failedCalls = [] }: FailureFacts): Found {
  const calls = sinceOddStep.filter(({ kind, table }) => kind === 'call' && failedCalls.includes(table));
  // A journey that goes on may have tried again.
  const isLast = oddStep !== undefined && stepInWords(oddStep) === steps.at(-1);
  if (!isLast || !isRefusal(oddStep) || calls.length === 0) return undefined;
  return {
    summary: `${listed(tablesOf(calls))} took effect, but the customer was refused: ${steps.at(-1)}`,
    effects: calls,
    // A mail that tells of the refusal takes no charge back.
    mayCompensate: unfamiliar.filter(({ table }) => calls.some((call) => hostOf(call.table) === hostOf(table))),
  };
}

export function tornTransaction(facts: FailureFacts): Found {
  const torn = facts.missing.length + facts.extra.length > 0 && tornIn(facts.path, facts.effects);
  if (!torn) return undefined;
  const there = briefly([torn.there], []).join();
  const absent = briefly([torn.absent], []).join();
  const summary = `${there} is there without ${absent}, which one transaction writes with it`;
  return { summary, mayCompensate: compensationIn(facts) };
}
