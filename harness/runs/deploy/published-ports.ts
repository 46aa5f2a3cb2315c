/** Lets the published ports of a compose file answer on loopback, where its services are processes. */
import type { Callee } from '../../../core/contracts/links.ts';
import type { ServiceHost } from '../../../core/contracts/service-host.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { NodePlace } from '../../../drivers/index.ts';
import { takeOver } from '../../../proxy/index.ts';
import { portsByName } from '../../system/index.ts';
import { clientCaller, clientLinkTo } from './client-links.ts';
import type { PeersOptions } from './peers.ts';

const problems: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another program has that port. If it is the project itself, stop it: docker compose stop',
  EACCES: 'only root may listen there',
};

export const whyNotPublished = (error: unknown): string => problems[messageOf(error)] ?? messageOf(error);

const calleeAt = (place: NodePlace | undefined, port: number): Callee =>
  place?.relayed?.calleeAt(port) ?? { host: place?.host ?? '', port };

/** For an application, the ports of the other nodes also answer at `::1`. */
export async function publishAtIpv6(
  hosts: ReadonlyMap<string, ServiceHost>,
  { driver, plane, places }: PeersOptions,
): Promise<void> {
  for (const [from, { loopback = [] }] of hosts) {
    const others = new Map(loopback.filter(({ to }) => to !== from && places.has(to)).map((one) => [one.port, one]));
    if (others.size === 0) continue;
    await driver.addresses?.listenBeside?.(from, [...others.keys()], (caller, port) => {
      const { to = '', target = 0 } = others.get(port) ?? {};
      plane.link({ from, to }, calleeAt(places.get(to), target)).admit(takeOver(caller));
    });
  }
}

/** Each port is opened twice: for the target's own code, which is in the run's network, and on the machine. */
export async function publishPorts(
  hosts: ReadonlyMap<string, ServiceHost>,
  { target, driver, plane, protocols, nodes, places, identityOf, note, ports }: PeersOptions,
): Promise<void> {
  const publish = driver.addresses?.publish;
  if (publish === undefined) return;
  // The team's own development server would take the run's database for its own.
  const isOnMachine = ports?.areLeftOut !== true && target.project?.application === undefined;
  const owners = new Map<string, string>();
  for (const { name, role } of nodes) {
    const listed = Object.values(portsByName(target.ports?.[role] ?? {}));
    for (const { host, port, target: inner } of hosts.get(name)?.published ?? []) {
      const address = `${host}:${port}`;
      const fail = (why: string): void => note(`${address} of this machine doesn't lead to ${name}: ${why}`);
      const owner = owners.get(address);
      if (owner !== undefined) {
        // A file may publish a port once for IPv4 and once for IPv6.
        if (owner !== name) fail(`${owner} publishes it too`);
        continue;
      }
      owners.set(address, name);
      const spoken = listed.find((one) => one.port === inner);
      const link = plane.link(
        { from: clientCaller, to: name },
        calleeAt(places.get(name), inner),
        clientLinkTo(spoken, protocols, identityOf),
      );
      try {
        await link.listen({ host, port, onCaller: () => ports?.used.add(port) });
        // The kernel may have no IPv6.
        if (target.project?.application !== undefined) await link.listen({ host: '::1', port }).catch(() => undefined);
        if (isOnMachine) await publish({ host, port }, (caller) => link.admit(takeOver(caller)));
      } catch (error) {
        fail(whyNotPublished(error));
      }
    }
  }
}
