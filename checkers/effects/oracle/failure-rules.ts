/**
 * What the rules look for after a failure. The promise: each effect happens once, or not at all and the customer wasn't
 * told otherwise.
 */

import { isRead, type ToldStep } from '../../../core/evidence/steps.ts';
import {
  asShown,
  countOf,
  type Effect,
  isNewRecord,
  isOutside,
  isWaiting,
  lineOf,
  minus,
  namesRefusal,
  stepInWords,
  tablesOf,
  testFailed,
} from '../model/index.ts';
import { briefLineOf, briefly } from './brief.ts';
import { compensationIn, isSecondCopy, mayBeCode } from './compensation.ts';
import { type FailureFacts, type Found, type Violation, withCheck } from './facts.ts';
import { isMovement } from './money-rows.ts';
import { overshootsOf } from './overshoot.ts';
import { isOnTheWayTo, tornIn } from './path.ts';
import { hostOf } from './payments.ts';
import { differenceIn, isMoney, lacking, listed, times, worstFirst } from './summary.ts';

export const doubledRows = (facts: FailureFacts): readonly Violation[] =>
  worstFirst(facts.doubled).map((row) => {
    const [count, usual] = facts.timesOf(row);
    // Rows that look equal here may differ in a masked column, so none of them need be there three times.
    const summary =
      usual === 1
        ? `${briefLineOf(row)} is there ${times(count)} instead of once`
        : `there are ${count} like ${briefLineOf(row)} instead of ${usual}`;
    const how = facts.usualCount(row) === 0 ? ', under keys with different numbers' : '';
    return { summary: withCheck(facts, summary + how), effects: [row], isFinal: true };
  });

/** After a repeated insert, the later updates may reach only one of the two rows. A sweeper may remove the other. */
export function unfinishedCopies({ told, effects, missing, extra, path }: FailureFacts): Found {
  if (told !== 'success') return undefined;
  const usual = minus(effects, extra);
  const further = extra.filter(
    (row) => row.kind === 'rows' && isNewRecord(row) && !tablesOf(missing).includes(row.table),
  );
  return worstFirst(further.filter((row) => isOnTheWayTo(usual, row, path))).map((row) => ({
    summary: `${briefLineOf(row)} is there beside the finished row, so it was inserted again`,
    effects: [row],
  }));
}

/** No fault-free run has a compensation, so the run with only the first fault says how often it should be there. */
export const doubledCompensations = ({ unfamiliar, effects, compensations = [] }: FailureFacts): Found =>
  worstFirst(unfamiliar.filter(isMovement))
    .filter((row) => compensations.includes(lineOf(row)) && countOf(row, effects) > 1)
    .map((row) => ({
      summary: `the compensation ${briefLineOf(row)} is there ${times(countOf(row, effects))} instead of once`,
      effects: [row],
      isFinal: true,
    }));

/** It is not final, because a reservation that was made twice may be released. */
export function doubledSteps(facts: FailureFacts): readonly Violation[] {
  const { unfamiliar, path } = facts;
  const overshoots = unfamiliar.flatMap((effect) => overshootsOf(effect, path));
  const certain = overshoots.filter(({ effect, columns }) => !columns.some((column) => mayBeCode(effect, column)));
  return overshoots.map(({ effect, columns, usual }) => {
    const [column = ''] = columns;
    const verb = effect.is === 'changed' ? 'has moved by' : 'is';
    const values = `${effect.cells.get(column) ?? ''} instead of ${usual.cells.get(column) ?? ''}`;
    return {
      summary: `${effect.table}.${column} ${verb} ${values}, so a step was repeated`,
      effects: [effect],
      columns,
      mayCompensate: compensationIn(facts).filter(
        (other) => other !== effect && !certain.some((one) => one.effect === other) && !isSecondCopy(other, facts),
      ),
    };
  });
}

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

export function halfDone(facts: FailureFacts): Found {
  const { told, endsInErrorType, oddStep, ofOddStep = facts.sinceOddStep, missing, extra, unfamiliar, doubled } = facts;
  const isOpen = told === 'no answer' || endsInErrorType === true;
  const isOnPath = unfamiliar.length === 0 && doubled.length === 0;
  if (!isOpen || !isOnPath || missing.length + extra.length === 0) return undefined;
  const stopped = `the work stopped halfway: ${differenceIn(facts)}`;
  const standing = worstFirst(ofOddStep.filter(isOutside));
  if (standing.length === 0) return withMoneyThatStands(facts, { summary: stopped });
  const rest = standing.length === ofOddStep.length ? `all else of ${oddStep?.name} was rolled back` : stopped;
  return { summary: `${listed(tablesOf(standing))} took effect, and ${rest}`, effects: standing };
}

/** An error type of GraphQL promises nothing, unless it refuses, as `PaymentDeclinedError` does. */
export function otherAnswer(facts: FailureFacts): Found {
  const { told, endsInErrorType, oddStep, sinceOddStep, missing, extra } = facts;
  const isDone = sinceOddStep.length > 0 && missing.length + extra.length === 0;
  const isOther = told === 'another answer' && (!endsInErrorType || (isDone && namesRefusal(oddStep?.result ?? '')));
  // The test vouches that the customer saw no success, and nothing has happened since.
  const hasFailed = oddStep === undefined ? facts.steps.at(-1)?.endsWith(testFailed) : oddStep.said === testFailed;
  // But the other calls of a tRPC batch have promised their effects.
  const isPartial = oddStep?.result?.startsWith('calls ') === true && !isRead(oddStep.name);
  if (hasFailed && !isPartial && sinceOddStep.length + missing.length + extra.length === 0) return undefined;
  const left = sinceOddStep.filter((one) => isNewRecord(one) && !movesMoney(one));
  // A row with an id of the customer, such as its order, says more than the lines of that.
  const staying = listed(tablesOf(worstFirst([...left.filter((one) => lineOf(one).includes('$')), ...left])));
  const summary = `${otherAnswerIn(facts)}${staying && `; but it has left ${staying}`}`;
  return isOther && withMoneyThatStands(facts, { summary });
}

/** The last step may have ended as it always does. */
function otherAnswerIn({ oddStep, usualStep, steps }: FailureFacts): string {
  const odd = oddStep === undefined ? `the journey ended after ${steps.at(-1) ?? 'no step'}` : stepInWords(oddStep);
  if (oddStep === undefined) return `${odd}, and not as without faults`;
  if (usualStep === undefined) return `the journey went on with ${odd}, unlike without faults`;
  return usualStep.name === oddStep.name
    ? `the customer got an unexpected answer: ${odd}`
    : `the journey went on with ${odd} instead of ${usualStep.name}`;
}

export function otherState(facts: FailureFacts): Found {
  const effects = [...facts.missing, ...facts.extra];
  return effects.length > 0 && withMoneyThatStands(facts, { summary: differenceIn(facts), effects });
}

const movesMoney = (effect: Effect): boolean => effect.kind === 'call' && isMoney(effect);

/** A charge is no difference, but it is what matters about a payment that is stored as failed. */
function withMoneyThatStands(facts: FailureFacts, { summary, effects = [] }: Violation): Violation {
  const moved = minus(facts.effects, facts.extra).filter(movesMoney);
  if (moved.length === 0) return { summary, effects };
  return { summary: `${listed(tablesOf(moved))} took effect, and ${summary}`, effects: [...moved, ...effects] };
}

export function unfinished(facts: FailureFacts): Found {
  const { told, missing, extra, unfamiliar, doubled } = facts;
  if (told !== 'success' || extra.length === 0 || extra.some(({ kind }) => kind === 'cache')) return undefined;
  if (doubled.length > 0 || lacking(facts).length > 0 || !unfamiliar.every(isWaiting)) return undefined;
  const left = briefly(asShown(extra, missing), asShown(missing, extra));
  // A record that is left in a passing state may be the very effect that the customer has come for.
  const done = extra.some((one) => one.kind === 'rows' && !isWaiting(one))
    ? 'the customer saw success'
    : 'the effects are there';
  return `${done}, but ${listed(left)} is left unfinished`;
}
