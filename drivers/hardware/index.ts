/** Breaks the machines of nodes, whatever program they run. */

import type { MachinePart } from '../../core/contracts/driver.ts';
import { isInside, type Obstacle, obstacleToOwnNetworks } from '../networks/enter.ts';
import { obstacleToOwnClocks } from './clocks.ts';
import { obstacleToSlowDisks } from './disk-speed.ts';
import { obstacleToOwnDisks } from './disks.ts';

export { type OwnClocks, ownClocks } from './clocks.ts';
export { type OwnDisks, ownDisks } from './disks.ts';

export function obstacleToBreaking(part: MachinePart): Obstacle | undefined {
  // The disks are seen only where the networks are, and the run has not begun there yet if it is only planned.
  const obstacle = isInside(process.env) ? undefined : obstacleToOwnNetworks();
  if (obstacle !== undefined)
    return { ...obstacle, reason: `they can't have networks of their own here: ${obstacle.reason}` };
  switch (part) {
    case 'disk':
      return obstacleToOwnDisks();
    case 'disk-speed':
      return obstacleToOwnDisks() ?? obstacleToSlowDisks();
    case 'clock':
      return obstacleToOwnClocks();
    case 'network':
      return undefined;
  }
}
