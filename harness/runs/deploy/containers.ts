/** The stores of an application, where they are containers and the application is not. */
import type { NodePlace, RunDriver } from '../../../drivers/index.ts';
import { optionValuesOf, portNumbers, type TargetNode } from '../../system/index.ts';
import { clientCaller } from './client-links.ts';
import type { DeployOptions } from './options.ts';
import { relayedLinks } from './relayed-links.ts';
import { nowhere } from './site.ts';
import { outsideOf } from './stand-ins.ts';
import { identities } from './tls.ts';

type Places = ReadonlyMap<string, NodePlace>;

/** Creates the containers, and resolves with their places. Each keeps its address in `given`, where nothing runs. */
export async function placeContainers(
  options: DeployOptions & { readonly driver: RunDriver },
  nodes: readonly TargetNode[],
  given: Places,
): Promise<Places> {
  const { target, driver, signal, deployment } = options;
  const stores = nodes.filter(({ name }) => target.project?.application?.processes.includes(name) === false);
  const places = new Map<string, NodePlace>();
  if (driver.containers === undefined || stores.length === 0) return places;
  const linkTo = relayedLinks(options, nodes, identities());
  const all = await driver.containers.createProject({
    nodes: stores.map(({ name }) => name),
    variables: target.project?.variablesOf(optionValuesOf(target, deployment.targetOptions)) ?? {},
    signal,
    outside: { ...outsideOf(options), standIns: [] },
    arrive: ({ from = clientCaller, to, callee, caller }) => linkTo(from, to, callee).admit(caller),
  });
  for (const { name, role } of stores) {
    const relayed = all.get(name);
    const declared = portNumbers(target.ports?.[role]) ?? {};
    const further = [...(relayed?.published.values() ?? [])].filter((one) => !Object.values(declared).includes(one));
    const ports = { ...declared, ...Object.fromEntries(further.map((one) => [`port-${one}`, one])) };
    const port = Object.values(ports)[0] ?? relayed?.exposed[0];
    const reachedAt = (port === undefined ? undefined : await relayed?.openDoor(port)) ?? nowhere;
    places.set(name, { ...(given.get(name) as NodePlace), port: port ?? nowhere.port, ports, reachedAt, relayed });
  }
  return places;
}
