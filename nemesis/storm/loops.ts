/** What the counts of a link can't tell: which of its failures come from loops whose pace the load doesn't change. */

import type { EdgeName } from '../../core/contracts/links.ts';
import type { Loops, StormFacts } from '../../core/evidence/storm.ts';
import { defined } from '../../core/util/defined.ts';
import { clients } from '../select-links.ts';
import { type Failed, jobOf, type Outage, triesIn } from './tries.ts';

/** A loop that is faster has no back-off worth the name. */
const pacedPerSecondMax = 10;

/** `cut`: one entry for each connection that the storm has cut at `cutAt`. */
export function loopsOf(
  failed: readonly Failed[],
  cut: readonly EdgeName[],
  { cutAt, ...outage }: Omit<Outage, 'ofCustomers'> & { readonly cutAt: number },
  roleOf: (node: string) => string,
): NonNullable<StormFacts['loops']> {
  const nameOf = ({ from, to }: EdgeName): string => `${roleOf(from)}->${roleOf(to)}`;
  const ofCustomers = failed.filter(({ from }) => from === clients);
  return Object.fromEntries(
    [...new Set([...failed, ...cut].map(nameOf))].map((name) => {
      const own = failed.filter((one) => nameOf(one) === name);
      const loops = {
        cutConnections: cut.filter((one) => nameOf(one) === name).length,
        cutReads: own.filter((one) => one.receivedAt < cutAt && jobOf(one) === undefined).length,
        headOfLine: headOfLineIn(own),
        ...(own[0]?.from !== clients && triesIn(own, { ...outage, ofCustomers })),
      };
      return [name, { ...loops, ...defined({ mostTried: mostTriedIn(own, loops.withoutPause?.request) }) }];
    }),
  );
}

/** `looping`: the request that one job has repeated without a pause. If it is another, a finding may mean either. */
function mostTriedIn(failed: readonly Failed[], looping: string | undefined): Loops['mostTried'] {
  const kinds = [...Map.groupBy(failed, ({ name, shape }) => `${name} ${shape}`).values()];
  const { name, shape } = kinds.find(({ length }) => 2 * length > failed.length)?.[0] ?? {};
  return name !== undefined && name === (looping ?? name) ? { name, ...defined({ shape }) } : undefined;
}

/**
 * A sweeper that stops at its first error tries its oldest job again and again, however many wait behind it. Retries
 * that multiply the load hit all jobs alike. So of each node's most tried job, this takes the attempts beyond the
 * link's usual number: with 33, 3, 3 and 3 attempts, the last 30. Returns the second of each.
 */
function headOfLineIn(failed: readonly Failed[]): number[] {
  const ofJobs = failed.filter((one) => jobOf(one) !== undefined);
  const byNode = [...Map.groupBy(ofJobs, ({ from }) => from).values()].map((ofNode) =>
    [...Map.groupBy(ofNode, jobOf).values()].sort((a, b) => b.length - a.length),
  );
  const usualAttempts = Math.max(1, ...byNode.map(([, second = []]) => second.length));
  return byNode.flatMap(([head = []]) => {
    const seconds = head.slice(usualAttempts).map(({ receivedAt }) => Math.floor(receivedAt / 1e9));
    const perSecond = [...Map.groupBy(seconds, (second) => second).values()];
    const isPaced = perSecond.length > 2 && perSecond.every(({ length }) => length <= pacedPerSecondMax);
    return isPaced ? seconds : [];
  });
}
