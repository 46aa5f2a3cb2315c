/** What the counts of a link can't tell: which of its failures come from loops whose pace the load doesn't change. */

import type { EdgeName } from '../../core/contracts/links.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { StormFacts } from '../../core/evidence/storm.ts';
import { defined } from '../../core/util/defined.ts';
import { clients } from '../select-links.ts';

export type Failed = Pick<TrafficRecord, 'from' | 'to' | 'receivedAt' | 'idempotencyKey' | 'journeys'> &
  Partial<Pick<TrafficRecord, 'name' | 'path' | 'requestDigest' | 'endedAt'>>;

/** A loop that is faster has no back-off worth the name. */
const pacedPerSecondMax = 10;
/** A caller on a slow machine needs so long to notice an error, and to send again. */
const noPauseNs = 50e6;

const jobOf = ({ idempotencyKey, journeys }: Failed): string | undefined => journeys?.[0] ?? idempotencyKey;

/** `cut`: one entry for each connection that the storm has cut at `cutAt`. */
export function loopsOf(
  failed: readonly Failed[],
  cut: readonly EdgeName[],
  cutAt: number,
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
        ...defined({ withoutPause: withoutPauseIn(own, ofCustomers) }),
      };
      return [name, loops];
    }),
  );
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

/** The request of one job that was tried most often in a row without a pause. That doesn't depend on the load. */
function withoutPauseIn(
  failed: readonly Failed[],
  ofCustomers: readonly Failed[],
): NonNullable<StormFacts['loops']>[string]['withoutPause'] {
  // Without a digest, several different messages of one job would look alike.
  const ofJobs = failed.filter((one) => jobOf(one) !== undefined && one.requestDigest !== undefined);
  const requests = Map.groupBy(ofJobs, (one) => JSON.stringify([one.from, jobOf(one), one.path, one.requestDigest]));
  const all = [...requests.values()].map((tries) => {
    const job = tries[0] && jobOf(tries[0]);
    let [inRow, mostInRow] = [0, 0];
    for (const [at, { receivedAt }] of tries.entries()) {
      // Equal requests that overlap are no retries of each other.
      const pauseNs = receivedAt - (tries[at - 1]?.endedAt ?? Number.NEGATIVE_INFINITY);
      // A service that only passes on its customer's retries has no loop.
      const isOfCustomer = (one: Failed): boolean =>
        one.receivedAt <= receivedAt && one.receivedAt >= receivedAt - pauseNs && (jobOf(one) ?? job) === job;
      inRow = pauseNs >= 0 && pauseNs < noPauseNs && !ofCustomers.some(isOfCustomer) ? inRow + 1 : 1;
      mostInRow = Math.max(mostInRow, inRow);
    }
    return { request: tries[0]?.name ?? 'a request', inRow: mostInRow, tries: tries.length };
  });
  return all.filter(({ inRow }) => inRow > 1).sort((a, b) => b.inRow - a.inRow || b.tries - a.tries)[0];
}
