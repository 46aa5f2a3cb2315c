/**
 * What the rules look for after a failure. The promise: each effect happens once, or not at all and the customer wasn't
 * told otherwise.
 */

import type { ToldStep } from '../../journeys/host/performance.ts';
import { asShown, countOf, isOutside, isWaiting, stepInWords, tablesOf } from '../model/index.ts';
import { namesRefusal } from '../policy/index.ts';
import { briefLineOf, briefly } from './brief.ts';
import { compensationIn, hostOf } from './compensation.ts';
import { type FailureFacts, type Found, withCheck } from './facts.ts';
import { mayBeCode, overshootsOf } from './overshoot.ts';
import { tornIn } from './path.ts';
import { differenceIn, lacking, listed, outsideFirst, times } from './summary.ts';

export const doubledRows = (facts: FailureFacts): Found =>
  outsideFirst(facts.doubled).map((row) => {
    const counts = `${times(countOf(row, facts.effects))} instead of ${times(facts.usualCount(row))}`;
    return { summary: withCheck(facts, `${briefLineOf(row)} is there ${counts}`), effects: [row], isFinal: true };
  });

/** It is not final, because a reservation that was made twice may be released. */
export function doubledSteps(facts: FailureFacts): Found {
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
        (other) => other !== effect && !certain.some((one) => one.effect === other),
      ),
    };
  });
}

export function lostRows(facts: FailureFacts): Found {
  const absent = lacking(facts);
  if (facts.told !== 'success' || absent.length === 0) return undefined;
  const what = absent.some(isOutside)
    ? `nothing was sent to ${listed(tablesOf(absent.filter(isOutside)))}`
    : differenceIn({ missing: absent, extra: [] });
  const summary = facts.failedCheck ?? `the customer was told of success, but ${what}`;
  return { summary, effects: absent, mayCompensate: compensationIn(facts) };
}

/** These statuses ask the customer to come again. GraphQL has no statuses, so there the name of the result tells. */
const isRefusal = ({ outcome, status = 0, result = '' }: ToldStep): boolean =>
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
  const { told, endsInErrorType, oddStep, sinceOddStep, missing, extra, unfamiliar, doubled } = facts;
  const isOpen = told === 'no answer' || endsInErrorType === true;
  const isOnPath = unfamiliar.length === 0 && doubled.length === 0;
  if (!isOpen || !isOnPath || missing.length + extra.length === 0) return undefined;
  const stopped = `the work stopped halfway: ${differenceIn(facts)}`;
  const standing = sinceOddStep.filter(isOutside);
  if (standing.length === 0) return stopped;
  const rest = standing.length === sinceOddStep.length ? `all else of ${oddStep?.name} was rolled back` : stopped;
  return { summary: `${listed(tablesOf(standing))} took effect, and ${rest}`, effects: standing };
}

/** An error type of GraphQL is right for a step that has left nothing. That it may leave all would be a guess. */
export function otherAnswer({ told, steps, endsInErrorType, sinceOddStep, missing, extra }: FailureFacts): Found {
  const isDone = sinceOddStep.length > 0 && missing.length + extra.length === 0;
  const isOther = told === 'another answer' && (!endsInErrorType || isDone);
  return isOther && `the customer got another answer than without faults: ${steps.at(-1)}`;
}

export function unfinished(facts: FailureFacts): Found {
  const { told, missing, extra, unfamiliar, doubled } = facts;
  if (told !== 'success' || extra.length === 0 || extra.some(({ kind }) => kind === 'cache')) return undefined;
  if (doubled.length > 0 || lacking(facts).length > 0 || !unfamiliar.every(isWaiting)) return undefined;
  const left = briefly(asShown(extra, missing), asShown(missing, extra));
  return `the effects are there, but ${listed(left)} is left unfinished`;
}
