/** Makes trials of seams. */
import type { EdgeName } from '../../core/contracts/links.ts';
import type { Seam, Trial } from '../../core/evidence/exploration.ts';
import { endsNode, type FailureKind, failureKinds, type NodeCount, pausesNode } from './failures.ts';
import { landmarksIn } from './landmarks.ts';
import type { Overlap } from './races/overlaps.ts';
import type { Schedule } from './races/race.ts';
import { Ranking } from './ranking.ts';
import { type SampleGroup, sampleGroupsIn } from './sampling.ts';
import { type SeamTrait, traitsOf } from './seam-kinds.ts';
import { aliasOf, type SeenSeam, seamName } from './seams.ts';

export interface PlannedFailure {
  readonly kind: FailureKind;
  readonly seam: SeenSeam;
  /** Under `harness test`: the nemesis whose fault it is, and what its options say. */
  readonly nemesis?: {
    readonly name: string;
    covers(edge: EdgeName): boolean;
    /** How long a lost request or response keeps its caller waiting. */
    readonly silenceMs: number;
    /** The idle system sends that request too, or only some customers do. So only an id finds it. */
    readonly isById: boolean;
  };
}

/**
 * When a trial is run, unless a flag names it.
 * - `reduced`: always.
 * - `untouched`: if a gate has time left, since the change doesn't touch it.
 * - `shared`: with a budget, since another test's trial at the same place stands for it.
 * - `extra`: with a budget.
 */
type Tier = 'reduced' | 'untouched' | 'shared' | 'extra';

export interface PlannedTrial
  extends Pick<Trial, 'name' | 'alias' | 'journey' | 'failures' | 'isOptional' | 'isOfChange'> {
  readonly planned: readonly PlannedFailure[];
  /** A race has one of these, and nothing in `planned`. */
  readonly schedule?: Schedule;
  readonly overlap?: Overlap;
  /** Nor has the failure of a periodic job. */
  readonly job?: PeriodicJob;
  /** Nor has a load with faults that hit many customers. */
  readonly load?: 'storm' | 'soak';
  /** The nemesis that has nothing but trials of this kind. */
  readonly nemesis?: string;
  readonly tier: Tier;
  /** Of a failure at a compensation. See `Circumstances`. */
  readonly compensations?: readonly string[];
  /** The trials that share it may end alike. */
  readonly group?: SampleGroup;
  /** Lower ones come first. */
  readonly rank: number;
  /** Trials with the same value are made by one lane, since each needs what the earlier ones have shown. */
  readonly series?: string;
  /** This role has one node, and needs another for this trial. */
  readonly secondNode?: string;
}

export interface PeriodicJob {
  /** See `Background.signatureOf`. */
  readonly signature: string;
  readonly everyMs: number;
}

interface Choice {
  /** The trial whose failure has opened these seams. */
  readonly first?: PlannedTrial;
  readonly ranking?: Ranking;
  readonly kinds?: readonly FailureKind[];
}

export function trialsAt(
  journey: string,
  seams: readonly SeenSeam[],
  nodesOf: NodeCount,
  { first, ranking = new Ranking(seams), kinds = failureKinds }: Choice = {},
): readonly PlannedTrial[] {
  const landmarks = landmarksIn(seams, nodesOf);
  const groupOf = sampleGroupsIn(seams);
  return seams.flatMap((seam) => {
    const [seamKind, ...finer] = traitsOf(seam, seams);
    const traits = [seamKind, ...finer, ...landmarks.flatMap(([name, marked]) => (marked.includes(seam) ? name : []))];
    const isAmong = (listed: readonly SeamTrait[] = []): boolean => traits.some((trait) => listed.includes(trait));
    const isReduced = ({ reduced, reducedLast }: FailureKind): boolean => isAmong(reduced) || isAmong(reducedLast);
    const possible = kinds.filter((kind) => (isReduced(kind) || isAmong(kind.also)) && canHit(kind, seam, nodesOf));
    // Each seam outside a transaction gets a trial. A delivery that is the response to a poll can only be lost as that.
    const own = possible.filter((kind) => !kind.isUnaimed && !pausesNode(kind));
    const substitute = seamKind === 'inner' || own.some(isReduced) ? undefined : own[0];
    return possible.map((kind): PlannedTrial => {
      const { from, to, request } = seam;
      const inWords = kind.inWords({ from, to, request: `${request} (${from} → ${to})` });
      const tier = isReduced(kind) || kind === substitute ? 'reduced' : 'extra';
      const group = first === undefined && tier === 'reduced' ? groupOf(seam, kind) : undefined;
      const nameOf = (before: string | undefined, at: Seam): string =>
        `${before === undefined ? `${journey}:` : `${before} +`} ${kind.name} ${seamName(at)}`;
      const name = nameOf(first?.name, seam);
      const alias = nameOf(first?.alias ?? first?.name, { from, to, request: aliasOf(seam, seams) });
      return {
        name,
        ...(alias !== name && { alias }),
        journey,
        failures: [...(first?.failures ?? []), { failure: kind.name, seam: { from, to, request }, inWords }],
        planned: [...(first?.planned ?? []), { kind, seam }],
        ...(first?.secondNode && { secondNode: first.secondNode }),
        tier,
        rank: ranking.rankOf(kind, seam, isAmong(kind.reducedLast)),
        ...(group && { group }),
        // A service may connect anew each time, a replica may be sent nothing, and a job may never be taken over.
        ...(((kind.isUnaimed && kind.name !== 'restart') || pausesNode(kind)) && { isOptional: true }),
      };
    });
  });
}

/**
 * What an earlier journey has too probably runs the same code, so it waits until all that is new was tried. Only kills
 * stay together.
 */
export function inOrder(trials: readonly PlannedTrial[]): readonly PlannedTrial[] {
  const firsts = new Set(new Map(trials.toReversed().map((one) => [one.name.slice(one.journey.length), one])).values());
  const isKill = ({ planned }: PlannedTrial): boolean => planned.some(({ kind }) => endsNode(kind));
  const roundOf = (trial: PlannedTrial): number =>
    (trial.tier === 'reduced' ? 0 : 2) + (firsts.has(trial) || trial.rank < 0 || isKill(trial) ? 0 : 1);
  const isWanted = (trial: PlannedTrial): boolean => firsts.has(trial) || !trial.planned[0]?.kind.isRepeated;
  return trials.filter(isWanted).toSorted((a, b) => roundOf(a) - roundOf(b) || a.rank - b.rank);
}

/** A failure after the effect needs a response. One before it can't tell a poll with work from an empty one. */
function canHit(kind: FailureKind, seam: SeenSeam, nodesOf: NodeCount): boolean {
  if (seam.view === undefined || kind.isUnaimed) return true;
  const isBlind = comesAfter(kind) ? seam.view.isOneWay === true : seam.isPoll;
  return !isBlind && (kind.isPossible?.(seam, nodesOf) ?? true);
}

function comesAfter({ failure }: FailureKind): boolean {
  if (failure.name === 'crash-point') return failure.when === 'after';
  return failure.name === 'lost-response' || (failure.name === 'error' && failure.status === 504);
}
