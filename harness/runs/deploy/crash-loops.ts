/**
 * Tells when waiting for the first start is in vain, since the same nodes keep ending although all others are ready.
 */
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';

const endsLeast = 8;
/** The exit codes of a shell whose command can't be executed, or isn't found. */
export const notRunnable: readonly string[] = ['126', '127'];
/** Of the time for the start. A node may open its port some time before it serves. */
const patienceShare = 1 / 3;

/** Returns a function that takes the names of the nodes that are not ready, and returns those that are in a loop. */
export function watchCrashLoops(
  { target, deployment, ends, now }: Pick<DeployOptions, 'target' | 'deployment' | 'ends' | 'now'>,
  awaited: readonly TargetNode[],
  timeoutMs: number,
): (unready: readonly string[]) => readonly string[] {
  const all = target.nodes(deployment);
  const before = new Map<string, number>();
  let since = 0;
  // One without a port counts as ready while it may still be migrating the database.
  const isAtRest = ({ name, role }: TargetNode): boolean =>
    ends.isJob(name) || (target.ports?.[role] !== undefined && awaited.some((one) => one.name === name));
  // No waiting installs a program, unless another service that is still starting does so.
  const isNotFound = (name: string): boolean =>
    ends.isBeforeLoad && ends.countOf(name) >= 2 && notRunnable.includes(ends.restartedAfter(name) ?? '');
  return (unready) => {
    if (unready.every(isNotFound)) return unready;
    const areOthersReady =
      ends.isBeforeLoad &&
      unready.every((name) => ends.restartedAfter(name) !== undefined) &&
      all.every((node) => unready.includes(node.name) || isAtRest(node));
    // A node that has become ready may be what the others were missing.
    if (!areOthersReady || before.size !== unready.length) before.clear();
    if (!areOthersReady) return [];
    if (before.size === 0) since = now();
    for (const name of unready) before.set(name, before.get(name) ?? ends.countOf(name));
    const haveEnded = unready.every((name) => ends.countOf(name) - (before.get(name) ?? 0) >= endsLeast);
    return haveEnded && msOf(now() - since) >= patienceShare * timeoutMs ? unready : [];
  };
}
