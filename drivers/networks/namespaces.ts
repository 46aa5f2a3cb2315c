/**
 * Gives each node a network namespace of its own, with an address, a host name and all ports. Each has one wire, to the
 * harness, which routes. This works only inside a namespace where the harness may do so, see `enter.ts`.
 */

import { writeFileSync } from 'node:fs';
import type { ServiceHost } from '../../core/contracts/service-host.ts';
import { defined } from '../../core/util/defined.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import type { Networking, NodeBinding } from '../networking.ts';
import { becoming } from '../ordinary-user.ts';
import type { View, ViewOptions } from '../view/index.ts';
import { cutter } from './cut.ts';
import { hostnameOf } from './host-names.ts';
import { listenersBeside } from './listeners.ts';
import { routeLocalhost, shareLoopback } from './loopback.ts';
import { addressesOf, harnessAddress, nodesMax, standInAddresses, type Wire, wireOf } from './names.ts';
import type { NamespaceHolders } from './namespace-holders.ts';
import { recordRefusals, refusedPorts } from './refusals.ts';
import { createResolver, type Resolver } from './resolver.ts';
import { redirectRules, table } from './rules.ts';
import { composeServices, type Services } from './services.ts';
import { runTool } from './tools.ts';

/** In a namespace of its own, an ordinary user has all capabilities there. Nodes don't get them. */
const withoutCapabilities = ['setpriv', '--inh-caps=-all', '--ambient-caps=-all', '--'];

/** What a node listens on when its target names no port. */
const usualPort = 8080;

export interface NamespaceOptions {
  readonly runDirectory: string;
  readonly holders: NamespaceHolders;
  /** Absent: the nodes are containers, which have files of their own. */
  readonly openView?: (options: Omit<ViewOptions, 'runId'>) => Promise<View>;
}

export function namespaceNetworking({ runDirectory, holders, openView }: NamespaceOptions): Networking {
  const wires = new Map<string, Wire>();
  /** A process in the network of each node. */
  const insiders = new Map<string, number>();
  let standIns: readonly string[] = [];
  let resolver: Resolver | undefined;
  let services: Services | undefined;
  let view: View | undefined;

  const into = (node: string): readonly string[] => [
    'nsenter',
    `--target=${insiders.get(node) ?? 0}`,
    '--net',
    '--uts',
    ...(view === undefined ? [] : ['--mount', '--wd']),
    '--',
  ];

  const wire = async (node: string, { device, address, calledFrom }: Wire, host?: ServiceHost): Promise<void> => {
    const settings = { hostname: hostnameOf(node, host), enterMounts: view?.enter ?? [] };
    const insider = await holders.hold(node, addressesOf(wires), settings);
    insiders.set(node, insider);
    await runTool(
      ['ip', '-batch', '-'],
      [
        `link add ${device} type veth peer name eth0 netns ${insider}`,
        `addr add ${harnessAddress}/32 dev ${device}`,
        `link set ${device} up`,
        `route add ${address}/32 dev ${device} src ${harnessAddress}`,
        `addr add ${calledFrom}/32 dev lo`,
      ].join('\n'),
    );
    await runTool(
      [...into(node), 'ip', '-batch', '-'],
      [
        'link set lo up',
        `addr add ${address}/32 dev eth0`,
        'link set eth0 up',
        `route add ${harnessAddress}/32 dev eth0`,
        `route add default via ${harnessAddress} src ${address}`,
      ].join('\n'),
    );
    if (host?.loopback === undefined) return;
    const addresses = new Map([...standInAddresses(standIns), ...addressesOf(wires)]);
    await Promise.all([shareLoopback(node, host.loopback, addresses, into(node)), recordRefusals(into(node))]);
  };

  return {
    async open(nodes, around, user) {
      const project = around?.services;
      standIns = around?.outside?.standIns ?? [];
      if (nodes.length > nodesMax) {
        throw new InfrastructureError(
          'deploy',
          `the target has ${nodes.length} nodes, but at most ${nodesMax} can have networks of their own`,
          '--network shared',
        );
      }
      nodes.forEach(({ name }, index) => void wires.set(name, wireOf(index)));
      await runTool(['ip', 'link', 'set', 'lo', 'up']);
      writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
      resolver = createResolver(runDirectory, wires, around ?? {});
      await resolver.mount();
      view = await openView?.({ ...around, runDirectory, insiders: () => insiders.values() });
      const { namesOf } = resolver;
      const mayReach = (socket: string): boolean => view?.mayReach(socket) === true;
      if (project !== undefined)
        services = composeServices({ ...project, runDirectory, wires, user, into, namesOf, mayReach });
      services?.prepare();
      // Waits for all, so that nothing is made any more once a failure has ended the run.
      const wired = await Promise.allSettled(
        [...wires].map(([node, place]) => wire(node, place, project?.hosts.get(node))),
      );
      const failure = wired.find((one) => one.status === 'rejected');
      if (failure !== undefined) throw failure.reason;
      await resolver.serve();
      if (services !== undefined) await Promise.all([services.open(), recordRefusals([])]);
      return new Map(
        nodes.map(({ name, ports = {} }): [string, NodeBinding] => [
          name,
          {
            host: wires.get(name)?.address ?? '',
            ports: Object.keys(ports).length === 0 ? { main: usualPort } : ports,
          },
        ]),
      );
    },
    beforeStart: async () => view?.renew(),
    commandIn(node, argv, user) {
      services?.foldersOf(node)?.refresh();
      return [...into(node), ...(user === undefined ? withoutCapabilities : becoming(user)), ...argv];
    },
    variablesOf: (node) => services?.foldersOf(node)?.variables,
    inView: (file) => view?.pathOf(file) ?? file,
    listenHost: harnessAddress,
    network: cutter(wires),
    get addresses(): Networking['addresses'] {
      return {
        nameOf: (node) => node,
        calledFrom: (node) => wires.get(node)?.calledFrom ?? '',
        listenersOf: (node) => listenersBeside(insiders.get(node) ?? 0),
        routeLocalhost: (node, port, route) => routeLocalhost(port, route, into(node)),
        refusedPortsOf: (node) => refusedPorts(node === undefined ? [] : into(node)),
        redirect: async (routes, toStandIns = []) =>
          void (await runTool(
            ['nft', '-f', '-'],
            redirectRules(routes, toStandIns, wires, standIns, services !== undefined),
          )),
        ...defined({
          redirectUnlisted: services?.redirectUnlisted,
          publish: services?.publish,
          listenBeside: services?.listenBeside,
          enterView: view?.enterHere,
          inView: view?.pathOf,
        }),
      };
    },
    async close() {
      await view?.close();
      view = undefined;
      holders.release();
      insiders.clear();
      await services?.close();
      // A later run of the same command begins with nothing of this one.
      const lines = [...wires.values()].flatMap(({ device, calledFrom }) => [
        `link del ${device}`,
        `addr del ${calledFrom}/32 dev lo`,
      ]);
      await runTool(['ip', '-force', '-batch', '-'], lines.join('\n')).catch(() => undefined);
      await runTool(['nft', 'delete', 'table', 'ip', table]).catch(() => undefined);
      await resolver?.close();
    },
  };
}
