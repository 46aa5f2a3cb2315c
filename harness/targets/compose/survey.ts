/** What can be guessed about a compose project before it has a target. */

import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { portsOfStores } from '../stores.ts';
import { refuseOtherSystem } from './as-processes.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';

export interface ProjectSurvey {
  /** The services with a port. The first is the one that clients most likely call. */
  readonly callable: readonly Pick<Service, 'name' | 'ports'>[];
  readonly needsContainers: boolean;
  /** The services that have a command only in their Dockerfile, if nothing else needs containers. */
  readonly lackingCommands: readonly string[];
}

/** Throws if the file can't be used. */
export function surveyProject(file: string): ProjectSurvey {
  const services = openProject(file)
    .read({})
    .started.filter(({ replicas }) => replicas > 0);
  const callable = services.filter(({ ports }) => ports.length > 0);
  // Each sign outweighs all later ones.
  const likelihood = ({ name, ports, given }: Service): number =>
    [
      !ports.some((port) => portsOfStores.has(port)),
      given.ports.length > 0,
      Boolean(given.build),
      !callable.some(({ dependsOn }) => dependsOn.has(name)),
    ].reduce((score, sign) => 2 * score + Number(sign), 0);
  const lacking = services
    .filter(({ given, command }) => Boolean(given.build) && command.length === 0)
    .map(({ name }) => name);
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
