/**
 * Tells when waiting for the first start is in vain, since the same nodes keep ending although all others are ready.
 */
import type { TargetNode } from '../../targets/index.ts';
import type { DeployOptions } from './options.ts';

/** With the delays of a restart policy, these take some 10 s. */
const endsMax = 8;

/** Returns a function that takes the names of the nodes that are not ready, and returns those that are in a loop. */
export function watchCrashLoops(
  { target, deployment, ends }: Pick<DeployOptions, 'target' | 'deployment' | 'ends'>,
  awaited: readonly TargetNode[],
): (unready: readonly string[]) => readonly string[] {
  const all = target.nodes(deployment);
  const before = new Map<string, number>();
  // One without a port counts as ready while it may still be migrating the database.
  const isAtRest = ({ name, role }: TargetNode): boolean =>
    ends.isJob(name) || (target.ports?.[role] !== undefined && awaited.some((one) => one.name === name));
  return (unready) => {
    const areOthersReady =
      ends.isBeforeLoad &&
      unready.every((name) => ends.restartedAfter(name) !== undefined) &&
      all.every((node) => unready.includes(node.name) || isAtRest(node));
    // A node that has become ready may be what the others were missing.
    if (!areOthersReady || before.size !== unready.length) before.clear();
    if (!areOthersReady) return [];
    for (const name of unready) before.set(name, before.get(name) ?? ends.countOf(name));
    return unready.every((name) => ends.countOf(name) - (before.get(name) ?? 0) >= endsMax) ? unready : [];
  };
}
