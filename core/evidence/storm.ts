/** What `retry-storm` records of a target that doesn't describe its retries, and when such a storm is over. */

import { z } from 'zod';
import { type FactsOf, faultKind } from './faults.ts';
import { answeredOn, expectedOn, isInner, type LinkLoad, type RoleLink, type Seconds, sumIn } from './link-load.ts';
import type { TrafficRecord } from './traffic.ts';

/** In the `faults` of each request that it hits. */
export const stormLabel = 'storm';

export const hasFailed = ({ outcome, status = 0, faults }: TrafficRecord): boolean =>
  outcome !== 'completed' || status >= 500 || status === 429 || faults.includes(stormLabel);

const seconds = z.object({ from: z.int(), to: z.int() });

const loops = z.object({
  /** What the outage has cut: open connections, and requests that waited for no customer, such as blocking reads. */
  cutConnections: z.int(),
  cutReads: z.int(),
  /** The second of each attempt with which a paced loop has repeated one job. */
  headOfLine: z.array(z.int()),
  /** The request that has had most of the link's failures, with the `shape` of its text. */
  mostTried: z.object({ name: z.string(), shape: z.string().optional() }).optional(),
  /** One job has sent this request so often `inRow` without a pause, and had so many `tries` in all. */
  withoutPause: z.object({ request: z.string(), inRow: z.int(), tries: z.int() }).optional(),
  /**
   * Several requests have had so many `tries`. `isNested`: their pauses start over. `hasSlowedDown`: those have grown
   * to a second or more. `neverPauses`: not even the last is one.
   */
  backOff: z
    .object({
      tries: z.int(),
      isNested: z.boolean(),
      hasSlowedDown: z.boolean(),
      neverPauses: z.literal(true).optional(),
    })
    .optional(),
});

export type Loops = z.infer<typeof loops>;

/** The most generous clients retry ten times by default, as those of Temporal, DynamoDB and redis-py do. */
export const oneLayerTriesMax = 12;
/** Fewer would not show how a caller backs off, nor fill a pool. */
export const stormCustomers = 30;

export const storm = faultKind(
  'retry-storm',
  z.object({
    /** A role or a stand-in. */
    callee: z.string(),
    how: z.enum(['fail', 'stall']),
    /** The highest amplification that is allowed. */
    max: z.number(),
    /** The same for a single layer of retries. Absent: the run has judged all links by `max` alone. */
    oneLayerMax: z.number().optional(),
    usual: seconds,
    failing: seconds,
    /** The second by which customers must be served again, and that until which the fault has watched. */
    deadline: z.int(),
    watchedUntil: z.int(),
    hasRecovered: z.boolean(),
    /** All storms that the run was to make, by `stormInWords`. */
    planned: z.array(z.string()),
    /** By links between roles, such as `api->db`. Absent: they were not counted. */
    loops: z.record(z.string(), loops).optional(),
  }),
);

export type StormFacts = FactsOf<typeof storm>;

export const stormInWords = ({ callee, how }: Pick<StormFacts, 'callee' | 'how'>): string =>
  `${how === 'fail' ? 'errors' : 'a stall'} of ${callee}`;

/** With fewer, luck could decide. */
export const sampleLeast = { seconds: 2, customers: 4 };
/** After a storm of either kind, a system has recovered once it is back at this share of its goodput. */
export const recoveredShare = 0.9;

/** The shortest span from this second on that has enough customers. `undefined`: it would end after `until`. */
export function sampleFrom(from: number, until: number, { customers }: LinkLoad): Seconds | undefined {
  for (let to = from + sampleLeast.seconds; to <= until; to += 1)
    if (sumIn(customers.arrived, { from, to }) >= sampleLeast.customers) return { from, to };
  return undefined;
}

export const areServedIn = (span: Seconds, { customers: { arrived, served } }: LinkLoad): boolean =>
  sumIn(served, span) >= recoveredShare * sumIn(arrived, span);

/**
 * The first second after the failure from which customers are served as before, links fail no more than before, and the
 * callee answers again. Behind a queue or an open circuit breaker, customers alone would not show the last two.
 */
export function recoveredAt(
  { callee, usual, failing, deadline }: Pick<StormFacts, 'callee' | 'usual' | 'failing' | 'deadline'>,
  until: number,
  load: LinkLoad,
): number | undefined {
  const inner = load.links.filter(isInner);
  const failuresOn = (link: RoleLink, span: Seconds): number =>
    (sumIn(link.failed, span) + sumIn(link.failedConnects, span)) / expectedOn(link, load, usual, span);
  const regulars = inner.filter(
    (link) => answeredOn(link, usual) >= Math.max(sampleLeast.customers, sumIn(load.customers.arrived, usual) / 2),
  );
  for (let from = failing.to; from <= deadline; from += 1) {
    const span = sampleFrom(from, until, load);
    if (span === undefined) return undefined;
    const isCalm = inner.every((link) => failuresOn(link, span) <= failuresOn(link, usual) + 0.25);
    const answers = inner.some((link) => link.to === callee && answeredOn(link, span) > 0);
    // A worker whose loop has died makes no request, so its link would count as calm.
    const areAllBack = regulars.every((link) => answeredOn(link, { from: failing.to, to: span.to }) > 0);
    if (isCalm && answers && areAllBack && areServedIn(span, load))
      return Math.min(deadline, withoutGap(from, usual, load));
  }
  return undefined;
}

/** While no customer comes, as when a full backlog keeps them away, nothing shows that they would be served. */
function withoutGap(from: number, usual: Seconds, { customers: { arrived } }: LinkLoad): number {
  const apartSeconds = Math.ceil((usual.to - usual.from) / Math.max(1, sumIn(arrived, usual)));
  const first = arrived.findIndex((count, second) => second >= from && count > 0);
  return Math.max(from, first - apartSeconds);
}
