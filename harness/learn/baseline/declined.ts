/** The second baseline of a journey that pays: its card is declined once, and it pays again. */

import {
  briefly,
  type Effect,
  isRecord,
  leavingOut,
  minus,
  nameOfDeclined,
  namesQuantity,
  namesState,
  suspectsIn,
  takesMoney,
  withColumns,
} from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import { clients } from '../../../nemesis/index.ts';
import { type SeenSeam, seamName } from '../../plan/index.ts';
import { tableOfEffect } from '../effects/index.ts';
import { baselineRuns, type JourneyRuns, runWithoutFaults } from './baseline.ts';
import { type CleanRun, type FaultFreeRuns, type LearningContext, runPlain } from './clean-run.ts';
import { recoverFrom } from './recovery.ts';
import { toldIn } from './variation.ts';
import type { Watched } from './watch.ts';

/** The names of the customer's requests during which a provider has taken money. */
export function paymentsIn({ instance, masks }: LearningContext, { seams, changes }: CleanRun): readonly string[] {
  const tables = masks.effectsOf(changes).flatMap((one) => (takesMoney(one) ? one.table : []));
  const calls = instance.system.standIns.calls.filter((call) => call.isEffect && tables.includes(tableOfEffect(call)));
  const pays = ({ from, record, view }: SeenSeam): boolean =>
    from === clients &&
    record !== undefined &&
    view?.protocol === 'http1' &&
    calls.some(({ at }) => at >= record.receivedAt && at <= record.endedAt);
  return seams.filter(pays).map(seamName);
}

/** Resolves with why there is no such baseline, or with `undefined` if no stand-in could decline its payment. */
export async function learnDeclined(
  context: LearningContext,
  { name: plainName, plain: [usual] }: FaultFreeRuns,
  watched: Watched,
): Promise<JourneyRuns | string | undefined> {
  const { declines, system } = context.instance;
  const [payment] = system.standIns.declineNext === undefined ? [] : paymentsIn(context, usual);
  if (payment === undefined) return undefined;
  const name = nameOfDeclined(plainName);
  declines.payments.set(name, payment);
  const lead = `${plainName} is not tried with a declined card`;
  context.progress?.expect(name, 1 + baselineRuns);
  try {
    const warmUp = await runPlain(context, name);
    if (warmUp.ofDecline === undefined) return undefined;
    // With the same idempotency key, a provider repeats its decline. A customer would begin anew.
    if (toldIn(warmUp) !== toldIn(usual)) return `${lead}, since the same request doesn't pay the second time`;
    return await runWithoutFaults(context, { name, warmUp }, watched);
  } catch (error) {
    return `${lead}: ${await recoverFrom(context, error)}`;
  }
}

/** A baseline is never judged, so a mistake in it would pass for the norm. It may only add to what `usual` has. */
export function questionsOnDeclined(
  name: string,
  own: readonly Effect[],
  usual: readonly Effect[],
): readonly Question[] {
  const suspects = suspectsIn([...own, ...usual]);
  const essenceOf = (effects: readonly Effect[]): readonly Effect[] =>
    leavingOut(effects, (one) => suspects.includes(one))
      .filter(isRecord)
      .map((one) => withColumns(one, (column) => isEssential(column, one.table)));
  const isEssential = (column: string, table: string): boolean =>
    (namesState(column) || namesQuantity(column)) && usual.some((one) => one.table === table && one.cells.has(column));
  const [got, wanted] = [essenceOf(own), essenceOf(usual)];
  const [missing] = briefly(minus(wanted, got), minus(got, wanted));
  const text = `a customer who pays after a declined card is left without ${missing}; fix that, or ignore ${name}`;
  return missing === undefined ? [] : [{ name, text }];
}
