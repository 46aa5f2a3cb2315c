/** The failures that a system gets only with a flag. */

import {
  type ExploreOptions,
  type PlannedFailure,
  type PlannedTrial,
  type Precaution,
  pausesNode,
  type SeenSeam,
} from '../../plan/index.ts';
import type { RunningSystem } from './running-system.ts';

/** `seams`: of all journeys, without faults. */
export function precautionsFor(
  { restartsSlowly, isAttached, state }: RunningSystem,
  seams: readonly SeenSeam[],
  { crashPoints, killStores }: Pick<ExploreOptions, 'crashPoints' | 'killStores'>,
): readonly Precaution[] {
  const precautions: Precaution[] = [];
  if (restartsSlowly && crashPoints !== true)
    precautions.push({
      flag: '--crash-points',
      isHarmless: true,
      notice: () => 'mistakes that only a crash shows need --crash-points',
      question: () => ({
        name: 'crash-points',
        text: 'no pod is killed, since each restart takes longer, so mistakes that only a crash shows are untested; add --crash-points, or ignore crash-points',
      }),
      // A liveness probe ends a paused node.
      covers: (failure) => stoppedBy(failure) !== undefined || pausesNode(failure.kind),
    });
  if (killStores !== true)
    precautions.push({
      flag: '--kill-stores',
      notice: (failure) =>
        `${stoppedBy(failure)} is not killed, since it may lose data that are not the run's; --kill-stores allows that`,
      question(failure) {
        // A restart meets no customer, and the services see in it what they see in `close-idle`.
        const role = killedBy(failure);
        if (role === undefined) return undefined;
        const text = `it is untested what a crash of ${role} does to a customer, since a kill may lose data that are not the run's; add --kill-stores, or ignore kills:${role}`;
        return { name: `kills:${role}`, text };
      },
      covers(failure) {
        const role = stoppedBy(failure);
        if (role === undefined || !isAttached) return state.foreign.has(role ?? '');
        return state.stores.includes(role) || mayKeepData(role, seams);
      },
    });
  return precautions;
}

export const noticesOnForeignStores = ({ foreign }: RunningSystem['state'], allowWrites: boolean): readonly string[] =>
  [...foreign].map(([store, why]) => {
    const spared = allowWrites
      ? 'it is never restored'
      : 'it is neither restored nor aged; --allow-writes lets it set timestamps back';
    return `the run may not have started ${store}, since ${why}; so ${spared}`;
  });

/**
 * Only a replica lags. Only stores are restarted between customers, and only those that were told to keep their data.
 * `seams`: of all journeys.
 */
export function isPossibleAt(
  { state: { survives, primariesOf, stores }, inject }: RunningSystem,
  seams: readonly SeenSeam[],
  notice: (text: string) => void,
): (trial: PlannedTrial) => boolean {
  // A pooler connects to a store too, but passes statements on.
  const isReplica = (role: string): boolean =>
    (primariesOf?.(role).length ?? 0) > 0 && !seams.some(({ from, view }) => from === role && view !== undefined);
  return ({ planned: [first] }) => {
    if (first && pausesNode(first.kind)) return inject !== undefined && !stores.includes(first.seam.from);
    if (first?.kind.failure.name === 'lag') return isReplica(first.seam.to);
    if (first?.kind.failure.name !== 'restart') return true;
    const survival = survives.get(first.seam.to);
    if (survival === 'nothing') notice(`${first.seam.to} is not restarted, since it has persistence disabled`);
    return survival !== undefined && survival !== 'nothing';
  };
}

const stoppedBy = (planned: PlannedFailure): string | undefined =>
  planned.kind.failure.name === 'restart' ? planned.seam.to : killedBy(planned);

export function killedBy({ kind: { failure }, seam }: PlannedFailure): string | undefined {
  if (failure.name !== 'crash-point') return undefined;
  return failure.node === 'caller' ? seam.from : seam.to;
}

/**
 * The harness doesn't know every store, and `ignore` hides some. So a role counts as one unless it was seen to be a
 * service: it passes work on to another role, and all its callers speak HTTP.
 */
function mayKeepData(role: string, seams: readonly SeenSeam[]): boolean {
  const passesWorkOn = seams.some(({ from, to }) => from === role && to !== role);
  const speaksHttp = ({ record }: SeenSeam): boolean => record?.protocol?.startsWith('http') === true;
  return !passesWorkOn || !seams.filter(({ to }) => to === role).every(speaksHttp);
}
