/**
 * An application calls `localhost` with the team's own keys, so it runs only where that leads nowhere but to the run.
 */
import { isInside, obstacleToOwnNetworks } from '../../../drivers/networks/enter.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { Target } from '../target.ts';

export function unfenced(why: string, remedy?: string): UsageError {
  return new UsageError({
    code: 'conflicting-settings',
    happened: `an application outside a compose file runs only as processes in Linux network namespaces, which keep it from your own databases and accounts; ${why}`,
    advice: [remedy ?? [], 'add the application to a compose file, and use --driver docker'].flat().join('; or '),
  });
}

export function refuseWithoutNetworks(): void {
  const obstacle = isInside(process.env) ? undefined : obstacleToOwnNetworks();
  if (obstacle !== undefined) throw unfenced(`there are none here: ${obstacle.reason}`, obstacle.advice);
}

export function refuseUnfenced(
  { project }: Pick<Target, 'project'>,
  { driver, network, attach }: Pick<ResolvedConfig, 'driver' | 'network' | 'attach'>,
): void {
  if (project?.application === undefined) return;
  const flag = [
    attach !== undefined && '--attach',
    driver !== 'local' && `--driver ${driver}`,
    network === 'shared' && '--network shared',
  ].find((one) => one !== false);
  if (flag !== undefined) throw unfenced(`${flag} doesn't give it those`, `leave out ${flag}`);
  refuseWithoutNetworks();
}
