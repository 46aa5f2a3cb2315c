/** What comes before any pod is touched: which pod is which node, and whether the run's faults are possible. */
import type { Preparation } from '../../core/contracts/driver.ts';
import { type Ability, type Attaching, abilities, type Obstacles } from '../../core/contracts/found.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { type Cluster, hasAgents } from './agents.ts';
import { type Pod, whyNotReady } from './objects.ts';
import { podsByRole } from './workloads.ts';

/** The agents of a run that was killed have ended by then. */
const agentsEndWithinMs = 40_000;

/** By node. Waits until all are ready. */
export async function choosePods(
  { api, pods }: Cluster,
  nodes: Preparation['nodes'],
  readyWithinMs: number,
  note: (text: string) => void,
): Promise<ReadonlyMap<string, Pod>> {
  const wanted = Map.groupBy(nodes, ({ role }) => role);
  const ofRole = (role: string): readonly Pod[] => podsByRole(pods.all.values()).get(role) ?? [];
  const awaitNone = async (problems: () => readonly string[], timeoutMs: number, advice: string): Promise<void> => {
    if (problems().length > 0) note(`waiting, because ${problems().join('; ')}`);
    if (await pods.until(() => problems().length === 0, timeoutMs)) return;
    throw new InfrastructureError('deploy', `after ${timeoutMs / 1000} s, ${problems().join('; ')}`, advice);
  };
  const occupied = (): readonly string[] =>
    [...wanted.keys()].flatMap(ofRole).some(hasAgents) ? ['agents of another run are in the pods'] : [];
  const unready = (): readonly string[] =>
    [...wanted].flatMap(([role, { length }]) =>
      ofRole(role).length === length
        ? ofRole(role).flatMap((pod) =>
            whyNotReady(pod) === undefined ? [] : `the pod ${pod.metadata.name} is not ready (${whyNotReady(pod)})`,
          )
        : `the number of pods of ${role} has changed from ${length} to ${ofRole(role).length}`,
    );
  await awaitNone(occupied, agentsEndWithinMs, 'give each run a namespace of its own');
  await awaitNone(
    unready,
    readyWithinMs,
    `kubectl --context ${api.context} --namespace ${api.namespace} describe pods`,
  );
  return new Map([...wanted].flatMap(([role, all]) => all.map(({ name }, at) => [name, ofRole(role)[at] as Pod])));
}

/** A fault of processes needs only the nodes that it hits. A fault of the network needs all. */
export function obstaclesOfAll(ofNodes: readonly Obstacles[]): Obstacles {
  const common: Obstacles = new Map();
  for (const [ability, obstacle] of ofNodes.flatMap((ofNode) => [...ofNode]))
    if (ability === 'packets' || ability === 'calls' || ofNodes.every((ofNode) => ofNode.has(ability)))
      common.set(ability, obstacle);
  return common;
}

export function refuseImpossible(uses: Attaching['uses'], obstacles: Obstacles): void {
  for (const [ability, user] of uses) {
    const obstacle = obstacles.get(ability);
    if (obstacle === undefined) continue;
    const left = Object.entries(abilities).flatMap(([one, faults]) => (obstacles.has(one as Ability) ? [] : faults));
    const happened = `${user} is not possible here: ${obstacle.reason}. Still possible: ${left.join(', ') || 'no fault'}`;
    throw new InfrastructureError('deploy', happened, obstacle.advice);
  }
}
