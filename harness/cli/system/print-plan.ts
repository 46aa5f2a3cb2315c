/** Says what a run is about to start, where that was put together from several files. */
import { isInside } from '../../../drivers/networks/enter.ts';
import type { ResolvedConfig } from '../../config/index.ts';
import { secretsOf, withDefinitions } from '../../runs/index.ts';
import { canBeFenced, findTarget, scaled, type Target } from '../../system/index.ts';
import type { RegistryContext } from '../command.ts';

export async function printPlan(config: ResolvedConfig, { environment, registry, io }: RegistryContext): Promise<void> {
  // Inside, the command runs for the second time.
  if (isInside(environment)) return;
  const target = scaled(await findTarget(config.target, await withDefinitions(registry, config)), config);
  const plan = target.project?.application?.plan;
  if (plan !== undefined && !canBeFenced(config.network))
    io.stderr('note: without Linux namespaces there is no private view, so a run can change any of your files\n');
  if (config.quiet) return;
  const standIns = plan === undefined ? [] : Object.keys(target.standIns ?? {});
  const lines = [
    ...(plan ?? []),
    ...(standIns.length === 0 ? [] : [`stand-ins: ${standIns.join(', ')}`]),
    ...scaleLines(target, config),
  ];
  if (lines.length > 0) io.stderr(secretsOf(config, target).shown(`${lines.join('\n')}\n\n`));
}

function scaleLines({ project }: Target, { scale = {}, targetOptions }: ResolvedConfig): readonly string[] {
  return Object.entries(scale).map(([role, count]) => {
    const first = `${role}-1`;
    const published = project?.hostsOf?.(targetOptions).get(first)?.published ?? [];
    return [`scaled: ${count} × ${role}`, ...published.map(({ port }) => `localhost:${port} leads to ${first}`)].join(
      '; ',
    );
  });
}
