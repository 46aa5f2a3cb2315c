/** What can be guessed about a compose project before it has a target. */

import { portsOfStores } from '../../../core/util/ports.ts';
import { exposedPortOf } from './from-dockerfile.ts';
import { catchesMail, type OutsideHost, outsideHostsOf } from './outside-hosts.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';

export interface ProjectSurvey {
  /** The services with a port. The first is the one that clients most likely call. */
  readonly callable: readonly Pick<Service, 'name' | 'ports'>[];
  /** All that start, except `replaced`. */
  readonly services: readonly Service[];
  /** Services that only catch mail. A stand-in does that without their image. */
  readonly replaced: readonly string[];
  readonly outside: readonly OutsideHost[];
}

/** Throws if the file can't be used. */
export function surveyProject(file: string): ProjectSurvey {
  const started = openProject(file)
    .read({})
    .started.filter(({ replicas }) => replicas > 0);
  const services = started.filter((service) => !catchesMail(service));
  const replaced = started.filter(catchesMail).map(({ name }) => name);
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
  return {
    callable: callable.toSorted((a, b) => likelihood(b) - likelihood(a)),
    services,
    replaced,
    outside: outsideHostsOf(services, replaced),
  };
}
