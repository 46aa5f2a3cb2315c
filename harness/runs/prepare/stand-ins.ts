/** Refuses stand-ins that calls would never reach. The real service might get those calls instead. */
import { clients } from '../../../nemesis/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { Target } from '../../system/index.ts';

export function refuseUnreachableStandIns(target: Target, config: ResolvedConfig): void {
  const names = Object.keys(target.standIns ?? {});
  if (names.length === 0) return;
  if (config.attach !== undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${target.name} has stand-ins, but containers that run already would still call the real ${names.join(', ')}`,
      expected: 'nodes that the harness starts itself',
      advice: 'leave out --attach',
    });
  const hosts = [...(target.project?.hostsOf?.(config.targetOptions).values() ?? [])];
  const owners = {
    "the harness's own clients": [clients],
    'a node or role': target.nodes(config).flatMap(({ name, role }) => [name, role]),
    'a service': hosts.flatMap(({ hostname = '', aliases, links }) => [
      hostname,
      ...aliases,
      ...links.map(({ alias }) => alias),
    ]),
    'a host in `outside`': target.project?.outside ?? [],
  };
  for (const [owner, taken] of Object.entries(owners)) {
    const name = taken.find((one) => names.includes(one.toLowerCase()));
    if (name === undefined) continue;
    throw new UsageError({
      code: 'target-file-unreadable',
      happened: `${name} is the name of a stand-in, and also of ${owner}`,
      expected: 'a name that leads to one place',
      advice:
        "remove one of the two; a stand-in can replace a service that is left out: compose(file, { without: ['…'] })",
    });
  }
}
