/** Makes trials of the races of a journey: those that it has without a word of the user's, and that of `t.race`. */
import type { PlacedFailure, Seam } from '../../../../core/evidence/exploration.ts';
import { isRepeatable } from '../../../../nemesis/aimed/failures.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { Ends, NodeCount } from '../failures.ts';
import type { PlannedTrial } from '../plan.ts';
import { type Ranking, rankOfRound } from '../ranking.ts';
import { traitsOf } from '../seam-kinds.ts';
import { type SeenSeam, seamName } from '../seams.ts';
import { overlapKinds, overlapsIn } from './overlaps.ts';
import { otherSide, pointsIn, type Race, type Side, type Traced, traceIn } from './race.ts';

/** The columns of the table of trials. */
export const raceKinds: readonly { readonly name: string; inWords(ends: Ends): string }[] = [
  { name: 'race', inWords: ({ request }) => `a second click, or the other actor, overtakes after ${request}` },
  ...overlapKinds,
];

/** Before the trials of failures, since a race may write to the stores, or need a reset. */
const firstRank = -10;

const endsOf = ({ from, to, request }: Seam): Ends => ({ from, to, request: `${request} (${from} → ${to})` });
const placed = (failure: string, { from, to, request }: Seam, inWords: string): PlacedFailure => ({
  failure,
  seam: { from, to, request },
  inWords,
});

/** `comeFirst`: a request that is sent twice may spoil the system for all later trials. */
export function automaticRaces(
  journey: string,
  seams: readonly SeenSeam[],
  nodesOf: NodeCount,
  ranking: Ranking,
  comeFirst: boolean,
): readonly PlannedTrial[] {
  const overlaps = overlapKinds.flatMap((kind) =>
    overlapsIn(kind, seams, nodesOf).map((overlap) => ({
      name: `${journey}: ${kind.name} ${seamName(overlap.held)}`,
      journey,
      failures: [placed(kind.name, overlap.held, kind.inWords(endsOf(overlap.held)))],
      planned: [],
      overlap,
      isReduced: true,
      rank: rankOfRound('overlap'),
    })),
  );
  const repeats = seams.flatMap((seam) => {
    const race = repeatOf(journey, seam, seams, nodesOf);
    return race === undefined ? [] : schedulesOf(race, comeFirst ? firstRank : ranking.rankOfDoubleClick(seam));
  });
  return [...overlaps, ...repeats].map((trial) => ({ ...trial, isOptional: true }));
}

/** A step of the customer's that writes, or a webhook. */
function repeatOf(journey: string, seam: SeenSeam, all: readonly SeenSeam[], nodesOf: NodeCount): Race | undefined {
  const { record, view, from, to } = seam;
  if (record === undefined || view === undefined || !isRepeatable(view) || nodesOf(from) > 0 || nodesOf(to) === 0)
    return undefined;
  const inner = all.filter((one) => nodesOf(one.from) > 0);
  const trace = traceIn(inner, record.receivedAt, record.respondedAt ?? record.endedAt);
  if (traitsOf(seam, all)[0] === 'read' || trace.requests.every((one) => one.record.effect === 'none'))
    return undefined;
  const actors =
    from === clients ? (['first click', 'second click'] as const) : (['first delivery', 'second delivery'] as const);
  return { journey, actors, repeated: seam, traces: [trace, trace] };
}

/** Counted among the requests of its actor. */
const ownName = ({ seam, occurrence }: Pick<Traced, 'seam' | 'occurrence'>): string =>
  occurrence === 1 ? seam.name : `${seam.name} #${occurrence}`;

/** As the table shows a request of an actor of `t.race`. */
export function seamOfActor({ actors, repeated }: Race, side: Side, { seam, occurrence }: Traced): SeenSeam {
  return repeated ? seam : { ...seam, request: `${ownName({ seam, occurrence })} of ${actors[side]}` };
}

/** Pairs of preemptions grow with the square of this. */
const pairedPointsMax = 12;

export function schedulesOf(race: Race, rank = firstRank - 2): readonly PlannedTrial[] {
  const { journey, actors, repeated, traces } = race;
  const nameOf = (side: Side, { seam, occurrence }: Traced): string =>
    repeated
      ? `${repeated.request} after ${seamName(seam)}`
      : `${actors[side]} after ${seamName({ ...seam, request: ownName({ seam, occurrence }) })}`;
  const inProse = repeated ? ['the first', 'the second'] : actors;
  const failureOf = (side: Side, point: Traced, lead = ''): PlacedFailure => {
    const { request } = endsOf({ ...point.seam, request: repeated ? point.seam.request : ownName(point) });
    const inWords = `${lead}${inProse[otherSide(side)]} overtakes ${inProse[side]} after ${request}`;
    return placed('race', seamOfActor(race, side, point), inWords);
  };
  const lead =
    repeated &&
    `${repeated.request} ${repeated.from === clients ? 'is clicked' : `of ${repeated.from} arrives`} twice, and `;
  const areAlike = new Set(traces.map(({ requests }) => requests.map(({ key }) => key).join())).size === 1;
  const sides: readonly Side[] = repeated ? [0] : [0, 1];
  return sides.flatMap((side) => {
    const other = otherSide(side);
    const order = [side, other];
    const seconds = pointsIn(traces[other])
      .filter(({ isMain }) => isMain)
      .slice(0, pairedPointsMax);
    return pointsIn(traces[side]).flatMap((point): readonly PlannedTrial[] => {
      const single = {
        name: `${journey}: race ${nameOf(side, point)}`,
        journey,
        failures: [failureOf(side, point, lead)],
        planned: [],
        schedule: { race, order, points: [point] },
        // The author of a race has asked for it, so it gets more than a double click does.
        isReduced: point.isMain || (repeated === undefined && (side === 0 || !areAlike)),
        rank: point.isMain ? rank : rank + 1,
      };
      const pairs = (point.isMain ? seconds : []).map((second) => ({
        ...single,
        name: `${single.name} + race ${nameOf(other, second)}`,
        failures: [...single.failures, failureOf(other, second)],
        schedule: { race, order, points: [point, second] },
        isReduced: false,
        rank: rank + 2,
      }));
      return [single, ...pairs];
    });
  });
}
