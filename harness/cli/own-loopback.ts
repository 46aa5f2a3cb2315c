/**
 * A project in containers needs only the engine's socket. So if it can't have its published ports on this machine, the
 * command runs in a network namespace. There `localhost:3000` leads to the run, and never to the team's own stack.
 */
import { busyPorts } from '../../core/util/ports.ts';
import { engineAddress } from '../../drivers/docker/engine-address.ts';
import { canHaveOwnLoopback, entranceFor, isInside } from '../../drivers/networks/enter.ts';
import type { ResolvedConfig } from '../config/index.ts';
import { withDefinitions } from '../run/index.ts';
import { findTarget, optionValuesOf, type Target } from '../targets/index.ts';
import type { CommandContext } from './command.ts';

/** For the run inside. BuildKit would let the command `docker` fetch the tokens of registries, and not the engine. */
export const withEngine = { SEAMPROOF_DRIVER: 'docker', BUILDKIT_NO_CLIENT_TOKEN: 'true' };

/** No route leads out of the namespace. */
export const fitsOwnLoopback = (
  { driver, network }: ResolvedConfig,
  { project }: Target,
  environment: CommandContext['environment'],
): boolean =>
  driver === 'docker' &&
  network !== 'shared' &&
  project?.application === undefined &&
  project?.outside.length === 0 &&
  engineAddress(environment).startsWith('unix://');

/** Resolves with the exit code of that run; with `undefined` if the command should go on here. */
export async function runWithOwnLoopback(
  config: ResolvedConfig,
  { environment, registry, runAgain, io }: CommandContext,
): Promise<number | undefined> {
  const { driver, attach, network, targetOptions, quiet } = config;
  if (driver !== 'docker' || attach !== undefined || network === 'shared' || isInside(environment)) return undefined;
  const target = await findTarget(config.target, await withDefinitions(registry, config));
  if (target.project === undefined || !fitsOwnLoopback(config, target, environment)) return undefined;
  const hosts = target.project.hostsOf?.(optionValuesOf(target, targetOptions)).values() ?? [];
  const inboxes = target.project.inboxesOf?.(optionValuesOf(target, targetOptions)) ?? [];
  const busy = await busyPorts(
    [...[...hosts].flatMap(({ published }) => published), ...inboxes].map(({ port }) => port),
  );
  // Without a port that needs root, a test still has $SEAMPROOF_URL, and may well need its route out.
  const isNeeded = busy.some((port) => network === 'own' || !port.includes('not permitted'));
  if (!isNeeded || !canHaveOwnLoopback()) return undefined;
  if (!quiet)
    io.stderr(`note: the run gets a localhost of its own, with no route out, because of port ${busy.join(', ')}\n`);
  const { argv: entrance, environment: inside } = entranceFor([]);
  return runAgain({
    wrap: (argv) => [...entrance, ...argv],
    environment: { ...inside, ...withEngine },
  });
}
