/** A chain api → pricing → rates with four customers a second, in which rates fails from second 10 to 18. */
import { type RunEvidence, rulesRevision } from '../../core/evidence/index.ts';
import type { RoleLink } from '../../core/evidence/link-load.ts';
import type { StormFacts } from '../../core/evidence/storm.ts';
import { evidenceOf } from './evidence.ts';

/** Counts for each second before, during and after the failure. */
export const phases = (before: number, during: number, after: number): readonly number[] =>
  Array.from({ length: 60 }, (_, second) => (second < 10 ? before : second < 18 ? during : after));

/** Each customer's request fails `tries` times during the failure, and `later` times after it. */
export const linkOf = (from: string, to: string, tries: number, later = 0): RoleLink => ({
  from,
  to,
  requests: phases(4, 4 * tries, 4 * (later || 1)),
  failed: phases(0, 4 * tries, 4 * later),
  failedConnects: [],
  broken: [],
});

interface Course extends Partial<StormFacts> {
  readonly revision?: number;
  readonly arrived?: readonly number[];
  readonly served?: readonly number[];
}

export function stormOver(
  links: readonly RoleLink[],
  { arrived = phases(4, 4, 4), served = phases(4, 0, 4), revision = rulesRevision, ...given }: Course = {},
): RunEvidence {
  const facts: StormFacts = {
    callee: 'rates',
    how: 'fail',
    max: 5,
    oneLayerMax: 12,
    usual: { from: 0, to: 10 },
    failing: { from: 10, to: 18 },
    deadline: 48,
    watchedUntil: 56,
    hasRecovered: true,
    planned: ['errors of rates'],
    ...given,
  };
  // Customers reach each caller that nothing else calls, except for a worker.
  const fronts = links.filter(
    ({ from }) => !['client', 'worker'].includes(from) && !links.some(({ to }) => to === from),
  );
  const steps = [...new Set(fronts.map(({ from }) => from))].map((from) => ({
    ...linkOf('client', from, 1),
    requests: arrived,
  }));
  const proofs = [{ claim: 'requests to rates failed', holds: true }];
  return evidenceOf({
    revision,
    nemeses: ['retry-storm'],
    faults: [
      {
        id: 'retry-storm-1',
        nemesis: 'retry-storm',
        targets: ['pricing->rates'],
        startedAt: 10e9,
        healedAt: 18e9,
        proofs,
        facts,
      },
    ],
    linkLoad: { customers: { arrived, served }, links: [...steps, ...links] },
  });
}
