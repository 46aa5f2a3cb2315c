/** Says what a run is about to start, where that was put together from several files. */
import { isInside } from '../../../drivers/networks/enter.ts';
import type { ResolvedConfig } from '../../config/index.ts';
import { secretsOf, withDefinitions } from '../../run/index.ts';
import { findTarget } from '../../targets/index.ts';
import type { RegistryContext } from '../command.ts';

export async function printPlan(config: ResolvedConfig, { environment, registry, io }: RegistryContext): Promise<void> {
  // Inside, the command runs for the second time.
  if (config.quiet || isInside(environment)) return;
  const target = await findTarget(config.target, await withDefinitions(registry, config));
  const plan = target.project?.application?.plan;
  if (plan === undefined) return;
  const standIns = Object.keys(target.standIns ?? {});
  const lines = [...plan, ...(standIns.length === 0 ? [] : [`stand-ins: ${standIns.join(', ')}`])];
  io.stderr(secretsOf(config, target).shown(`${lines.join('\n')}\n\n`));
}
