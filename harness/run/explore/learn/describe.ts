/** What is stored and shown of a journey that was learned. */
import type { ExploredJourney } from '../../../../core/evidence/exploration.ts';
import { briefly, linesOf, textsOf } from '../../../explore/index.ts';
import type { Learned } from './index.ts';

export function journeyOf({ name, seams, steps, states, path }: Learned): ExploredJourney {
  const final = textsOf(states.at(-1) ?? []);
  const passing = [...new Set(path.flatMap(({ forms }) => forms))].filter((form) => !final.includes(form));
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
    effects: linesOf(states.at(-1) ?? []),
    passing: [...new Set(passing.flatMap((form) => briefly([form], final)))],
    reference: { steps, states, path },
  };
}
