/** What is stored and shown of a journey that was learned. */
import type { ExploredJourney } from '../../../../core/evidence/exploration.ts';
import type { Learned } from '../../../baseline/index.ts';
import { briefly, distinct, formsOn, isAmong, linesOf, type SeenSeam, storeBaseline } from '../../../baseline/index.ts';
import { contextOf } from './seam-context.ts';

export function journeyOf({ name, seams, steps, states, path, sight }: Learned): ExploredJourney {
  const final = states.at(-1) ?? [];
  const passing = distinct(formsOn(path)).filter((form) => !isAmong(form, final));
  const transactions = seams.map(({ record }) => record?.transaction);
  return {
    name,
    seams: seams.map(({ from, to, request, record, view, sites }, at) => ({
      from,
      to,
      request,
      ...contextOf(seams[at] as SeenSeam, seams),
      ...(sites && { sites }),
      ...(view?.shape !== undefined && { shape: view.shape }),
      ...(record?.transaction !== undefined && { transaction: transactions.indexOf(record.transaction) }),
    })),
    effects: linesOf(final),
    passing: [...new Set(passing.flatMap((form) => briefly([form], final)))],
    ...(sight && { sight: { writes: sight.writes, seen: sight.seen } }),
    reference: storeBaseline({ steps, states, path }),
  };
}
