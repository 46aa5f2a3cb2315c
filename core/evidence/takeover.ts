/** What `pause-leader` records of a target that doesn't describe its leader. Times are nanoseconds of the run. */

import { z } from 'zod';
import { groupBy } from '../util/group-by.ts';
import { type FactsOf, type FaultRecord, factsOf, faultKind } from './faults.ts';

/** `name` is such as `INSERT payouts`, `to` a node or a stand-in, and `at` the `receivedAt` of its traffic record. */
const request = z.object({ name: z.string(), to: z.string(), at: z.number() });

/** Where in a job a node is paused: before a request of this kind. Before its `claim`, it doesn't own the job yet. */
const point = z.enum(['write', 'call', 'begin', 'commit', 'ack', 'claim']);
export type PointKind = z.infer<typeof point>;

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
    /** Absent: no node took over. `blocked`: its `request` waited for the paused node's lock. */
    successor: z
      .object({ node: z.string(), at: z.number(), how: z.enum(['took over', 'blocked']), request })
      .exactOptional(),
    resumedAt: z.number(),
    /** `refused` includes a rollback. `unknown`: no response told. */
    staleWrite: z.object({
      fate: z.enum(['refused', 'matched no row', 'never sent', 'applied', 'unknown']),
      request: request.exactOptional(),
    }),
    /** Who did background work when, from just before the pause until just after it. */
    work: z.array(z.object({ node: z.string(), from: z.number(), to: z.number(), requests: z.number() })),
  }),
);

export type TakeoverFacts = FactsOf<typeof takeover>;

export const fates: Readonly<Record<TakeoverFacts['staleWrite']['fate'], string>> = {
  refused: 'was refused',
  'matched no row': 'matched no row',
  'never sent': 'was never sent',
  applied: 'was applied',
  unknown: 'has an unknown outcome',
};

/** One sentence, without its full stop. */
export function takeoverInWords({ node, held, pausedAt, successor, resumedAt, staleWrite }: TakeoverFacts): string {
  const paused = `${node} was paused before ${held.name}`;
  const seconds = (((successor?.at ?? resumedAt) - pausedAt) / 1e9).toFixed(1);
  if (successor === undefined) return `${paused}, and no node took over within ${seconds} s`;
  const write = `${staleWrite.request?.name ?? 'write'} ${fates[staleWrite.fate]}`;
  return successor.how === 'blocked'
    ? `${paused}, ${successor.node} came after ${seconds} s and waited for its lock, and the delayed ${write}`
    : `${paused}, ${successor.node} took over after ${seconds} s, and the stale ${write}`;
}

/** A successor that comes sooner has waited for no lease, so the held request was a claim too. */
const shortestLeaseNs = 1e9;

export const outlastedLease = ({ point: kind, pausedAt, successor }: TakeoverFacts): boolean =>
  kind !== 'claim' && successor !== undefined && successor.at - pausedAt >= shortestLeaseNs;

export const pausesIn = (faults: readonly FaultRecord[]): readonly TakeoverFacts[] =>
  faults.flatMap((fault) => factsOf(fault, takeover) ?? []);

/** Sentences: one for each point and outcome, and one for the points that the run never reached. */
export function takeoversInWords(faults: readonly FaultRecord[]): readonly string[] {
  const pauses = pausesIn(faults);
  const kinds = groupBy(pauses, ({ place, successor, staleWrite }) => `${place} ${successor?.how} ${staleWrite.fate}`);
  const examples = [...kinds.values()].flatMap((alike) => alike.slice(0, 1));
  const untried = pauses[0]?.places.filter((place) => !pauses.some((pause) => pause.place === place)) ?? [];
  return [
    ...examples.map((one) => `${one.successor ? 'Takeover proven' : 'No takeover'}: ${takeoverInWords(one)}.`),
    ...(untried.length > 0
      ? [`No node was paused before ${untried.join(', ')}; a longer --time tries more points.`]
      : []),
  ];
}
