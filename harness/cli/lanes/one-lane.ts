/** Why copies of a system would disturb each other. Each reason is a clause. */
import path from 'node:path';
import { canHaveOwnLoopback, isInside } from '../../../drivers/networks/enter.ts';
import { watchFiles } from '../../../drivers/view/changed-files.ts';
import { fitsOwnLoopback, optionValuesOf } from '../../system/index.ts';
import type { FirstLane } from '../../trials/index.ts';
import type { RegistryContext } from '../command.ts';

const overrule = "if they don't, set --lanes";

/** What is known before the system starts. */
export function obstacleIn({ prepared: { config, target } }: FirstLane, context: RegistryContext): string | undefined {
  const { driver, attach, basePort } = config;
  if (attach !== undefined) return 'the run has not started the system, and so has no other copy of it';
  if (basePort !== undefined) return '--base-port fixes the ports';
  if (target.project?.outside.length)
    return `all copies would call ${target.project.outside.join(', ')}; if they may, set --lanes`;
  if (isInside(context.environment)) return undefined;
  if (driver === 'local' || target.project?.application !== undefined)
    return `without networks of their own, copies of the services may share a server of this machine; ${overrule}`;
  return driver === 'docker' && target.project !== undefined
    ? undefined
    : `copies of the nodes may share ports or volumes; ${overrule}`;
}

/** Can a lane whose services are containers have the published ports, and the files of its command, to itself? */
export const canBeApart = ({ prepared: { config, target } }: FirstLane, { environment }: RegistryContext): boolean =>
  fitsOwnLoopback(config, target, environment) && canHaveOwnLoopback();

/** For a lane that can't be apart. */
export function obstacleTogether({ usedPorts, prepared }: FirstLane, areAskedFor: boolean): string | undefined {
  if (usedPorts.size > 0)
    return `the journey calls the published port ${[...usedPorts].join(', ')}; let a command call $SEAMPROOF_URL, and a journey the name of the service`;
  return prepared.config.command === undefined || areAskedFor
    ? undefined
    : `without namespaces, copies of the command may share a file, such as a cookie jar; ${overrule}`;
}

/** Must be called before the system starts. Services that write to the project would meet there. */
export async function watchProject(
  { prepared: { config, target } }: FirstLane,
  { workingDirectory }: RegistryContext,
): Promise<() => Promise<string | undefined>> {
  const files = target.project?.filesOf?.(optionValuesOf(target, config.targetOptions));
  const shared = files === undefined ? [workingDirectory] : files.arePrivate ? files.asIs : files.writable;
  return watchFiles(
    shared.map((one) => path.resolve(one)),
    [path.resolve(config.runsDirectory)],
  );
}
