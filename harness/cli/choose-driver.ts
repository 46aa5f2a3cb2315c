/** Chooses the driver of a compose project if the user names none: processes where they can run, or else containers. */
import { seemsToHaveEngine } from '../../drivers/docker/engine-address.ts';
import { isInside, obstacleToOwnNetworks } from '../../drivers/networks/enter.ts';
import type { ResolvedConfig } from '../config/index.ts';
import { optionValuesOf, type Target } from '../system/index.ts';
import type { RegistryContext } from './command.ts';

/** Without an engine the driver stays, and the run says what processes lack. */
export async function withChosenDriver(
  config: ResolvedConfig,
  target: Target,
  { environment, io }: RegistryContext,
): Promise<ResolvedConfig> {
  // A command that is run again inside a network namespace has chosen before.
  if (isInside(environment) || !seemsToHaveEngine(environment)) return config;
  const reasons = target.services?.(optionValuesOf(target, config.targetOptions)).reasonsForContainers?.();
  if (reasons === undefined) return config;
  const isShared = config.network === 'shared' && target.project?.application !== undefined;
  const reason = reasons[0] ?? (isShared ? 'of --network shared' : whyNoNetworks());
  if (reason === undefined) return config;
  const { canStartProjects } = await import('../../drivers/docker/compose/command.ts');
  if (!(await canStartProjects())) return config;
  io.stderr(`note: services run in containers (--driver docker), because ${reason}\n`);
  return { ...config, driver: 'docker' };
}

function whyNoNetworks(): string | undefined {
  const obstacle = obstacleToOwnNetworks();
  return obstacle && `processes can't have networks of their own here: ${obstacle.reason}`;
}
