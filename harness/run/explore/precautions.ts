/** The failures that a system gets only with a flag. */
import type { ExploreOptions } from '../../explore/options.ts';
import type { PlannedFailure } from '../../explore/plan.ts';
import type { SeenSeam } from '../../explore/seams.ts';
import type { Precaution } from '../../explore/selection.ts';
import type { RunningSystem } from './running-system.ts';

/** `seams`: of all journeys, without faults. */
export function precautionsFor(
  { restartsSlowly, isAttached, state }: RunningSystem,
  seams: readonly SeenSeam[],
  { crashPoints, killStores }: ExploreOptions,
): readonly Precaution[] {
  const precautions: Precaution[] = [];
  if (restartsSlowly && crashPoints !== true)
    precautions.push({
      flag: '--crash-points',
      isHarmless: true,
      notice: () => 'mistakes that only a crash shows need --crash-points',
      covers: (failure) => killedBy(failure) !== undefined,
    });
  if (isAttached && killStores !== true)
    precautions.push({
      flag: '--kill-stores',
      notice: (failure) =>
        `${killedBy(failure)} is not killed, since it may lose data that are not the run's; --kill-stores allows that`,
      covers(failure) {
        const role = killedBy(failure);
        return role !== undefined && (state.stores.includes(role) || mayKeepData(role, seams));
      },
    });
  return precautions;
}

function killedBy({ kind: { failure }, seam }: PlannedFailure): string | undefined {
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
