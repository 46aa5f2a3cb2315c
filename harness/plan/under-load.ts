/** Which of the explorer's trials each nemesis of `harness test` makes. */
import { everyTryKinds, type NodeCount } from './failures.ts';
import { pausePointsIn } from './jobs.ts';
import { type PlannedFailure, type PlannedTrial, trialsAt } from './plan.ts';
import { type SeamTrait, traitsOf } from './seam-kinds.ts';
import { isDurableWork, type SeenSeam } from './seams.ts';

const durable: readonly SeamTrait[] = ['call', 'publish', 'commit', 'quorum', 'ack'];

/** By nemesis and failure: the seams at which it is planned. `reduced`: those of every exploration. */
const planned: Readonly<Record<string, Readonly<Record<string, readonly SeamTrait[] | 'reduced'>>>> = {
  'lost-response': { 'lost-response': [...durable, 'client', 'turn'], closed: 'reduced' },
  'lost-request': { 'lost-request': [...durable, 'client', 'inner-write'] },
  kill: { 'kill-caller': durable, 'kill-callee': 'reduced', 'kill-before': 'reduced', 'kill-broker': 'reduced' },
};

/** `seams`: those of its journey. */
export function isPlannedUnderLoad(nemesis: string, trial: PlannedTrial, seams: readonly SeenSeam[]): boolean {
  const [{ kind, seam }] = trial.planned as [PlannedFailure];
  const wanted = planned[nemesis]?.[kind.name];
  if (wanted === undefined) return false;
  if (kind.name === 'kill-before' && followsHandOver(seam, seams)) return true;
  return wanted === 'reduced' ? trial.tier === 'reduced' : traitsOf(seam, seams).some((one) => wanted.includes(one));
}

/** The trials of this nemesis in which every try of a call, a publish or a job's write fails. */
export function everyTryTrialsAt(
  nemesis: string,
  journey: string,
  seams: readonly SeenSeam[],
  nodesOf: NodeCount,
): readonly PlannedTrial[] {
  const ofJobs = pausePointsIn(seams, (role) => nodesOf(role) > 0).flatMap((point) =>
    point.isEffect ? point.seam : [],
  );
  const kinds = everyTryKinds.filter(({ failure }) => failure.name === nemesis);
  return trialsAt(journey, seams, nodesOf, { kinds }).filter(({ planned }) =>
    planned.every(({ seam }) => traitsOf(seam, seams)[0] !== 'commit' || ofJobs.includes(seam)),
  );
}

/** Why a durable write has no trial of this nemesis. `undefined`: it is no such write. */
export function whyNotPlanned(nemesis: string, seam: SeenSeam, seams: readonly SeenSeam[]): string | undefined {
  if (traitsOf(seam, seams)[0] === 'turn') return "the proxies can't read this link";
  if (!durable.includes(traitsOf(seam, seams)[0])) return undefined;
  if (nemesis === 'lost-request') return 'only its response tells it from an idle poll';
  if (nemesis === 'lost-response') return 'it has no response';
  return isHandOver(seam) ? 'its sender is killed before its next write, if it has one' : 'its sender is no node';
}

const isHandOver = ({ view, record }: SeenSeam): boolean =>
  view?.isOneWay === true || record?.purpose === 'ack' || record?.purpose === 'delivery';

/** A kill after a request needs a response to hold. Behind a message, the kill comes before the next write instead. */
function followsHandOver(seam: SeenSeam, seams: readonly SeenSeam[]): boolean {
  const own = seams.filter((one) => one.from === seam.from && (isDurableWork(one) || isHandOver(one)));
  const previous = own[own.indexOf(seam) - 1];
  return previous !== undefined && isHandOver(previous);
}
