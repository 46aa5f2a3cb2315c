/** Finds a seam again in a trial. */
import type { RequestView, SeenResponse } from '../../core/contracts/links.ts';
import type { Occurrences } from '../../nemesis/aimed/index.ts';
import { requestName } from '../workloads/index.ts';
import type { PlannedFailure } from './plan.ts';
import type { SeamWatch } from './seams.ts';

export function occurrencesAt(
  { kind: { lasts, failure }, seam }: PlannedFailure,
  watch: SeamWatch,
  roleOf: (node: string) => string,
): Occurrences {
  const { from, to, name, occurrence, isPoll, view, record, callees } = seam;
  let hasBegun = false;
  const findsWork = (seen: SeenResponse | undefined): boolean =>
    record?.purpose === 'delivery'
      ? seen?.purpose === 'delivery'
      : seen?.effect === record?.effect && seen?.isEmpty === record?.isEmpty;
  const isTheOne = (request: RequestView): boolean => {
    const seen = watch.seamOf(request);
    if (isPoll) return seen === undefined && requestName(request) === name && request.shape === view?.shape;
    if (seen?.name !== name) return false;
    return lasts === undefined ? seen.occurrence === occurrence : seen.occurrence >= occurrence;
  };
  return {
    description: `${from}->${to} ${seam.request}`,
    covers: (edge) => roleOf(edge.from) === from && roleOf(edge.to) === to,
    matches(request) {
      hasBegun ||= isTheOne(request);
      return lasts === 'link' ? hasBegun : isTheOne(request);
    },
    counts: (_request, seen) => seen?.purpose !== 'setup' && (!isPoll || findsWork(seen)),
    ...(view === undefined && { unread: 'turns' }),
    isPoll,
    nth: isPoll || view === undefined ? occurrence : 1,
    times: lasts !== undefined ? Number.POSITIVE_INFINITY : failure.name === 'crash-point' ? 1 : callees.size,
  };
}
