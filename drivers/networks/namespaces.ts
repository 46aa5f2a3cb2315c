/**
 * Gives each node a network namespace of its own, with an address, a host name and all ports. Each has one wire, to the
 * harness, which routes. This works only inside a namespace where the harness may do so, see `enter.ts`.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ProxyRoute } from '../../core/contracts/driver.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import type { Networking, NodeBinding } from '../networking.ts';
import { becoming } from '../ordinary-user.ts';
import { cutter } from './cut.ts';
import { harnessAddress, nodesMax, type Wire, wireOf } from './names.ts';
import type { NamespaceHolders } from './namespace-holders.ts';
import { redirectRules, table } from './rules.ts';
import { runTool } from './tools.ts';

/** In a namespace of its own, an ordinary user has all capabilities there. Nodes don't get them. */
const withoutCapabilities = ['setpriv', '--inh-caps=-all', '--ambient-caps=-all', '--'];

const hostsFile = 'hosts';

/** What a node listens on when its target names no port. */
const usualPort = 8080;

export interface NamespaceOptions {
  readonly runDirectory: string;
  readonly holders: NamespaceHolders;
}

export function namespaceNetworking({ runDirectory, holders }: NamespaceOptions): Networking {
  const wires = new Map<string, Wire>();
  /** A process in the network of each node. */
  const insiders = new Map<string, number>();

  const wire = async (node: string, { device, address, calledFrom }: Wire): Promise<void> => {
    const insider = await holders.hold(node, addressesOf(wires));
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
      [...into(insider), 'ip', '-batch', '-'],
      [
        'link set lo up',
        `addr add ${address}/32 dev eth0`,
        'link set eth0 up',
        `route add ${harnessAddress}/32 dev eth0`,
        `route add default via ${harnessAddress} src ${address}`,
      ].join('\n'),
    );
  };

  return {
    async open(nodes) {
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
      await nameNodes(runDirectory, wires);
      // Waits for all, so that nothing is made any more once a failure has ended the run.
      const wired = await Promise.allSettled([...wires].map(([node, place]) => wire(node, place)));
      const failure = wired.find((one) => one.status === 'rejected');
      if (failure !== undefined) throw failure.reason;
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
    commandIn: (node, argv, user) => [
      ...into(insiders.get(node) ?? 0),
      ...(user === undefined ? withoutCapabilities : becoming(user)),
      ...argv,
    ],
    listenHost: harnessAddress,
    network: cutter(wires),
    addresses: {
      nameOf: (node) => node,
      calledFrom: (node) => wires.get(node)?.calledFrom ?? '',
      redirect: async (routes: readonly ProxyRoute[]) =>
        void (await runTool(['nft', '-f', '-'], redirectRules(routes, wires))),
    },
    async close() {
      holders.release();
      insiders.clear();
      // A later run of the same command begins with nothing of this one.
      const lines = [...wires.values()].flatMap(({ device, calledFrom }) => [
        `link del ${device}`,
        `addr del ${calledFrom}/32 dev lo`,
      ]);
      await runTool(['ip', '-force', '-batch', '-'], lines.join('\n')).catch(() => undefined);
      await runTool(['nft', 'delete', 'table', 'ip', table]).catch(() => undefined);
      await runTool(['umount', '/etc/hosts']).catch(() => undefined);
      rmSync(path.join(runDirectory, hostsFile), { force: true });
    },
  };
}

function addressesOf(wires: ReadonlyMap<string, Wire>): ReadonlyMap<string, string> {
  return new Map([...wires].map(([node, { address }]) => [node, address]));
}

function into(insider: number): readonly string[] {
  return ['nsenter', `--target=${insider}`, '--net', '--uts', '--'];
}

/** Only this run sees these names: the file is laid over the real one in its own namespace. */
async function nameNodes(runDirectory: string, wires: ReadonlyMap<string, Wire>): Promise<void> {
  const file = path.join(runDirectory, hostsFile);
  mkdirSync(runDirectory, { recursive: true });
  const lines = ['127.0.0.1 localhost', ...[...addressesOf(wires)].map(([node, address]) => `${address} ${node}`)];
  writeFileSync(file, `${lines.join('\n')}\n`);
  await runTool(['mount', '--bind', file, '/etc/hosts']);
}
