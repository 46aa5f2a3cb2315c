/** Makes trials of the races of a journey: those that it has without a word of the user's, and that of `t.race`. */
import type { PlacedFailure, Seam } from '../../../core/evidence/exploration.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Ends, NodeCount } from '../failures.ts';
import type { PlannedTrial } from '../plan.ts';
import { type Ranking, rankOfRound } from '../ranking.ts';
import { aliasOf, isTableOf, objectsOf, type SeenSeam, seamName, withAliasesOfScripts } from '../seams.ts';
import { actorsIn, changes, type Journey } from './actors.ts';
import { overlapKinds, overlapsIn } from './overlaps.ts';
import { isSentTwice, labelOf, otherSide, pointsIn, type Race, type Side, type Traced } from './race.ts';
import { racesIn } from './rivals.ts';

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
  whole: Journey,
  nodesOf: NodeCount,
  ranking: Ranking,
  comeFirst: boolean,
): readonly PlannedTrial[] {
  const { name: journey, seams } = whole;
  const actors = actorsIn(whole, nodesOf);
  const overlaps = overlapKinds.flatMap((kind) =>
    overlapsIn(kind, whole, actors, nodesOf).map(
      (overlap): PlannedTrial => ({
        name: `${journey}: ${kind.name} ${seamName(overlap.held)}`,
        journey,
        failures: [placed(kind.name, overlap.held, kind.inWords(endsOf(overlap.held)))],
        planned: [],
        overlap,
        tier: overlap.isSpare ? 'extra' : 'reduced',
        rank: rankOfRound('overlap'),
      }),
    ),
  );
  const repeats = racesIn(whole, actors, nodesOf, comeFirst).flatMap((race) => {
    const rank = race.second ? rankOfRound('overlap') : ranking.rankOfDoubleClick(race.repeated as SeenSeam);
    if (race.after !== undefined) return betweenSteps(race, race.after, rank);
    const [label, alias] = [labelOf(race), labelOf(race, (step) => aliasOf(step, seams))];
    return schedulesOf({ ...race, alias }, comeFirst ? firstRank : rank).map((trial) =>
      alias === label ? trial : { ...trial, alias: trial.name.replaceAll(label, () => alias) },
    );
  });
  // A request may have several rivals, and two actors that overlap without faults have some in both their traces.
  const distinct = [...Map.groupBy([...overlaps, ...repeats], ({ name }) => name).values()];
  return distinct.map((same) => {
    const trial = same.find(({ tier }) => tier === 'reduced') ?? (same[0] as PlannedTrial);
    const alias = withAliasesOfScripts(trial.alias ?? trial.name, seams);
    return { ...trial, ...(alias !== undefined && { alias }), isOptional: true };
  });
}

function betweenSteps(race: Race, after: SeenSeam, rank: number): PlannedTrial {
  const { journey, repeated, isSpare } = race;
  return {
    name: `${journey}: race ${labelOf(race)} after ${seamName(after)}`,
    journey,
    failures: [placed('race', after, `a second customer comes between ${after.request} and ${repeated?.request}`)],
    planned: [],
    schedule: { race, order: [1, 0], points: [], isBetweenSteps: true },
    tier: isSpare === undefined ? 'reduced' : 'extra',
    rank,
  };
}

/** With a focus, only the first point behind that stays a main one. An actor that only reads has it there. */
function pointsOf({ traces, focus }: Race, side: Side): ReturnType<typeof pointsIn> {
  const points = pointsIn(traces[side]);
  if (focus === undefined) return points;
  const from = traces[side].requests.find(({ record }) => record === focus[side]?.record);
  const main =
    from && (points.find(({ isMain, record }) => isMain && record.receivedAt >= from.record.receivedAt) ?? from);
  const others = points.filter(({ record }) => record !== main?.record);
  return [...(main ? [main] : []), ...others].map((point) => ({ ...point, isMain: point === main }));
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

/**
 * A race is likeliest where an actor has read a row that was there before the journey, and is about to write it, as the
 * other does too. At its COMMIT it has the lock already, and may keep the other from coming as far.
 */
function isLikeliest({ traces }: Race, side: Side, point: Traced, shared: readonly string[]): boolean {
  const { requests } = traces[side];
  const at = requests.findIndex(({ record }) => record === point.record);
  const objectsIn = (some: readonly Traced[]): readonly string[] => some.flatMap(({ seam }) => objectsOf(seam));
  const read = objectsIn(requests.slice(0, at + 1).filter((one) => !changes(one)));
  const byOther = objectsIn(traces[otherSide(side)].requests.filter(changes));
  const next = requests.slice(at + 1).find(changes);
  if (next === undefined || next.seam.name.startsWith('COMMIT')) return false;
  return objectsOf(next.seam).some(
    (one) => read.includes(one) && byOther.includes(one) && shared.some((table) => isTableOf(one, table)),
  );
}

/** `shared`: the tables in which it changes rows that were there before. */
export function schedulesOf(race: Race, rank = firstRank - 2, shared: readonly string[] = []): readonly PlannedTrial[] {
  const { journey, actors, repeated, second: rival, traces } = race;
  const nameOf = (side: Side, { seam, occurrence }: Traced): string =>
    repeated
      ? `${labelOf(race)} after ${seamName(seam)}`
      : `${actors[side]} after ${seamName({ ...seam, request: ownName({ seam, occurrence }) })}`;
  const inProse = repeated ? ['the first', 'the second'] : actors;
  const failureOf = (side: Side, point: Traced, lead = ''): PlacedFailure => {
    const { request } = endsOf({ ...point.seam, request: repeated ? point.seam.request : ownName(point) });
    const inWords = `${lead}${inProse[otherSide(side)]} overtakes ${inProse[side]} after ${request}`;
    return placed('race', seamOfActor(race, side, point), inWords);
  };
  const twice = `${repeated?.from === clients ? 'is clicked' : `of ${repeated?.from} arrives`} twice`;
  const lead = repeated && `${labelOf(race)} ${isSentTwice(race) ? twice : 'come at once'}, and `;
  const areAlike = new Set(traces.map(({ requests }) => requests.map(({ key }) => key).join())).size === 1;
  const sides: readonly Side[] = repeated && rival?.by !== 'the same customer' ? [0] : [0, 1];
  return sides.flatMap((side) => {
    const other = otherSide(side);
    const order = [side, other];
    const seconds = pointsOf(race, other)
      .filter(({ isMain }) => isMain)
      .slice(0, pairedPointsMax);
    return pointsOf(race, side).flatMap((point): readonly PlannedTrial[] => {
      // The author of a race has asked for it, so it gets more than a double click does.
      const isReduced = (point.isMain && !race.isSpare) || (repeated === undefined && (side === 0 || !areAlike));
      const single: PlannedTrial = {
        name: `${journey}: race ${nameOf(side, point)}`,
        journey,
        failures: [failureOf(side, point, lead)],
        planned: [],
        schedule: { race, order, points: [point] },
        tier: isReduced ? 'reduced' : 'extra',
        rank: isLikeliest(race, side, point, shared) ? rank - 1 : point.isMain ? rank : rank + 1,
      };
      const pairs = (point.isMain ? seconds : []).map((second) => ({
        ...single,
        name: `${single.name} + race ${nameOf(other, second)}`,
        failures: [...single.failures, failureOf(other, second)],
        schedule: { race, order, points: [point, second] },
        tier: 'extra' as const,
        rank: rank + 2,
      }));
      return [single, ...pairs];
    });
  });
}
