/** Lets compose start the nodes. Links appear when they are used, on whatever port. */

import type { NodeAddress, ProjectDriver, RelayedNode } from '../../../core/contracts/driver.ts';
import type { Arrival, Callee } from '../../../core/contracts/links.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { isInside, listenOutside } from '../../../drivers/index.ts';
import { issueCertificate, takeOver } from '../../../proxy/index.ts';
import { optionValuesOf, type Port, portsByName, type TargetNode } from '../../system/index.ts';
import { startInWaves } from './added-replicas.ts';
import { clientCaller } from './client-links.ts';
import type { DeployOptions } from './options.ts';
import { startAroundPreparation } from './prepare-stores.ts';
import { whyNotPublished } from './published-ports.ts';
import { type LinkTo, redirectClients, relayedLinks } from './relayed-links.ts';
import { nowhere, type Site } from './site.ts';
import { deployStandIns, outsideOf } from './stand-ins.ts';
import { neededBy } from './start-in-order.ts';
import type { CalleeAt } from './store-ports.ts';
import { identities } from './tls.ts';

/** Containers know the engine's machine by this name. */
const thisMachine = 'host.docker.internal';

type Options = DeployOptions & { readonly driver: ProjectDriver };

export async function startProject(options: Options, nodes: readonly TargetNode[]): Promise<Site> {
  const { target, driver, signal } = options;
  const identityOf = identities();
  const roles = new Map(nodes.map(({ name, role }) => [name, role]));
  const declared = (node: string): readonly Port[] =>
    Object.values(portsByName(target.ports?.[roles.get(node) ?? ''] ?? {}));
  const linkTo = relayedLinks(options, nodes, identityOf);
  const outside = outsideOf(options);
  const certificate = outside.standIns.length === 0 ? undefined : await issueCertificate(outside.standIns);
  const calleeOf = ({ name }: TargetNode): Callee | undefined => {
    const port = mainPort(name);
    return port === undefined ? undefined : relayed.get(name)?.calleeAt(port);
  };
  const standIns = await deployStandIns(options, { nodes, certificate, identityOf, calleeOf });
  const arrive = ({ from = clientCaller, to, callee, caller }: Arrival): void => {
    const real = { host: to === thisMachine ? '127.0.0.1' : to, port: callee.port };
    if (standIns.names.includes(to)) standIns.linkTo(to, from, callee.port).admit(caller);
    else linkTo(from, to, roles.has(to) ? callee : real).admit(caller);
  };
  const variables = target.project?.variablesOf(optionValuesOf(target, options.deployment.targetOptions)) ?? {};
  const relayed = await driver.createProject({
    nodes: [...roles.keys()],
    variables,
    signal,
    outside,
    ca: certificate?.ca,
    hooks: options.hooks,
    arrive,
  });
  const mainPort = (node: string): number | undefined => declared(node)[0]?.port ?? relayed.get(node)?.exposed[0];
  const addresses = new Map<string, NodeAddress>();
  for (const { name } of nodes) {
    const port = mainPort(name);
    addresses.set(name, (port === undefined ? undefined : await relayed.get(name)?.openDoor(port)) ?? nowhere);
  }
  if (options.ports?.areLeftOut !== true || isInside(process.env)) await publish(relayed, linkTo, options);
  return {
    addresses,
    identityOf,
    standIns,
    async start(awaitReady) {
      const started: TargetNode[] = [];
      const startWave = async (wave: readonly TargetNode[]): Promise<void> => {
        await awaitReady(neededBy(wave, started, options));
        await driver.up(
          signal,
          options.healthyMs,
          wave.length < nodes.length ? wave.map(({ name }) => name) : undefined,
        );
        started.push(...wave);
      };
      const calleeAt: CalleeAt = (node, port) => relayed.get(node)?.calleeAt(port);
      await startAroundPreparation(options, nodes, awaitReady, calleeAt, (some) =>
        startInWaves(options, some, awaitReady, startWave),
      );
    },
    calleeOf: (node) => relayed.get(node)?.calleeAt(mainPort(node) ?? nowhere.port) ?? nowhere,
    listeningPortsOf: async (node) => (await relayed.get(node)?.listeningPorts()) ?? [],
    redirects: () => redirectClients(relayed, linkTo, (node) => declared(node).map(({ port }) => port)),
  };
}

/** Only on the loopback interface: a system under test is not for the rest of the network. */
async function publish(
  relayed: ReadonlyMap<string, RelayedNode>,
  linkTo: LinkTo,
  { note, ports, atEnd }: Options,
): Promise<void> {
  for (const [node, { published, calleeAt }] of relayed) {
    for (const [port, inside] of published) {
      const link = linkTo(clientCaller, node, calleeAt(inside));
      if (isInside(process.env) && ports?.areLeftOut !== true)
        await listenOutside({ host: '127.0.0.1', port }, (caller) => link.admit(takeOver(caller))).then(
          (server) => atEnd(() => void server.close()),
          (error: unknown) =>
            note(`127.0.0.1:${port} of this machine doesn't lead to ${node}: ${whyNotPublished(error)}`),
        );
      try {
        await link.listen({ port, onCaller: () => ports?.used.add(port) });
      } catch (cause) {
        const happened = `the port ${port} of ${node} can't be published: ${messageOf(cause)}`;
        if ((cause as NodeJS.ErrnoException).code === 'EACCES')
          note(`${happened}; if your test calls it, add --network own`);
        else
          throw new InfrastructureError('deploy', happened, 'if the project runs already, `docker compose stop`', {
            cause,
          });
      }
    }
  }
}
