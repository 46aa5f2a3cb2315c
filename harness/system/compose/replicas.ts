/** The nodes of a service, and the services that are replicas under another name. */
import { isDeepStrictEqual } from 'node:util';
import type { ServiceHost } from '../../../core/contracts/service-host.ts';
import type { TargetNode } from '../target.ts';
import { hostOf } from './hosts.ts';
import { serverOf, usualPortOf } from './images/index.ts';
import { calls } from './obstacles.ts';
import type { Service } from './services.ts';

export function nodesOf({ name, replicas }: Pick<Service, 'name' | 'replicas'>): readonly TargetNode[] {
  return Array.from({ length: replicas }, (_, index) => ({
    name: replicas === 1 ? name : `${name}-${index + 1}`,
    role: name,
  }));
}

export function withReplicas(service: Service, counts: Readonly<Record<string, number>> = {}): Service {
  return { ...service, replicas: new Map(Object.entries(counts)).get(service.name) ?? service.replicas };
}

/** By node. The name of the service has the addresses of all, and its published ports lead to the first. */
export function hostsOf(service: Service): readonly (readonly [string, ServiceHost])[] {
  const host = hostOf(service.given);
  if (service.replicas === 1) return [[service.name, host]];
  return nodesOf(service).map(({ name }, at) => [
    name,
    { ...host, aliases: [service.name, ...host.aliases], published: at === 0 ? host.published : [] },
  ]);
}

/** An earlier service with the same code and settings. One that others call by its name has a part of its own. */
export function twinOf(
  service: Service,
  all: readonly Service[],
  commands: Readonly<Record<string, string>>,
): string | undefined {
  // Two servers of one image, such as two caches, have different data. A worker has a command, and declares no port.
  const isWorker =
    service.command.length > 0 &&
    service.ports.length === 0 &&
    (serverOf(service) ?? usualPortOf(service)) === undefined;
  if (!(service.given.build || isWorker) || all.some((other) => calls(other, service.name))) return undefined;
  const partsOf = ({ name, command, environment, mounts, given }: Service): unknown => [
    [command, commands[name], environment, mounts, given.build ?? given.image, given.working_dir],
  ];
  const first = all.find((other) => isDeepStrictEqual(partsOf(other), partsOf(service)));
  return first === service ? undefined : first?.name;
}
