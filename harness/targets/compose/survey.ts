/** What can be guessed about a compose project before it has a target. */

import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { portsOfStores } from '../../../core/util/ports.ts';
import { commandsToGive, refuseOtherSystem } from './as-processes.ts';
import { exposedPortOf } from './from-dockerfile.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';

export interface ProjectSurvey {
  /** The services with a port. The first is the one that clients most likely call. */
  readonly callable: readonly Pick<Service, 'name' | 'ports'>[];
  readonly needsContainers: boolean;
  /** The services whose Dockerfile has no command that runs here, if nothing else needs containers. */
  readonly lackingCommands: readonly string[];
}

/** Throws if the file can't be used. */
export function surveyProject(file: string): ProjectSurvey {
  const services = openProject(file)
    .read({})
    .started.filter(({ replicas }) => replicas > 0);
  const callable = services
    .map((service) => ({ ...service, ports: [service.ports, exposedPortOf(service) ?? []].flat() }))
    .filter(({ ports }) => ports.length > 0);
  // Each sign outweighs all later ones.
  const likelihood = ({ name, ports, given, command }: Service): number =>
    [
      !ports.some((port) => portsOfStores.has(port)),
      given.ports.length > 0,
      // A worker often has the server's Dockerfile, and so its exposed port, with another command.
      given.ports.length + given.expose.length > 0 || command.length === 0,
      Boolean(given.build),
      !callable.some(({ dependsOn }) => dependsOn.has(name)),
    ].reduce((score, sign) => 2 * score + Number(sign), 0);
  const lacking = Object.keys(commandsToGive(services.filter(({ given }) => Boolean(given.build))));
  return {
    callable: callable.toSorted((a, b) => likelihood(b) - likelihood(a)),
    needsContainers: !runAsProcesses(services, []),
    lackingCommands: runAsProcesses(services, lacking) ? lacking : [],
  };
}

function runAsProcesses(services: readonly Service[], withCommands: readonly string[]): boolean {
  if (process.platform !== 'linux') return false;
  try {
    refuseOtherSystem(services.map((service) => ({ ...service, hasOwnCommand: withCommands.includes(service.name) })));
    return true;
  } catch (error) {
    if (error instanceof InfrastructureError) return false;
    throw error;
  }
}
