/**
 * Faults of clocks and disks happen inside the nodes if the target has a switch for them (`nodeFaults`). Otherwise the
 * driver breaks the machines of its nodes. Where neither is possible, the run is refused before anything is deployed.
 */

import { defined } from '../../../core/util/defined.ts';
import type { MachinePart, Obstacle } from '../../../drivers/index.ts';
import type { PlannedFault } from '../../../nemesis/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { Target } from '../../system/index.ts';
import { entryNamed, type Registry } from '../registry.ts';

export function partsToBreak(
  faults: readonly PlannedFault[],
  config: ResolvedConfig,
  target: Target,
  { nemeses, drivers }: Pick<Registry, 'nemeses' | 'drivers'>,
): ReadonlySet<MachinePart> {
  const parts = new Set<MachinePart>();
  for (const { nemesis } of faults) {
    const { needsNodeFaults, breaks, renewsDisks } = entryNamed(nemeses, 'nemesis', nemesis);
    if (renewsDisks === true && entryNamed(drivers, 'driver', config.driver).renewsDisks !== true) {
      throw new UsageError({
        code: 'unsupported-fault',
        happened: `${nemesis} starts nodes with empty disks, which the driver ${config.driver} can't do yet`,
        expected: 'nodes that are processes of this machine, or another nemesis',
        advice: '--driver local',
      });
    }
    if (needsNodeFaults === true ? target.nodeFaults !== undefined : breaks === undefined) continue;
    const obstacle = breaks === undefined ? noWay : obstacleTo(breaks, config, target, drivers);
    if (obstacle !== undefined) {
      throw new UsageError({
        code: 'unsupported-fault',
        happened: `${nemesis} can't break the nodes of ${target.name}: ${obstacle.reason}`,
        expected: `nodes whose machines the harness can break, ${needsNodeFaults === true ? 'a target with `nodeFaults`, ' : ''}or another nemesis`,
        ...defined({ advice: obstacle.advice }),
      });
    }
    if (breaks !== undefined) parts.add(breaks);
  }
  return parts;
}

const noWay: Obstacle = {
  reason: 'it works only inside them',
  advice: 'add `nodeFaults` to the target, see docs/reference/target.md',
};

function obstacleTo(
  part: MachinePart,
  { driver, network }: ResolvedConfig,
  { ports, project }: Target,
  drivers: Registry['drivers'],
): Obstacle | undefined {
  const { obstacleTo: obstacleOf } = entryNamed(drivers, 'driver', driver);
  if (obstacleOf === undefined) return { reason: `the driver ${driver} has no way to`, advice: '--driver local' };
  if (part === 'network' && driver === 'docker' && project?.application !== undefined)
    return { reason: 'no packets can be dropped between processes and containers', advice: '--driver local, on Linux' };
  const haveOwnNetworks = network === 'own' || (network === undefined && ports !== undefined);
  return haveOwnNetworks ? obstacleOf(part) : { reason: 'they share this machine', advice: '--network own' };
}
