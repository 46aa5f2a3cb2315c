/**
 * A fault may hit the harness's own copy of the request that pays (see `Declines`). That copy was then promised
 * nothing, so the journey may also end as one without a decline does, with all that a decline leaves or with none of
 * it.
 */

import { minus, type Observation, tablesOf, withoutDecline } from '../../../../checkers/effects/index.ts';
import { breaksPromise } from '../../../../core/evidence/exploration.ts';
import type { Attempt, AttemptContext } from './types.ts';

export function allowingForCopy(
  { instance, journeys, oracle }: AttemptContext,
  { learned, trial }: Attempt,
  seen: Observation,
): Observation {
  if (trial === undefined || !instance.declines.hasFailed || oracle.assess(seen).finding === undefined) return seen;
  const journey = withoutDecline(learned.name);
  const usual = journeys.find(({ name }) => name === journey)?.states.at(-1);
  if (usual === undefined) return seen;
  const own = learned.states.at(-1) ?? [];
  // A row that only looks otherwise after a decline, such as an order that counts its attempts, is part of the
  // purchase.
  const altered = minus(usual, own);
  const ofDecline = minus(own, usual).filter(({ table }) => !tablesOf(altered).includes(table));
  const lacks = (effects: Observation['effects']): boolean =>
    minus(oracle.withoutSuspects(effects), oracle.withoutSuspects(seen.effects)).length > 0;
  const distanceOf = (one: Observation): number => {
    const { finding } = oracle.assess(one);
    if (finding === undefined) return -1;
    // The plain journey has one request, so what two have left breaks none of its promises.
    return one !== seen && breaksPromise(finding) ? Number.MAX_VALUE : finding.with.length + finding.without.length;
  };
  const [nearest = seen] = [seen.effects, ...(lacks(ofDecline) ? [] : [minus(seen.effects, ofDecline)])]
    .map((effects) => ({ ...seen, journey, effects }))
    .sort((one, other) => distanceOf(one) - distanceOf(other));
  if (distanceOf(nearest) < distanceOf(seen)) return nearest;
  return lacks(usual) && lacks(minus(own, ofDecline)) ? seen : { ...seen, hasOnlyCopyFailed: true };
}
