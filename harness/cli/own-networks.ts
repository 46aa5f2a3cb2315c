/** Runs a command again where the nodes of its target can have networks of their own, if they are to have them. */

import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { entranceFor, isInside } from '../../drivers/networks/enter.ts';
import { type ResolvedConfig, UsageError } from '../config/index.ts';
import { entryNamed, withDefinitions } from '../runs/index.ts';
import { findTarget } from '../system/index.ts';
import type { CommandContext } from './command.ts';
import { withEngine } from './own-loopback.ts';

/** Resolves with the exit code of that run; with `undefined` if the command should go on here. */
export async function runInOwnNetworks(
  configs: Iterable<ResolvedConfig>,
  { environment, registry, runAgain }: CommandContext,
): Promise<number | undefined> {
  if (isInside(environment)) return undefined;
  const wanting = (
    await Promise.all([...configs].map(async (config) => ((await wantsThem(config, registry)) ? config : undefined)))
  ).find((config) => config !== undefined);
  if (wanting === undefined) return undefined;
  // Of a project, only processes want them: those of an application whose stores are containers.
  const isMixed =
    wanting.driver === 'docker' &&
    (await findTarget(wanting.target, await withDefinitions(registry, wanting))).project?.application !== undefined;
  const { ownNetworks } = entryNamed(registry.drivers, 'driver', isMixed ? 'local' : wanting.driver);
  const obstacle = await ownNetworks?.obstacle();
  if (obstacle !== undefined && ownNetworks?.hasSubstitute === true && wanting.network === undefined) return undefined;
  if (obstacle !== undefined) {
    throw new InfrastructureError(
      'deploy',
      `the nodes of ${wanting.target} can't have networks of their own here: ${obstacle.reason}`,
      obstacle.advice,
    );
  }
  const { argv: entrance, environment: inside } = entranceFor([]);
  return runAgain({ wrap: (argv) => [...entrance, ...argv], environment: { ...inside, ...(isMixed && withEngine) } });
}

async function wantsThem(config: ResolvedConfig, registry: CommandContext['registry']): Promise<boolean> {
  const { network, driver, attach, target, basePort } = config;
  const able = registry.drivers.filter(({ ownNetworks }) => ownNetworks !== undefined).map(({ name }) => name);
  if (network === 'own' && !able.includes(driver)) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `--network own is for nodes on this machine, but the driver is ${driver}`,
      expected: `the driver ${able.join(' or ')}`,
      advice: 'leave out --network own',
    });
  }
  const found =
    attach === undefined && able.includes(driver)
      ? await findTarget(target, await withDefinitions(registry, config))
      : undefined;
  const namesPorts = found?.ports !== undefined;
  if (basePort !== undefined && (network === 'own' || namesPorts)) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `--base-port is ${basePort}, but each node has an address of its own, so all can use the same ports`,
      expected: 'no first port',
      advice: 'leave out --base-port',
    });
  }
  if (
    found?.project !== undefined &&
    found.project.application === undefined &&
    entryNamed(registry.drivers, 'driver', driver).startsProjects === true
  )
    return false;
  return network === 'own' || (network === undefined && namesPorts);
}
