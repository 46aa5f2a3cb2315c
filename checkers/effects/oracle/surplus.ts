/** Finds what has happened more than once after a failure. */

import { countOf, type Effect, isNewRecord, lineOf, minus, tablesOf } from '../model/index.ts';
import { isMoney } from '../roles/index.ts';
import { briefLineOf } from './brief.ts';
import { compensationIn, isSecondCopy, mayBeCode } from './compensation.ts';
import { isOfOtherThing } from './doubles.ts';
import { type FailureFacts, type Violation, withCheck } from './facts.ts';
import { isRefund, isStoredAsFailed, refundedTwiceIn } from './money.ts';
import { overshootsOf } from './overshoot.ts';
import { isOnTheWayTo } from './path.ts';
import { times, worstFirst } from './summary.ts';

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
export function unfinishedCopies({ told, effects, missing, extra, path }: FailureFacts): readonly Violation[] {
  if (told !== 'success') return [];
  const usual = minus(effects, extra);
  const further = extra.filter(
    (row) => row.kind === 'rows' && isNewRecord(row) && !tablesOf(missing).includes(row.table),
  );
  return worstFirst(further.filter((row) => isOnTheWayTo(usual, row, path))).map((row) => ({
    summary: `${briefLineOf(row)} is there beside the finished row, so it was inserted again`,
    effects: [row],
    isLeftOver: true,
  }));
}

/**
 * No run without faults need have a refund. Its payment says how often it should be there, or the first fault alone.
 */
export function doubledRefunds({
  unfamiliar,
  effects,
  states,
  compensations = [],
}: FailureFacts): readonly Violation[] {
  // A second fault rightly adds a second entry to a log, or a second failed attempt.
  const isRepeated = (row: Effect): boolean =>
    isMoney(row) && !isStoredAsFailed(row) && compensations.includes(lineOf(row)) && countOf(row, effects) > 1;
  const repeated = unfamiliar.filter(isRepeated).map((row) => [row, countOf(row, effects)] as const);
  const beyondPayments = unfamiliar.filter(isRefund).flatMap((row) => {
    const ofItsOrder = effects.filter((other) => !isOfOtherThing(row, other, states));
    return refundedTwiceIn(ofItsOrder).filter(([one]) => one === row);
  });
  const counts = new Map([...beyondPayments, ...repeated]);
  return worstFirst([...counts.keys()]).map((row) => ({
    summary: `the compensation ${briefLineOf(row)} is there ${times(counts.get(row) ?? 2)} instead of once`,
    effects: [row],
    isFinal: true,
  }));
}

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
