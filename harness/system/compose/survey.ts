/** What can be guessed about a compose project before it has a target. */

import { portsOfStores } from '../../../core/util/ports.ts';
import { exposedPortOf } from './from-dockerfile.ts';
import { serverOf } from './images/index.ts';
import { calls } from './obstacles.ts';
import { catchesMail, type OutsideHost, outsideHostsOf } from './outside-hosts.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';

export interface ProjectSurvey {
  /** The services with a port. The first is the one that clients most likely call. */
  readonly callable: readonly (Pick<Service, 'name' | 'ports'> & { readonly isStore: boolean })[];
  /** All that start, except `replaced` and `viewers`. */
  readonly services: readonly Service[];
  /** Services that only catch mail. A stand-in does that without their image. */
  readonly replaced: readonly string[];
  /** Well-known dashboards that no service needs. They only show a person what the others do. */
  readonly viewers: readonly string[];
  readonly outside: readonly OutsideHost[];
}

const ofViewer =
  /(?:^|\/)(?:adminer|pgadmin4|pgweb|phpmyadmin|cloudbeaver|mongo-express|redis-commander|redisinsight|kafka-ui|kafdrop|akhq|flower|asynqmon|bull-board|swagger-ui|dozzle|grafana|kibana|prometheus)(?:[:@]|$)/;

export const isViewer = ({ given }: Service): boolean => !given.build && ofViewer.test(given.image ?? '');

export const isStore = (service: Service): boolean =>
  serverOf(service) !== undefined || service.ports.some((port) => portsOfStores.has(port));

function viewersAmong(services: readonly Service[]): readonly Service[] {
  const known = services.filter(isViewer);
  const others = services.filter((one) => !known.includes(one));
  // With nothing else to call, the dashboard is what is tested.
  if (!others.some((one) => !isStore(one) && (one.ports.length > 0 || exposedPortOf(one) !== undefined))) return [];
  return known.filter(({ name }) => !others.some((other) => calls(other, name)));
}

/** Throws if the file can't be used. */
export function surveyProject(file: string, without: readonly string[] = []): ProjectSurvey {
  const { names, started: all } = openProject(file).read({});
  const unknown = without.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`there is no service "${unknown}" to leave out, only ${names.join(', ')}`);
  const started = all.filter(({ replicas }) => replicas > 0);
  const kept = started.filter((service) => !catchesMail(service) && !without.includes(service.name));
  const viewers = viewersAmong(kept);
  const services = kept.filter((service) => !viewers.includes(service));
  const replaced = started.filter(catchesMail).map(({ name }) => name);
  const callable = services
    .map((service) => ({ ...service, ports: [service.ports, exposedPortOf(service) ?? []].flat() }))
    .filter(({ ports }) => ports.length > 0)
    .map((service) => ({ ...service, isStore: isStore(service) }));
  // Each sign outweighs all later ones.
  const likelihood = ({ name, isStore, given, command }: (typeof callable)[number]): number =>
    [
      !isStore,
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
    viewers: viewers.map(({ name }) => name),
    outside: outsideHostsOf(services, replaced),
  };
}
