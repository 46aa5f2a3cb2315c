/**
 * The pairs of actors that the harness can send itself, and so judges by their serial orders. A new one is a row here.
 * `overlaps.ts` has those in which it must wait for one.
 */
import { isRepeatable } from '../../../nemesis/aimed/failures.ts';
import type { NodeCount } from '../failures.ts';
import { objectsOf } from '../seams.ts';
import { type Actor, causeOf, type Journey, objectsIn } from './actors.ts';
import {
  type Access,
  accessesOf,
  type Conflict,
  conflictAcrossSteps,
  conflictOfCustomers,
  conflictOfPaths,
  conflictOfSteps,
  type Surroundings,
  weights,
} from './conflicts.ts';
import { labelOf, type Race, traceIn } from './race.ts';

interface Pairing {
  readonly first: Actor['is'];
  readonly second: 'its copy' | 'the next step' | 'that of another customer';
  /** The second customer comes between the first one's steps, and not inside one. */
  readonly isBetweenSteps?: true;
  readonly actors: Race['actors'];
  /** With a weight of `certain`, it is outside the bound, and gets all its points. */
  readonly mayBeCertain?: true;
  conflict(own: readonly Access[], other: readonly Access[], around: Surroundings): Conflict | undefined;
}

const twice = { second: 'its copy', mayBeCertain: true, conflict: () => ({ weight: weights.certain }) } as const;
const ofCustomers: Omit<Pairing, 'first'> = {
  second: 'that of another customer',
  actors: ['first customer', 'second customer'],
  conflict: (own, _other, around) => conflictOfCustomers(own, around),
};

const pairings: readonly Pairing[] = [
  { first: 'step', ...twice, actors: ['first click', 'second click'] },
  { first: 'webhook', ...twice, actors: ['first delivery', 'second delivery'] },
  {
    first: 'step',
    second: 'the next step',
    actors: ['first step', 'second step'],
    mayBeCertain: true,
    conflict: conflictOfSteps,
  },
  { first: 'webhook', second: 'the next step', actors: ['webhook', 'customer'], conflict: conflictOfPaths },
  { first: 'step', ...ofCustomers, mayBeCertain: true },
  {
    first: 'step',
    ...ofCustomers,
    isBetweenSteps: true,
    conflict: (own, _, around) => conflictAcrossSteps(own, around),
  },
  { first: 'webhook', ...ofCustomers },
  { first: 'job', ...ofCustomers },
];

/** Each pair needs five runs or more before its first trial. */
const pairsMax = 3;

/** `isOnlyTwice`: checks that look at all customers would count the half journeys of the others as lost. */
export function racesIn(
  journey: Journey,
  all: readonly Actor[],
  nodesOf: NodeCount,
  isOnlyTwice: boolean,
): readonly Race[] {
  const actors = all.filter(
    ({ is, seam: { view, to } }) => is === 'job' || (view && isRepeatable(view) && nodesOf(to) > 0),
  );
  const accesses = new Map(actors.map((actor) => [actor, accessesOf(actor, journey)]));
  const of = (actor: Actor): readonly Access[] => accesses.get(actor) ?? [];
  // A poller may read its cursor first, and that read is then taken for the one that has found the job.
  const polled = actors
    .filter(({ is, start }) => is === 'job' && start.effect === 'none')
    .flatMap(({ start }) => [...objectsIn(start), ...journey.polls.flatMap((name) => objectsOf({ name }))]);
  const found = pairings
    .filter(({ second }) => !isOnlyTwice || second === 'its copy')
    .flatMap((pairing) =>
      actors.flatMap((actor, at) => {
        const around = { effects: journey.effects, polled, earlier: actors.slice(0, at).flatMap(of) };
        const conflictWith = (rival: Actor): Conflict | undefined => pairing.conflict(of(actor), of(rival), around);
        const rival = actor.is === pairing.first ? rivalsOf(actor, pairing, actors).find(conflictWith) : undefined;
        const race = rival && raceOf(journey.name, pairing, actor, rival, actors);
        if (rival === undefined || race === undefined) return [];
        const { weight, focus = [] } = conflictWith(rival) as Conflict;
        return { weight, race: pairing.mayBeCertain && weight === weights.certain ? race : { ...race, focus } };
      }),
    );
  // Of equal ones, the later actors do more harm.
  const ranked = found.toReversed().sort((a, b) => b.weight - a.weight);
  const nameOf = ({ race }: (typeof found)[number]): string => `${labelOf(race)} ${race.after?.request}`;
  const distinct = ranked.filter((one) => ranked.find((other) => nameOf(other) === nameOf(one)) === one);
  const chosen = distinct.filter(({ race, weight }) => race.focus && weight > weights.budget).slice(0, pairsMax);
  return found
    .filter((one) => distinct.includes(one))
    .map((one) => (one.race.focus === undefined || chosen.includes(one) ? one.race : { ...one.race, isSpare: true }));
}

/** The first of them that conflicts is taken. */
function rivalsOf(actor: Actor, { second }: Pairing, actors: readonly Actor[]): readonly Actor[] {
  if (second !== 'the next step') return actor.isWrite ? [actor] : [];
  // A webhook can come at any time after the call that has caused it.
  const { atMs } = actor.handOvers.at(-1) ?? actor.seam;
  const later = actors.filter(({ is, seam }) => is === 'step' && seam.atMs > atMs);
  return actor.is === 'webhook' ? later : later.slice(0, 1).filter(({ isWrite }) => isWrite || actor.isWrite);
}

function raceOf(
  journey: string,
  pairing: Pairing,
  actor: Actor,
  rival: Actor,
  all: readonly Actor[],
): Race | undefined {
  const { actors, second, isBetweenSteps } = pairing;
  const race = { journey, actors, repeated: actor.seam, traces: [actor.trace, rival.trace] } as const;
  if (second === 'its copy') return race;
  const by = second === 'the next step' ? 'the same customer' : 'another customer';
  const paired = { ...race, second: { step: rival.seam, by } } as const;
  const after = all.slice(0, all.indexOf(actor)).findLast(({ is }) => is === 'step')?.seam;
  if (isBetweenSteps) return after && { ...paired, after };
  if (actor.is !== 'job') return paired;
  // The harness sets a job off by its step.
  const step = causeOf(actor, all);
  if (step === undefined) return undefined;
  const seams = [...new Set([step, actor].flatMap(({ trace }) => trace.requests.map(({ seam }) => seam)))];
  const trace = traceIn(seams, step.start.receivedAt, seams.at(-1)?.record?.endedAt ?? 0);
  return { ...race, repeated: step.seam, second: { step: step.seam, by }, traces: [trace, trace], isOfJobs: true };
}
