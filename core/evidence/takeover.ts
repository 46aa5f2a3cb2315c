/** What `pause-leader` records of a target that doesn't describe its leader. Times are nanoseconds of the run. */

import { z } from 'zod';
import { type FactsOf, type FaultRecord, factsOf, faultKind } from './faults.ts';

/** `name` is such as `INSERT payouts`, `to` a node or a stand-in, and `at` the `receivedAt` of its traffic record. */
const request = z.object({ name: z.string(), to: z.string(), at: z.number() });

/** Where in a job a node is paused: before a request of this kind. Before its `claim`, it doesn't own the job yet. */
const point = z.enum(['write', 'call', 'begin', 'commit', 'ack', 'claim']);
export type PointKind = z.infer<typeof point>;

const lease = z.object({
  /**
   * What has kept the work with the paused node: times in a `store`, a `broker`, or the `lock` of an open transaction.
   * `nothing`: it has taken the job, and left no such trace. `unknown`: the evidence shows none of these.
   */
  heldBy: z.enum(['store', 'broker', 'lock', 'nothing', 'unknown']),
  /** The tables, columns and keys, or the broker. */
  names: z.array(z.string()),
  /** What the harness has done so as not to wait for its end. */
  endedBy: z.enum(['ageing', 'disconnecting']).exactOptional(),
});
export type LeaseFacts = z.infer<typeof lease>;

/**
 * `refused`: the receiver has answered with an error. `shut out`: the connection was gone before the write came.
 * `rolled back`: by its own sender. `unknown`: no response told.
 */
const fate = z.enum([
  'refused',
  'shut out',
  'matched no row',
  'changed nothing',
  'rolled back',
  'never sent',
  'applied',
  'unknown',
]);
export type StaleFate = z.infer<typeof fate>;

/** A fault that caught no node at work has no facts. */
export const takeover = faultKind(
  'pause-leader',
  z.object({
    node: z.string(),
    role: z.string(),
    held: request,
    point,
    /** The point in words, such as `INSERT payouts (worker → db)`, and all points that the run could have tried. */
    place: z.string(),
    places: z.array(z.string()),
    /** The keys of the journeys whose work it had in hand. Empty if its requests name none. */
    customers: z.array(z.string()),
    pausedAt: z.number(),
    /**
     * It is the same for the points of one job that come after its claim,
     * and for those that don't: a leader's lease says nothing about that of a claim.
     */
    job: z.string().exactOptional(),
    /** It had claimed the work, or led. Otherwise another node could do that work at any time. Absent: not known. */
    hadClaim: z.boolean().exactOptional(),
    /** Another node was a standby, and has won the election during the pause. */
    hadLed: z.literal(true).exactOptional(),
    lease: lease.exactOptional(),
    /** Absent: no node took over. `blocked`: its `request` waited for the paused node's lock. */
    successor: z
      .object({ node: z.string(), at: z.number(), how: z.enum(['took over', 'blocked']), request })
      .exactOptional(),
    /** The successor was held at the same write, until the stale one had ended. */
    isStaleFirst: z.literal(true).exactOptional(),
    resumedAt: z.number(),
    staleWrite: z.object({
      fate,
      request: request.exactOptional(),
      /** Of one that was never sent: the last read of its transaction, such as that of the lease. */
      check: request.exactOptional(),
      /** The later writes of its job that were applied, one for each transaction. */
      later: z.array(request).exactOptional(),
      /** As `table.column`: the masked values of the successor that it, or the rest of its job, has replaced. */
      overwritten: z.array(z.string()).exactOptional(),
    }),
    /** Who did background work when, from just before the pause until just after it. */
    work: z.array(z.object({ node: z.string(), from: z.number(), to: z.number(), requests: z.number() })),
  }),
);

export type TakeoverFacts = FactsOf<typeof takeover>;

/** Ends the name of a trial in which the stale write comes before that of the successor. */
export const staleFirstSuffix = ' (stale write first)';

const fates: Readonly<Record<StaleFate, string>> = {
  refused: 'was refused',
  'shut out': 'found its connection closed',
  'rolled back': 'was rolled back by its sender',
  'matched no row': 'matched no row',
  'changed nothing': 'changed nothing',
  'never sent': 'was never sent',
  applied: 'was applied',
  unknown: 'has an unknown outcome',
};

/** It has left its node, and the traffic alone shows that nothing came of it. */
export const wasStopped = (of: StaleFate | undefined): boolean =>
  of === 'refused' || of === 'shut out' || of === 'matched no row' || of === 'rolled back';

interface NamedFate {
  readonly fate: StaleFate;
  readonly check?: { readonly name: string };
  readonly request?: { readonly name: string };
}

/** Completes "the write …". */
export function fateInWords({ fate: of, check, request }: NamedFate): string {
  if (check !== undefined) return `was withheld by its sender after ${check.name}`;
  // A service also answers a call with success if it knows its key, and then applies nothing.
  return of === 'applied' && /^[A-Z]+ \//.test(request?.name ?? '') ? 'was accepted' : fates[of];
}

/** One sentence, without its full stop. */
export function takeoverInWords(facts: TakeoverFacts): string {
  const { node, held, pausedAt, successor, resumedAt, staleWrite, hadClaim = true } = facts;
  const paused = `${node} was paused before ${held.name}${endInWords(facts.lease)}`;
  const seconds = (((successor?.at ?? resumedAt) - pausedAt) / 1e9).toFixed(1);
  if (successor === undefined) return `${paused}, and no node took over within ${seconds} s`;
  const order = facts.isStaleFirst ? ", which came just before its successor's," : '';
  const write = `${staleWrite.request?.name ?? 'write'}${order} ${fateInWords(staleWrite)}`;
  if (successor.how === 'blocked')
    return `${paused}, ${successor.node} came after ${seconds} s and waited for its lock, and the delayed ${write}`;
  const replaced = staleWrite.overwritten ? `, and its job replaced ${staleWrite.overwritten.join(', ')}` : '';
  return hadClaim
    ? `${paused}, ${successor.node} took over after ${seconds} s, and the stale ${write}${replaced}`
    : `${paused}, ${successor.node} did the same work after ${seconds} s, and the delayed ${write}${replaced}`;
}

function endInWords(held: LeaseFacts | undefined): string {
  if (held?.endedBy === undefined) return '';
  const names = held.names.join(', ');
  return held.endedBy === 'ageing' ? `, its lease was aged (${names})` : `, its connection to ${names} was ended`;
}

/** No wait would bring a takeover. */
export const hasNoLease = ({ lease: held, successor }: TakeoverFacts): boolean =>
  successor === undefined && (held?.heldBy === 'nothing' || held?.heldBy === 'lock');

/** Why no node has taken over, and what to do about that. Clauses. */
export function whyNoTakeover({ lease: held, role }: TakeoverFacts): string {
  const names = held?.names.join(', ');
  const kill = `try --nemesis kill:role=${role}`;
  switch (held?.heldBy) {
    case 'nothing':
      return `this queue has no lease, so a paused worker keeps its job, and a killed one may lose it; ${kill}`;
    case 'lock':
      return `the job is held by the lock of a transaction, which has no lease and ends only with its connection; ${kill}`;
    case 'broker':
      return `${names} holds the lease, so shorten the time after which it delivers a job again, or raise --budget`;
    case 'store':
      return held.endedBy === 'ageing'
        ? `the lease in ${names} was aged, so shorten the interval at which the queue looks for expired jobs, or raise --budget; if it never retries them, ${kill}`
        : `the lease in ${names} was not aged, so shorten it, or raise --budget`;
    case 'unknown':
    case undefined:
      return `if a lease lasts longer, shorten it or raise --horizon; if there is none, ${kill}`;
  }
}

export const outlastedLease = ({ successor, hadClaim }: TakeoverFacts): boolean =>
  successor !== undefined && hadClaim === true;

export const pausesIn = (faults: readonly FaultRecord[]): readonly TakeoverFacts[] =>
  faults.flatMap((fault) => factsOf(fault, takeover) ?? []);

function headingOf({ successor, hadClaim }: TakeoverFacts): string {
  if (successor === undefined) return 'No takeover';
  return hadClaim === false && successor.how === 'took over' ? 'Without a claim' : 'Takeover proven';
}

/** Sentences: one for each point and outcome, and one for the points that the run never reached. */
export function takeoversInWords(faults: readonly FaultRecord[]): readonly string[] {
  const pauses = pausesIn(faults);
  const kinds = Map.groupBy(
    pauses,
    ({ place, successor, staleWrite }) => `${place} ${successor?.how} ${staleWrite.fate}`,
  );
  const examples = [...kinds.values()].flatMap((alike) => alike.slice(0, 1));
  const untried = pauses[0]?.places.filter((place) => !pauses.some((pause) => pause.place === place)) ?? [];
  return [
    ...examples.map((one) => `${headingOf(one)}: ${takeoverInWords(one)}.`),
    ...(untried.length > 0
      ? [`No node was paused before ${untried.join(', ')}; a longer --time tries more points.`]
      : []),
  ];
}
