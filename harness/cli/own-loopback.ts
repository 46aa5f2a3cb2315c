/**
 * A project in containers needs only the engine's socket. So the harness moves into a network namespace if it starts
 * commands on this machine, or can't have the published ports. There `localhost` leads to the run, and never to the
 * team's own stack.
 */
import { busyPorts } from '../../core/util/ports.ts';
import { canHaveOwnLoopback, entranceFor, isInside } from '../../drivers/networks/enter.ts';
import type { ResolvedConfig } from '../config/index.ts';
import { withDefinitions } from '../runs/index.ts';
import { findTarget, fitsOwnLoopback, hasCommands, optionValuesOf } from '../system/index.ts';
import type { CommandContext } from './command.ts';

/** For the run inside. BuildKit would let the command `docker` fetch the tokens of registries, and not the engine. */
export const withEngine = { SEAMPROOF_DRIVER: 'docker', BUILDKIT_NO_CLIENT_TOKEN: 'true' };

/**
 * Resolves with the exit code of that run; with `undefined` if the command should go on here. Tests that call the
 * library stay outside, where a busy port still leads to the team's stack, so they get the driver's refusal instead.
 */
export async function runWithOwnLoopback(
  config: ResolvedConfig,
  { environment, registry, runAgain, io }: CommandContext,
  avoidsBusyPorts = true,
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
  // A journey can do without a port that needs root, and may well need its route out.
  const isNeeded = busy.some((port) => network === 'own' || !port.includes('not permitted'));
  if (isNeeded && !avoidsBusyPorts) return undefined;
  const startsCommands = hasCommands(target.project, config.command);
  if (!(isNeeded || startsCommands) || !canHaveOwnLoopback()) return undefined;
  if (!quiet && !startsCommands)
    io.stderr(`note: the run gets a localhost of its own, with no route out, because of port ${busy.join(', ')}\n`);
  const { argv: entrance, environment: inside } = entranceFor([]);
  return runAgain({
    wrap: (argv) => [...entrance, ...argv],
    environment: { ...inside, ...withEngine },
  });
}
