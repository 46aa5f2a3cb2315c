/** What is stored and shown of a journey that was learned. */

import { briefly, distinct, formsOn, isAmong, linesOf, storeBaseline } from '../../../checkers/effects/index.ts';
import type { ExploredJourney } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import type { Learned } from './baseline.ts';
import { contextOf } from './seam-context.ts';

export function journeyOf({ name, seams, steps, states, path, sight, reads }: Learned): ExploredJourney {
  const final = states.at(-1) ?? [];
  const passing = distinct(formsOn(path)).filter((form) => !isAmong(form, final));
  const transactions = seams.map(({ record }) => record?.transaction);
  return {
    name,
    seams: seams.map((seam) => {
      const { from, to, request, record, view, sites } = seam;
      const transaction = record?.transaction === undefined ? undefined : transactions.indexOf(record.transaction);
      return {
        from,
        to,
        request,
        ...contextOf(seam, seams, reads?.writing),
        ...defined({ sites, shape: view?.shape, transaction }),
      };
    }),
    effects: linesOf(final),
    passing: [...new Set(passing.flatMap((form) => briefly([form], final)))],
    ...(sight && { sight: { writes: sight.writes, seen: sight.seen } }),
    reference: storeBaseline({ steps, states, path }),
  };
}
