/** What is stored and shown of a journey that was learned. */
import type { ExploredJourney } from '../../../../core/evidence/exploration.ts';
import { briefly, distinct, formsOn, isAmong, linesOf, storeBaseline } from '../../../explore/index.ts';
import type { Learned } from '../learn/index.ts';

export function journeyOf({ name, seams, steps, states, path }: Learned): ExploredJourney {
  const final = states.at(-1) ?? [];
  const passing = distinct(formsOn(path)).filter((form) => !isAmong(form, final));
  const transactions = seams.map(({ record }) => record?.transaction);
  return {
    name,
    seams: seams.map(({ from, to, request, record, view }) => ({
      from,
      to,
      request,
      ...(view?.shape !== undefined && { shape: view.shape }),
      ...(record?.transaction !== undefined && { transaction: transactions.indexOf(record.transaction) }),
    })),
    effects: linesOf(final),
    passing: [...new Set(passing.flatMap((form) => briefly([form], final)))],
    reference: storeBaseline({ steps, states, path }),
  };
}
